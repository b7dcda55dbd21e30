package dev.banyan.overlay.engine.bulk.transfer;

import static dev.banyan.overlay.engine.bulk.transfer.CoreProbe.DOWN;
import static dev.banyan.overlay.engine.bulk.transfer.CoreProbe.PAGES;
import static dev.banyan.overlay.engine.bulk.transfer.CoreProbe.UP;
import static dev.banyan.overlay.engine.bulk.transfer.CoreProbe.map;
import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.protocol.LinkRole;
import org.junit.jupiter.api.Test;

/** A node that looks for chunks in an earlier version of the file, and those between it and the source. */
class EarlyPagesTest {
    private static final BulkFrame.PagesWanted WISH = new BulkFrame.PagesWanted(PAGES);

    @Test
    void whoLooksForChunksAsksItsUpstreamForAllPagesOnce() {
        CoreProbe node = CoreProbe.receiver().openParent(map(0));
        assertThat(node.frames(UP, BulkFrame.PagesWanted.class)).isEmpty();
        node.in((core, now) -> core.requestPagesEarly(now, PAGES));
        assertThat(node.frames(UP, BulkFrame.PagesWanted.class)).containsExactly(WISH);
        node.after(1000);
        assertThat(node.frames(UP, BulkFrame.PagesWanted.class)).isEmpty();
    }

    @Test
    void aRelayAsksForThemTooAndPassesThemOnAsTheyCome() {
        CoreProbe relay = CoreProbe.receiver().openParent(map(0)).openChild(DOWN, map());
        relay.frame(DOWN, WISH);
        assertThat(relay.frames(UP, BulkFrame.PagesWanted.class)).containsExactly(WISH);
        relay.page(UP, 3);
        assertThat(relay.effects(TransferEffect.SendPage.class)).containsExactly(new TransferEffect.SendPage(DOWN, 3));
    }

    @Test
    void anotherUpstreamIsAskedWhenTheFirstIsGone() {
        CoreProbe node = CoreProbe.receiver().openParent(map(0));
        node.in((core, now) -> core.requestPagesEarly(now, PAGES));
        node.linkClosed(UP);
        node.open(CoreProbe.OTHER, "x", LinkRole.PARENT, map(0, 1));
        assertThat(node.frames(CoreProbe.OTHER, BulkFrame.PagesWanted.class)).containsExactly(WISH);
    }

    @Test
    void theSourceMakesAllPagesForIt() {
        CoreProbe source = new CoreProbe(TransferCore.source(CoreProbe.HEADER, Fixtures.settings()));
        source.openChild(DOWN, map()).frame(DOWN, WISH);
        for (int page = 0; page < PAGES; page++) {
            int made = page;
            source.in((core, now) -> core.pageReady(now, made));
            assertThat(source.effects(TransferEffect.SendPage.class)).contains(new TransferEffect.SendPage(DOWN, page));
        }
    }
}
