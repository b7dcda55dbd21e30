package dev.banyan.overlay;

import java.util.Optional;
import java.util.OptionalLong;

/**
 * The result of a transfer on one member.
 *
 * @param member the member's name
 * @param detail why the member does not have the file; empty on success
 * @param hook the result of the program that the member runs for received files; empty if it runs none
 * @param lackingBytes for a dry run, the number of bytes that the member would have to receive; empty otherwise, or if the member or a
 *     relay runs a Banyan version that does not report this number
 */
public record MemberResult(
        String member, Outcome outcome, String detail, Optional<HookResult> hook, OptionalLong lackingBytes) {
    /** Creates a result without a hook. */
    public MemberResult(String member, Outcome outcome, String detail) {
        this(member, outcome, detail, Optional.empty(), OptionalLong.empty());
    }

    /** The outcomes of a transfer on a member. */
    public enum Outcome {
        /** The member has the complete, verified file. */
        VERIFIED,
        /** The member could not store or apply the file. */
        FAILED,
        /** The member crashed or was disconnected, or it was named as a recipient but is not in the group. */
        GONE,
        /** The member left the group. */
        LEFT,
        /** The transfer was cancelled before the member had the file. */
        CANCELLED
    }
}
