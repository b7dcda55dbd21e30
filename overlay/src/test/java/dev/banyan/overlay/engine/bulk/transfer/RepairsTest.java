package dev.banyan.overlay.engine.bulk.transfer;

import static dev.banyan.overlay.engine.bulk.transfer.CoreProbe.OTHER;
import static dev.banyan.overlay.engine.bulk.transfer.CoreProbe.UP;
import static dev.banyan.overlay.engine.bulk.transfer.CoreProbe.map;
import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.protocol.LinkRole;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What is asked for out of turn, and from whom; at the end of a file: {@link EndGameTest}. */
class RepairsTest {
    private static final Bitmap ALL = Bitmap.all(300);
    private static final Bitmap NONE = Bitmap.none(300);

    private final CoreProbe node = CoreProbe.receiver();

    @Test
    void asksElsewhereForAChunkThatCameWrong() {
        node.openParent(NONE).open(OTHER, "x", LinkRole.CHILD, map(5)).pages(UP).chunk(UP, 5);
        node.rejected(5);
        assertThat(node.frames(OTHER, BulkFrame.Request.class)).containsExactly(new BulkFrame.Request(List.of(5)));
        assertThat(node.frames(OTHER, BulkFrame.Grant.class)).containsExactly(new BulkFrame.Grant(Fixtures.CHUNK));
        assertThat(node.core.stats().requestedChunks()).isEqualTo(1);
        assertThat(node.core.stats().rejectedChunks()).isEqualTo(1);
    }

    @Test
    void asksTheSameNeighbourAgainIfThereIsNoOther() {
        node.openParent(ALL).pages(UP).chunk(UP, 5).rejected(5);
        assertThat(node.frames(UP, BulkFrame.Request.class)).containsExactly(new BulkFrame.Request(List.of(5)));
    }

    @Test
    void whoSentWhatWasWrongIsAskedOnlyForWhatNobodyElseHas() {
        node.openParent(ALL).pages(UP);
        for (int i = 0; i < 3; i++) {
            node.chunk(UP, i).rejected(i);
        }
        node.open(4, "up", LinkRole.PARENT, ALL).open(OTHER, "x", LinkRole.CHILD, map(0, 5));
        assertThat(node.upstreamLink(0)).hasValue(4);
        node.chunk(4, 5).rejected(5);
        assertThat(node.frames(OTHER, BulkFrame.Request.class)).containsExactly(new BulkFrame.Request(List.of(5)));
    }

    @Test
    void asksAgainElsewhereWhenARequestIsLate() {
        node.openParent(NONE).open(OTHER, "x", LinkRole.CHILD, map(5)).pages(UP).chunk(UP, 5);
        node.rejected(5).open(4, "y", LinkRole.CHILD, map(5));
        node.after(2000);
        assertThat(node.frames(4, BulkFrame.Request.class)).containsExactly(new BulkFrame.Request(List.of(5)));
        assertThat(node.core.stats().expiredRequests()).isEqualTo(1);
    }

    @Test
    void pullsTheFewChunksThatTheIdleUpstreamLacks() {
        node.openParent(NONE).open(OTHER, "x", LinkRole.CHILD, map(5, 6));
        assertThat(node.frames(OTHER, BulkFrame.Request.class)).isEmpty();
        node.after(500);
        assertThat(node.frames(OTHER, BulkFrame.Request.class)).containsExactly(new BulkFrame.Request(List.of(5, 6)));
        assertThat(node.upstreamLink(0)).hasValue(UP);
    }

    @Test
    void pullsFromTheSourceOnlyWhatNobodyElseHas() {
        node.openParent(NONE).open(OTHER, "s", LinkRole.PARENT, map(5, 6)).open(4, "y", LinkRole.CHILD, map(6));
        node.after(500);
        assertThat(node.frames(4, BulkFrame.Request.class)).containsExactly(new BulkFrame.Request(List.of(6)));
        assertThat(node.frames(OTHER, BulkFrame.Request.class)).containsExactly(new BulkFrame.Request(List.of(5)));
    }

    @Test
    void waitsTwiceAsLongAfterEachRequestThatCameToNothingUntilOneIsAnswered() {
        node.openParent(NONE).open(OTHER, "x", LinkRole.CHILD, map(5)).pages(UP).chunk(UP, 5);
        node.rejected(5);
        node.after(2000);
        assertThat(node.core.stats().expiredRequests()).isEqualTo(1);
        node.frame(OTHER, new BulkFrame.Stopped(0)).after(3999);
        assertThat(node.core.stats().expiredRequests()).isEqualTo(1);
        node.after(1);
        assertThat(node.core.stats().expiredRequests()).isEqualTo(2);
        node.frame(OTHER, new BulkFrame.Stopped(0)).chunk(OTHER, 5).rejected(5);
        node.open(4, "y", LinkRole.CHILD, map(5)).after(2000);
        assertThat(node.core.stats().expiredRequests()).isEqualTo(3);
    }

    @Test
    void whatIsFoundAfterItWasAskedForIsNotWaitedFor() {
        node.openParent(NONE).open(OTHER, "x", LinkRole.CHILD, map(5)).pages(UP);
        node.chunk(UP, 5).rejected(5);
        assertThat(node.frames(OTHER, BulkFrame.Request.class)).hasSize(1);
        node.chunksFound(map(5));
        assertThat(node.frames(OTHER, BulkFrame.Upstream.class))
                .as("it gives its credit back")
                .containsExactly(new BulkFrame.Upstream(StripeSet.NONE));
        node.after(10_000);
        assertThat(node.core.stats().expiredRequests()).isZero();
    }

    @Test
    void aRequestDoesNotCountOnTheCreditOfWhatIsUnderWay() {
        node.openParent(map(7)).pages(UP).take(UP, 0).open(OTHER, "x", LinkRole.CHILD, ALL);
        node.after(500);
        assertThat(node.upstreamLink(0)).hasValue(OTHER);
        node.frame(UP, new BulkFrame.Stopped(2 * Fixtures.CHUNK));
        node.chunk(OTHER, 7).rejected(7);
        assertThat(node.frames(UP, BulkFrame.Request.class)).containsExactly(new BulkFrame.Request(List.of(7)));
        assertThat(node.frames(UP, BulkFrame.Grant.class)).containsExactly(new BulkFrame.Grant(3 * Fixtures.CHUNK));
    }
}
