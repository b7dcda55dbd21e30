package dev.banyan.overlay.engine.bulk.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.bulk.transfer.SiteSlot;
import dev.banyan.tree.protocol.LinkRole;
import java.util.List;
import org.junit.jupiter.api.Test;

class SiteSlotsTest extends OneDirectory {
    private static final long SECOND = 1_000_000_000L;

    /** One second of the limit. */
    private static final long BYTES = 1_000_000;

    SiteSlotsTest() {
        told(directory.setCrossSiteLimit(nowNanos, 8 * BYTES));
    }

    private List<SiteSlot> request(boolean inbound) {
        told(directory.slotWanted(nowNanos, FOREIGN.id(), new SiteSlot.Request(inbound, BYTES, BYTES)));
        return granted();
    }

    private List<SiteSlot> granted() {
        return effects(CoordinatorEffect.SlotGranted.class).stream()
                .map(CoordinatorEffect.SlotGranted::slot)
                .toList();
    }

    @Test
    void theRootBooksEachDirectionWithoutGapsOrOverlaps() {
        membersAttached(members(CHILD));

        assertThat(request(true)).containsExactly(new SiteSlot(0, SECOND, BYTES));
        assertThat(request(true)).containsExactly(new SiteSlot(SECOND, SECOND, BYTES));
        assertThat(request(false)).containsExactly(new SiteSlot(0, SECOND, BYTES));
    }

    @Test
    void aNewRootLeavesTimeForTheSlotsOfItsPredecessor() {
        neighbourUp(PARENT, LinkRole.PARENT).neighbourDown(PARENT).membersAttached(members(CHILD));

        assertThat(request(true)).containsExactly(new SiteSlot(SECOND, SECOND, BYTES));
    }

    @Test
    void aMemberUsesAQuarterOfTheLimitUntilASilentRootResponds() {
        neighbours();
        assertThat(request(true)).isEmpty();

        after(2000);
        assertThat(granted()).containsExactly(new SiteSlot(0, 4 * SECOND, BYTES));
        long retry = sentTo(PARENT, TransferMessage.SlotWanted.class).get(0).number();
        assertThat(request(true)).containsExactly(new SiteSlot(4 * SECOND, 4 * SECOND, BYTES));
        assertThat(sentTo(PARENT)).isEmpty();

        from(PARENT, new TransferMessage.SlotGranted(SELF, retry, new SiteSlot(0, SECOND, BYTES)));
        assertThat(granted()).isEmpty();
        assertThat(request(true)).isEmpty();
        assertThat(sentTo(PARENT, TransferMessage.SlotWanted.class)).hasSize(1);
    }
}
