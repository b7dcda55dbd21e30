package dev.banyan.overlay;

/**
 * The progress of a transfer over all its recipients, excluding the source.
 *
 * @param fileBytes the size of the file, in bytes
 * @param members the number of recipients known so far, including requested ones that are not in the group
 * @param verified the number of recipients that have the complete file
 * @param failed the number of recipients that failed, left, are gone or are not in the group
 * @param verifiedBytes the number of verified bytes, summed over all live recipients
 * @param bytesSent the number of payload bytes that the source has sent
 * @param done whether these values are final
 * @param hooks the states of the hooks, the programs that recipients run once they have the file
 */
public record TransferProgress(
        long fileBytes,
        int members,
        int verified,
        int failed,
        long verifiedBytes,
        long bytesSent,
        boolean done,
        Hooks hooks) {
    /** Creates a progress report without hooks. */
    public TransferProgress(
            long fileBytes, int members, int verified, int failed, long verifiedBytes, long bytesSent, boolean done) {
        this(fileBytes, members, verified, failed, verifiedBytes, bytesSent, done, Hooks.NONE);
    }

    /**
     * The number of recipients by the state of their hook.
     *
     * @param running hooks that are running or queued
     * @param worked hooks that succeeded
     * @param failed hooks that failed
     */
    public record Hooks(int running, int worked, int failed) {
        /** No recipient runs a hook. */
        public static final Hooks NONE = new Hooks(0, 0, 0);

        /** Returns the number of recipients that run a hook. */
        public int members() {
            return running + worked + failed;
        }
    }
}
