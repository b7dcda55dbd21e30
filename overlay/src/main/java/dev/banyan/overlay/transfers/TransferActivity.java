package dev.banyan.overlay.transfers;

import dev.banyan.overlay.TransferStatus.State;
import dev.banyan.overlay.bulk.TransferSnapshot;
import dev.banyan.overlay.bulk.transfer.TransferId;
import dev.banyan.overlay.bulk.transfer.TransferStats;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/** Watches whether the transfers under way at one node advance, and adds up what they brought. Used under the lock of its owner. */
public final class TransferActivity {
    /**
     * How things stand.
     *
     * @param idle longest time for which a transfer under way has brought nothing new, here or, at its source, to any receiver; zero if none
     *     is under way
     * @param receivedBytes payload that came over links since this node joined the group, duplicates included
     * @param duplicateBytes of these, what was here already
     * @param rejectedChunks chunks that came with a wrong digest
     */
    public record Metrics(Duration idle, long receivedBytes, long duplicateBytes, long rejectedChunks) {}

    private static final TransferStats NOTHING = new TransferStats(0, 0, 0, 0, 0, 0, 0, 0, 0);

    private final LongSupplier nanoClock;
    private final Map<TransferId, Long> advancedNanos = new HashMap<>();
    private long receivedBytes;
    private long duplicateBytes;
    private long rejectedChunks;

    /** @param nanoClock monotonic time */
    TransferActivity(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /** A transfer is under way from now on. */
    void begun(TransferId id) {
        advancedNanos.put(id, nanoClock.getAsLong());
    }

    /** This node is the source of a transfer, and there is news of a receiver. */
    void heard(TransferId id) {
        advancedNanos.computeIfPresent(id, (same, before) -> nanoClock.getAsLong());
    }

    /** Something of a transfer has changed. */
    void changed(TransferEntry before, TransferEntry after) {
        TransferId id = after.header().id();
        if (after.state() != State.SENDING && after.state() != State.RECEIVING) {
            advancedNanos.remove(id);
        } else if (verified(after) > verified(before)) {
            begun(id);
        }
        TransferStats old = before.figures().map(TransferSnapshot::stats).orElse(NOTHING);
        TransferStats now = after.figures().map(TransferSnapshot::stats).orElse(NOTHING);
        receivedBytes += growth(old.receivedBytes(), now.receivedBytes());
        duplicateBytes += growth(old.duplicateBytes(), now.duplicateBytes());
        rejectedChunks += growth(old.rejectedChunks(), now.rejectedChunks());
    }

    /** What runs again after a fault counts from 0. */
    private static long growth(long before, long after) {
        return after >= before ? after - before : after;
    }

    private static long verified(TransferEntry entry) {
        return entry.figures().map(TransferSnapshot::verifiedBytes).orElse(0L);
    }

    Metrics metrics() {
        long now = nanoClock.getAsLong();
        long idleNanos = advancedNanos.values().stream()
                .mapToLong(advanced -> now - advanced)
                .max()
                .orElse(0);
        return new Metrics(Duration.ofNanos(idleNanos), receivedBytes, duplicateBytes, rejectedChunks);
    }
}
