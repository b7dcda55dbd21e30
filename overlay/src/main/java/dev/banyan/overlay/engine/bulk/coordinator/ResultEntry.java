package dev.banyan.overlay.engine.bulk.coordinator;

import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.tree.protocol.NodeId;

/**
 * The latest known state of one member in one transfer.
 *
 * <p>The entries of a member are ranked, so that reordered and duplicate messages do not matter. {@link
 * MemberState.Verified} and {@link MemberState.Failed} rank highest. {@link MemberState.Gone} and {@link
 * MemberState.Left}, which report the member's departure, come next. Progress ranks lowest. Within a rank, the higher
 * version wins.
 *
 * <p>{@link MemberResults} makes exceptions to this ranking. If a member reports progress after it was declared gone,
 * that report determines its state for a limited time. If a member was marked as failed because it could not connect
 * ({@link LinkTimeout}), any report with a higher version replaces the failure.
 *
 * @param version the sequence number of the member's own report of its progress or result; 0 for any other entry, such
 *     as one in which the root declares the member gone. A {@link LinkTimeout} failure reuses the last report's number
 */
public record ResultEntry(NodeId node, long version, MemberState state) {
    private static final int CHARS_PER_SIZE_UNIT = 50;

    public ResultEntry {
        if (version < 0) {
            throw new IllegalArgumentException(
                    "version of the result of " + node + " must not be negative: " + version);
        }
    }

    /** Whether this is the member's own report, or a {@link LinkTimeout} failure that replaces that report. */
    public boolean ownReport() {
        return version > 0;
    }

    /** Whether this entry replaces the other entry, which must be about the same member. */
    public boolean supersedes(ResultEntry other) {
        int rank = rank(state);
        int otherRank = rank(other.state);
        return rank != otherRank ? rank > otherRank : version > other.version;
    }

    /** Returns the approximate encoded size of this entry, as a multiple of the size of an entry without text. */
    int sizeUnits() {
        int chars = 0;
        if (state instanceof MemberState.Failed failed) {
            chars = failed.reason().length();
        } else if (state instanceof MemberState.Verified verified) {
            chars = verified.hook().stream()
                    .flatMap(run -> run.output().stream())
                    .mapToInt(String::length)
                    .sum();
            chars += verified.saved()
                    .map(saved -> CHARS_PER_SIZE_UNIT + saved.notPatched().length())
                    .orElse(0);
        }
        return 1 + chars / CHARS_PER_SIZE_UNIT;
    }

    private static int rank(MemberState state) {
        if (state instanceof MemberState.Verified || state instanceof MemberState.Failed) {
            return 2;
        }
        return state.isFinal() ? 1 : 0;
    }
}
