package dev.banyan.overlay.engine.live.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.protocol.LinkRole;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Nodes hurry with news of a stream only while somebody waits for them. */
class AwaitedStreamTest extends OneNode {
    private static final long MILLI = 1_000_000;

    private List<LiveFrame.Report> reportedAfter(long millis) {
        now += millis * MILLI;
        return only(LiveFrame.Report.class, core.tick(now));
    }

    private void takes(int bytes, StreamPosition last) {
        sends(1, last.offset() - bytes, bytes);
        appended(STREAM, last, StreamPosition.UNKNOWN);
    }

    private void hasReportedAThousandBytes() {
        holdingAThousandBytes();
        reportedAfter(1000);
    }

    @Test
    void whatNobodyWaitsForIsReportedLater() {
        hasReportedAThousandBytes();
        takes(100, new StreamPosition(2, 1100));
        reportedAfter(1000);
        takes(100, new StreamPosition(3, 1200));

        assertThat(reportedAfter(6)).isEmpty();
        assertThat(reportedAfter(50)).hasSize(1);
    }

    @Test
    void whatAPublisherWaitsForIsReportedAtOnce() {
        hasReportedAThousandBytes();
        says(new LiveFrame.Awaited(1, 1200));
        takes(100, new StreamPosition(2, 1100));
        reportedAfter(1000);
        takes(100, new StreamPosition(3, 1200));

        assertThat(reportedAfter(6)).hasSize(1);
    }

    @Test
    void theNodeOfThePublisherSaysAlongTheStreamUpToWhereItWaits() {
        StreamId own = new StreamId(TOPIC, ME, 1);
        core.linkOpened(++now, PARENT_LINK, OTHER, LinkRole.PARENT);
        core.publisherOpened(++now, own);
        publishes(own, new StreamPosition(1, 100), 100);

        List<LiveEffect> effects = core.receiptRequested(++now, own, 1, 100);

        assertThat(only(LiveFrame.Awaited.class, effects)).containsExactly(new LiveFrame.Awaited(1, 100));
        assertThat(only(LiveFrame.Awaited.class, core.receiptRequested(++now, own, 1, 100)))
                .isEmpty();
    }

    @Test
    void aNodeThatHearsOfItTellsItsOtherNeighbours() {
        opensAChild(OTHER_LINK, OTHER);
        reports(OTHER_LINK, new SubscriberCount(TOPIC, 1, false));
        holdingAThousandBytes();

        List<LiveEffect> effects = says(new LiveFrame.Awaited(1, 2000));

        assertThat(only(LiveEffect.SendFrame.class, effects).stream()
                        .filter(send -> send.frame() instanceof LiveFrame.Awaited)
                        .map(LiveEffect.SendFrame::link))
                .containsExactly(OTHER_LINK);
    }
}
