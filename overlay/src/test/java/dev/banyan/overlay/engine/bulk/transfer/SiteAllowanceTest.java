package dev.banyan.overlay.engine.bulk.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.protocol.LinkRole;
import org.junit.jupiter.api.Test;

class SiteAllowanceTest {
    private static final int LINK = 7;

    private final CoreProbe probe = CoreProbe.receiver();
    private final int chunk = probe.core.header().chunkBytes();

    SiteAllowanceTest() {
        probe.in((core, now) -> core.setCrossSiteLimit(now, 1000))
                .in((core, now) -> core.linkOpened(now, LINK, Fixtures.node("p"), LinkRole.PARENT, true))
                .frame(LINK, new BulkFrame.HaveMap(Bitmap.all(300), Bitmap.all(CoreProbe.PAGES), false));
    }

    private CoreProbe slot(long bytes) {
        return probe.in((core, now) -> core.slotGranted(now, true, new SiteSlot(0, 0, bytes)));
    }

    @Test
    void anotherSiteGetsCreditOnlyFromASlot() {
        assertThat(probe.frames(LINK, BulkFrame.Grant.class)).isEmpty();
        assertThat(probe.effects(TransferEffect.SlotWanted.class)).hasSize(1);

        assertThat(slot(chunk).frames(LINK, BulkFrame.Grant.class)).containsExactly(new BulkFrame.Grant(chunk));
    }

    @Test
    void compressedChunksCostTheirSizeOnTheWire() {
        slot(2L * chunk)
                .pages(LINK)
                .in((core, now) -> core.chunkReceived(now, LINK, 0, chunk, chunk / 2, 0))
                .in((core, now) -> core.chunkReceived(now, LINK, 1, chunk, chunk / 2, 1));

        assertThat(probe.frames(LINK, BulkFrame.Grant.class)).containsExactly(new BulkFrame.Grant(3L * chunk));
    }
}
