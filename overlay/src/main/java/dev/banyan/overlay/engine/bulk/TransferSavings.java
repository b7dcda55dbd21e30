package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.engine.bulk.transfer.SavedBytes;

/**
 * Counts the bytes of one transfer that compression, local data and a patch have saved this node. Used on the
 * transfer's event loop only.
 */
final class TransferSavings {
    private long compressionSavedBytes;
    private long reusedBytes;
    private long patchSavedBytes;
    /**
     * The bytes of the patch that have not yet been deducted from the savings. The patch itself had to be received, so
     * restored chunks count as saved only to the extent that their total size exceeds the patch's.
     */
    private long patchCostBytes;

    private boolean patching;
    private String notPatchedReason = "";

    /** Records that the chunks passed to {@link #countRecovered} from now on were restored from a patch of this size. */
    void recordPatchUsed(long patchBytes) {
        patching = true;
        patchCostBytes += patchBytes;
        notPatchedReason = "";
    }

    /**
     * Records that no patch is used, or that the patch has failed. Chunks passed to {@link #countRecovered} from now on count as
     * reused from local data.
     *
     * @param reason a short phrase that is the same on all members with this cause, such as "no previous version"
     */
    void recordNotPatched(String reason) {
        patching = false;
        notPatchedReason = reason;
    }

    /** Counts chunks of this total size that were recovered on this node instead of being received. */
    void countRecovered(long bytes) {
        if (patching) {
            long deductedBytes = Math.min(bytes, patchCostBytes);
            patchCostBytes -= deductedBytes;
            patchSavedBytes += bytes - deductedBytes;
        } else {
            reusedBytes += bytes;
        }
    }

    /** Counts the bytes by which compression has shrunk a verified chunk. */
    void countCompressionSaving(long savedBytes) {
        compressionSavedBytes += savedBytes;
    }

    SavedBytes snapshot() {
        return new SavedBytes(compressionSavedBytes, reusedBytes, patchSavedBytes, notPatchedReason);
    }
}
