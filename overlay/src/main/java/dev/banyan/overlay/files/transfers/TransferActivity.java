package dev.banyan.overlay.files.transfers;

import dev.banyan.overlay.TransferStatus.State;
import dev.banyan.overlay.engine.bulk.TransferSnapshot;
import dev.banyan.overlay.engine.bulk.transfer.SavedBytes;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.bulk.transfer.TransferStats;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/** Tracks whether the running transfers of one node make progress, and sums their counters. Guarded by its owner's lock. */
public final class TransferActivity {
    /**
     * The current values of the counters.
     *
     * @param idle the longest time since a running transfer last made progress; zero if none is running. At a
     *     source, progress on any recipient counts
     * @param receivedBytes payload received since this node joined the group, including duplicates
     * @param duplicateBytes received payload that this node already had
     * @param rejectedChunks chunks that arrived with a wrong digest
     * @param crossSiteSentBytes payload sent to other sites
     * @param crossSiteReceivedBytes payload received from other sites
     * @param savedBytes payload that this node did not have to receive, by cause
     * @param notPatched the number of transfers that this node has received without a patch, by reason
     */
    public record Metrics(
            Duration idle,
            long receivedBytes,
            long duplicateBytes,
            long rejectedChunks,
            long crossSiteSentBytes,
            long crossSiteReceivedBytes,
            Map<String, Long> savedBytes,
            Map<String, Long> notPatched) {}

    private static final TransferStats NOTHING = new TransferStats(0, 0, 0, 0, 0, 0, 0, 0, 0);

    private final LongSupplier nanoClock;
    private final Map<TransferId, Long> lastProgressNanos = new HashMap<>();
    private final Map<String, Long> savedBytes = new TreeMap<>(Map.of("compression", 0L, "reuse", 0L, "patch", 0L));
    private final Map<String, Long> notPatched = new TreeMap<>();
    private long receivedBytes;
    private long duplicateBytes;
    private long rejectedChunks;
    private long crossSiteSentBytes;
    private long crossSiteReceivedBytes;

    /** @param nanoClock monotonic time */
    TransferActivity(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /** Records that a transfer has started, or has made progress. */
    void recordProgress(TransferId id) {
        lastProgressNanos.put(id, nanoClock.getAsLong());
    }

    /** Counts a recipient's report as progress, if the transfer is still running. */
    void recordRecipientReport(TransferId id) {
        lastProgressNanos.computeIfPresent(id, (_, _) -> nanoClock.getAsLong());
    }

    void onTransferChanged(TransferEntry before, TransferEntry after) {
        TransferId id = after.header().id();
        if (after.state() != State.SENDING && after.state() != State.RECEIVING) {
            lastProgressNanos.remove(id);
        } else if (verifiedBytes(after) > verifiedBytes(before)) {
            recordProgress(id);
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
        countSavings(before, after);
    }

    private void countSavings(TransferEntry before, TransferEntry after) {
        SavedBytes old = before.saved().orElse(SavedBytes.NONE);
        SavedBytes now = after.saved().orElse(SavedBytes.NONE);
        savedBytes.merge("compression", increase(old.compression(), now.compression()), Long::sum);
        savedBytes.merge("reuse", increase(old.reuse(), now.reuse()), Long::sum);
        savedBytes.merge("patch", increase(old.patch(), now.patch()), Long::sum);
        if (before.state() == State.RECEIVING
                && after.state() == State.COMPLETE
                && !now.notPatched().isEmpty()) {
            notPatched.merge(SavingsSum.reasonKey(now.notPatched(), notPatched.keySet()), 1L, Long::sum);
        }
    }

    /** The increase of a counter, which starts from 0 again if its transfer restarts after an internal error. */
    private static long increase(long before, long after) {
        return after >= before ? after - before : after;
    }

    private static long verifiedBytes(TransferEntry entry) {
        return entry.snapshot().map(TransferSnapshot::verifiedBytes).orElse(0L);
    }

    Metrics metrics() {
        long now = nanoClock.getAsLong();
        long idleNanos = lastProgressNanos.values().stream()
                .mapToLong(nanos -> now - nanos)
                .max()
                .orElse(0);
        return new Metrics(
                Duration.ofNanos(idleNanos),
                receivedBytes,
                duplicateBytes,
                rejectedChunks,
                crossSiteSentBytes,
                crossSiteReceivedBytes,
                new TreeMap<>(savedBytes),
                new TreeMap<>(notPatched));
    }
}
