package dev.banyan.overlay.files.release.receive;

import dev.banyan.overlay.engine.bulk.transfer.HookRun;
import dev.banyan.overlay.files.release.core.FileOrder;
import org.jspecify.annotations.Nullable;

/**
 * The stored form of a {@link FileOrder.Outcome}: a transfer to a path has finished or was superseded.
 *
 * @param number a sequence number that orders this node's outcomes by age
 * @param supersededBy the ID of the later transfer; empty if this one has finished
 * @param fingerprint the finished file's fingerprint, for detecting later modifications; empty if superseded
 * @param hook the last known state of the file's hook; null if no hook had to run
 */
record StoredOutcome(
        int format,
        long number,
        String transfer,
        String target,
        String supersededBy,
        String fingerprint,
        @Nullable HookRun hook) {
    static final int FORMAT = 1;

    StoredOutcome {
        if (transfer == null || target == null || supersededBy == null || fingerprint == null) {
            throw new IllegalArgumentException("a field of the transfer outcome is missing");
        }
    }

    FileOrder.Key key() {
        return new FileOrder.Key(transfer, target);
    }

    FileOrder.Outcome outcome() {
        return new FileOrder.Outcome(supersededBy, fingerprint);
    }
}
