package dev.banyan.overlay.live.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Receipts while a subscriber moves from one child's subtree to another's. */
class MovingSubscriberTest extends OneNode {
    private static final StreamId OWN = new StreamId(TOPIC, ME, 1);

    private void acknowledges(int link, NodeId child, long parentNumber) {
        reports(link, under(ME, child, 1), under(child, FAR, parentNumber));
        reports(link, new SubscriberCount(TOPIC, 1, false));
        says(link, new LiveFrame.StreamAnnounced(1, OWN, StreamPosition.START, LAST, 3000, 0, false));
        says(
                link,
                new LiveFrame.Report(1, List.of(), List.of(), List.of(new Extent(1, 3000, LAST, false, 0)), List.of()));
    }

    @Test
    void aMemberThatTwoChildrenReportIsCountedOnce() {
        core.rootChanged(++now, true);
        opensAChild(LINK, PEER);
        opensAChild(OTHER_LINK, OTHER);
        core.publisherOpened(++now, OWN);
        publishes(OWN, LAST, 3000);
        core.receiptAsked(++now, OWN, 3, 3000);
        acknowledges(LINK, PEER, 1);
        acknowledges(OTHER_LINK, OTHER, 2);
        now += 3 * SECOND;
        List<LiveEffect> effects = new ArrayList<>(core.tick(now));

        now += SECOND;
        effects.addAll(says(new LiveFrame.Report(
                0,
                List.of(under(PEER, FAR, 1).ended()),
                List.of(new SubscriberCount(TOPIC, 0, false)),
                List.of(),
                List.of())));

        assertThat(only(LiveEffect.ReceiptReady.class, effects))
                .extracting(LiveEffect.ReceiptReady::members)
                .containsExactly(1);
    }
}
