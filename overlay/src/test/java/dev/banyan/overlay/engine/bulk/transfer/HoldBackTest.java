package dev.banyan.overlay.engine.bulk.transfer;

import static dev.banyan.overlay.engine.bulk.transfer.CoreProbe.DOWN;
import static dev.banyan.overlay.engine.bulk.transfer.CoreProbe.UP;
import static dev.banyan.overlay.engine.bulk.transfer.CoreProbe.map;
import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.protocol.LinkRole;
import org.junit.jupiter.api.Test;

/** A node that may have chunks of the file already: all of them under its name, or some in an unfinished copy. */
class HoldBackTest {
    private static final Bitmap ALL = Bitmap.all(300);
    private static final Bitmap NONE = Bitmap.none(300);
    private static final long PATIENCE_MILLIS =
            Fixtures.settings().comparePatience().toMillis();

    private final CoreProbe node = CoreProbe.recovering();

    private void mayHaveAll() {
        node.mayHave(ALL);
        node.recovered(NONE, Bitmap.none(CoreProbe.PAGES));
        node.openParent(ALL);
    }

    @Test
    void takesAnUpstreamForTheDigestsAndNoChunks() {
        mayHaveAll();
        assertThat(node.frames(UP, BulkFrame.Upstream.class)).hasSize(1);
        assertThat(node.frames(UP, BulkFrame.Grant.class)).isEmpty();
        node.page(UP, 0);
        assertThat(node.effects(TransferEffect.KeepPage.class)).hasSize(1);
        node.chunksFound(map(0, 1));
        assertThat(node.frames(UP, BulkFrame.Have.class)).containsExactly(new BulkFrame.Have(0, 1));
        assertThat(node.frames(UP, BulkFrame.Grant.class)).isEmpty();
    }

    @Test
    void takesChunksAsSoonAsItIsAnotherFile() {
        mayHaveAll();
        node.mayHave(NONE);
        assertThat(node.frames(UP, BulkFrame.Grant.class)).hasSize(1);
    }

    @Test
    void grantsNoMoreThanItLacksBelowTheFirstChunkThatItMayHave() {
        node.mayHave(map(2, 3, 5));
        node.recovered(NONE, Bitmap.none(CoreProbe.PAGES));
        node.openParent(ALL);
        assertThat(node.frames(UP, BulkFrame.Grant.class)).containsExactly(new BulkFrame.Grant(2L * Fixtures.CHUNK));
        node.pages(UP).take(UP, 0).take(UP, 1);
        node.chunksFound(map(2, 3));
        assertThat(node.frames(UP, BulkFrame.Grant.class)).containsExactly(new BulkFrame.Grant(3L * Fixtures.CHUNK));
    }

    @Test
    void takesChunksWhenItHasWaitedInVainForDigests() {
        mayHaveAll();
        node.after(PATIENCE_MILLIS - 1);
        node.page(UP, 0);
        node.after(PATIENCE_MILLIS - 1);
        assertThat(node.frames(UP, BulkFrame.Grant.class)).isEmpty();
        assertThat(node.core.nextWakeNanos()).isLessThanOrEqualTo(node.nowNanos + Fixtures.MILLI);
        node.after(1);
        assertThat(node.frames(UP, BulkFrame.Grant.class)).hasSize(1);
    }

    @Test
    void isSentTheLowestChunkFirst() {
        CoreProbe sender = sender();
        sender.frame(DOWN, new BulkFrame.Grant(Fixtures.CHUNK));
        sender.take(UP, 7).take(UP, 9).take(UP, 2);
        sender.frame(DOWN, new BulkFrame.Grant(3L * Fixtures.CHUNK));
        assertThat(sender.sentChunks(DOWN)).containsExactly(2, 9);
    }

    @Test
    void getsTheDigestsFromWhoMaySendItNoChunk() {
        CoreProbe sender = sender();
        sender.chunk(UP, 0).verified(0);
        assertThat(sender.effects(TransferEffect.SendPage.class))
                .extracting(TransferEffect.SendPage::page)
                .containsExactly(0, 1, 2, 3);
        assertThat(sender.sentChunks(DOWN)).isEmpty();
    }

    /** A node that is upstream of another one, which grants it nothing yet. */
    private static CoreProbe sender() {
        CoreProbe sender = CoreProbe.receiver();
        sender.openParent(ALL).pages(UP);
        sender.linkOpened(DOWN, Fixtures.node("c"), LinkRole.CHILD);
        sender.frame(DOWN, new BulkFrame.HaveMap(NONE, Bitmap.none(CoreProbe.PAGES), false));
        return sender.frame(DOWN, new BulkFrame.Upstream(new StripeSet(1, 1)));
    }
}
