package dev.banyan.overlay.files.transfers;

import dev.banyan.overlay.HookResult;
import java.util.Optional;

/**
 * The progress of one recipient of a transfer, as known to the source.
 *
 * @param verifiedBytes as last reported
 * @param detail why the recipient did not get the file; empty if the recipient has the file or may still get it
 * @param hook the result of the program that the recipient runs after receiving the file; empty if there is none
 */
public record RecipientStatus(
        String member, State state, long verifiedBytes, String detail, Optional<HookResult> hook) {
    RecipientStatus(String member, State state, long verifiedBytes, String detail) {
        this(member, state, verifiedBytes, detail, Optional.empty());
    }

    public enum State {
        /** It has not reported on the transfer yet. */
        WAITING,
        /** It has a part of the file. */
        RECEIVING,
        /** It has the whole file, verified. */
        VERIFIED,
        /** It could not store the file, or refused it. */
        FAILED,
        /** It crashed or became unreachable before it had the file, or is not a member of the group. */
        GONE,
        /** It left the group before it had the file. */
        LEFT,
        /** The transfer was cancelled or otherwise ended before this recipient had the file. */
        CANCELLED
    }
}
