package dev.banyan.overlay.engine.bulk.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.bulk.transfer.SiteSlot;
import dev.banyan.tree.protocol.Site;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class SlotLedgerTest {
    private static final Site SITE = Site.labelled("a");
    private static final SiteSlot.Request CHUNK = new SiteSlot.Request(true, 1 << 20, 1 << 20);

    private final SlotLedger ledger = new SlotLedger();

    private Duration delay(long bitsPerSecond) {
        return Duration.ofNanos(
                ledger.book(SITE, CHUNK, bitsPerSecond, 0, 0).orElseThrow().delayNanos());
    }

    @Test
    void theBookingsOfALowLimitDelayOnlyRequestsWithThatLimit() {
        assertThat(delay(10_000)).isZero();
        assertThat(delay(10_000)).isGreaterThan(Duration.ofMinutes(10));

        assertThat(delay(100_000_000)).isLessThan(Duration.ofSeconds(1));
    }
}
