package dev.banyan.overlay.transfers;

import dev.banyan.overlay.HookResult;
import java.util.Optional;

/**
 * How far one receiver is with a transfer, as the source knows.
 *
 * @param member its name
 * @param state what it is doing with the file, or what became of that
 * @param verifiedBytes bytes that it has, verified, as far as that is known
 * @param detail why it does not get the file; empty if it has it or may still get it
 * @param hook what became of its hook; empty if it runs none for the file
 */
public record RecipientStatus(
        String member, State state, long verifiedBytes, String detail, Optional<HookResult> hook) {
    /** Of one that runs no hook. */
    RecipientStatus(String member, State state, long verifiedBytes, String detail) {
        this(member, state, verifiedBytes, detail, Optional.empty());
    }

    /** What a receiver can be doing with a file, and how that can end. */
    public enum State {
        /** It has said nothing of the transfer yet. */
        WAITING,
        /** It has a part of the file. */
        RECEIVING,
        /** It has the whole file, verified. */
        VERIFIED,
        /** It could not store the file. */
        FAILED,
        /** It died or was cut off before it had the file. */
        GONE,
        /** It left the group before it had the file. */
        LEFT,
        /** The transfer was ended before it had the file. */
        CANCELLED
    }
}
