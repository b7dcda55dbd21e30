package dev.banyan.overlay.transfers;

import dev.banyan.overlay.TransferStatus.State;
import dev.banyan.overlay.bulk.TransferSnapshot;
import dev.banyan.overlay.bulk.transfer.TransferId;
import dev.banyan.overlay.bulk.transfer.TransferStats;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/** Tracks whether the running transfers of one node make progress, and sums their counters. Guarded by its owner's lock. */
public final class TransferActivity {
    /**
     * A snapshot.
     *
     * @param idle the longest time for which a running transfer has made no progress, on this node or, for a source, on any recipient;
     *     zero if none is running
     * @param receivedBytes payload received since this node joined the group, including duplicates
     * @param duplicateBytes received payload that this node already had
     * @param rejectedChunks chunks that arrived with a wrong digest
     * @param crossSiteSentBytes payload sent to other sites
     * @param crossSiteReceivedBytes payload received from other sites
     */
    public record Metrics(
            Duration idle,
            long receivedBytes,
            long duplicateBytes,
            long rejectedChunks,
            long crossSiteSentBytes,
            long crossSiteReceivedBytes) {}

    private static final TransferStats NOTHING = new TransferStats(0, 0, 0, 0, 0, 0, 0, 0, 0);

    private final LongSupplier nanoClock;
    private final Map<TransferId, Long> advancedNanos = new HashMap<>();
    private long receivedBytes;
    private long duplicateBytes;
    private long rejectedChunks;
    private long crossSiteSentBytes;
    private long crossSiteReceivedBytes;

    /** @param nanoClock monotonic time */
    TransferActivity(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /** A transfer has started or made progress. */
    void begun(TransferId id) {
        advancedNanos.put(id, nanoClock.getAsLong());
    }

    /** A recipient has reported on a transfer of this node. */
    void heard(TransferId id) {
        advancedNanos.computeIfPresent(id, (same, before) -> nanoClock.getAsLong());
    }

    void changed(TransferEntry before, TransferEntry after) {
        TransferId id = after.header().id();
        if (after.state() != State.SENDING && after.state() != State.RECEIVING) {
            advancedNanos.remove(id);
        } else if (verified(after) > verified(before)) {
            begun(id);
        }
        TransferStats old = before.snapshot().map(TransferSnapshot::stats).orElse(NOTHING);
        TransferStats now = after.snapshot().map(TransferSnapshot::stats).orElse(NOTHING);
        receivedBytes += increase(old.receivedBytes(), now.receivedBytes());
        duplicateBytes += increase(old.duplicateBytes(), now.duplicateBytes());
        rejectedChunks += increase(old.rejectedChunks(), now.rejectedChunks());
        crossSiteSentBytes += increase(
                before.counter(TransferSnapshot::crossSiteSentBytes),
                after.counter(TransferSnapshot::crossSiteSentBytes));
        crossSiteReceivedBytes += increase(
                before.counter(TransferSnapshot::crossSiteReceivedBytes),
                after.counter(TransferSnapshot::crossSiteReceivedBytes));
    }

    /** A transfer that restarts after an internal error counts from 0 again. */
    private static long increase(long before, long after) {
        return after >= before ? after - before : after;
    }

    private static long verified(TransferEntry entry) {
        return entry.snapshot().map(TransferSnapshot::verifiedBytes).orElse(0L);
    }

    Metrics metrics() {
        long now = nanoClock.getAsLong();
        long idleNanos = advancedNanos.values().stream()
                .mapToLong(advanced -> now - advanced)
                .max()
                .orElse(0);
        return new Metrics(
                Duration.ofNanos(idleNanos),
                receivedBytes,
                duplicateBytes,
                rejectedChunks,
                crossSiteSentBytes,
                crossSiteReceivedBytes);
    }
}
