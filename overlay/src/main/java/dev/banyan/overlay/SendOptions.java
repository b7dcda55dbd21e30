package dev.banyan.overlay;

import dev.banyan.tree.config.BitRate;
import java.util.Arrays;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;

/**
 * Options for sending a file or directory. Immutable.
 *
 * @param limitBitsPerSecond the maximum rate at which each node sends this transfer, over all its links; 0 for no
 *     limit, at most {@value #LIMIT_MAX}
 * @param receivers the recipients: member names, or labels such as {@code role=web}, which are evaluated when the
 *     transfer starts. A member is a recipient if it matches any entry, and also any {@link Selector} that is set.
 *     Empty for all members, including those that join while the file is offered ({@code banyan.bulk.keep})
 * @param directory the options that apply if a directory is sent
 * @param rehearsal whether this is a dry run, in which members only report {@link MemberResult#lackingBytes}
 * @param allowed the conditions that would normally fail a send, but that this send tolerates
 * @param streamMode the POSIX permissions, 0 to 0777, of the file in which recipients store a stream; see {@link #withStreamMode}
 */
public record SendOptions(
        long limitBitsPerSecond,
        List<String> receivers,
        DirectoryOptions directory,
        boolean rehearsal,
        Set<Allow> allowed,
        OptionalInt streamMode) {
    /** The conditions that fail a send unless it {@linkplain #allowing allows} them. */
    public enum Allow {
        /** The file, stream or directory is empty. Unless this is allowed, the send is refused, and the members keep what they have. */
        EMPTY,
        /**
         * An absent member crashed or became unreachable in the last 24 hours, or was stopped by a signal in the last
         * 15 minutes. Unless this is allowed, the member counts as a recipient with the outcome {@link
         * MemberResult.Outcome#GONE}.
         */
        UNREACHABLE,
        /** A recipient does not let this node trigger its receive hook. Unless allowed, the hook counts as failed. */
        SKIPPED_HOOK,
        /** A directory is sent to all members, although its last release went only to some. Unless this is allowed, the send is refused. */
        ALL_MEMBERS
    }

    private static final int MODE_MAX = 0777;

    /** The highest rate limit, in bits per second. */
    public static final long LIMIT_MAX = BitRate.MAX_BITS_PER_SECOND;

    private static final SendOptions DEFAULTS = new SendOptions(0);

    public SendOptions {
        requireLimit(limitBitsPerSecond);
        receivers = List.copyOf(receivers);
        allowed = Set.copyOf(allowed);
        if (streamMode.orElse(0) < 0 || streamMode.orElse(0) > MODE_MAX) {
            throw new IllegalArgumentException(
                    "a mode must be 0 to 777 in octal, was " + Integer.toOctalString(streamMode.getAsInt()));
        }
    }

    /** Creates options without {@link Allow} conditions and without a stream mode. */
    public SendOptions(long limitBitsPerSecond, List<String> receivers, DirectoryOptions directory, boolean rehearsal) {
        this(limitBitsPerSecond, receivers, directory, rehearsal, Set.of(), OptionalInt.empty());
    }

    /** Creates options that address all members, with this rate limit. */
    public SendOptions(long limitBitsPerSecond) {
        this(limitBitsPerSecond, List.of());
    }

    /** Creates options with this rate limit and these recipients. */
    public SendOptions(long limitBitsPerSecond, List<String> receivers) {
        this(limitBitsPerSecond, receivers, DirectoryOptions.defaults());
    }

    /** Creates options with this rate limit, these recipients and these directory options. */
    public SendOptions(long limitBitsPerSecond, List<String> receivers, DirectoryOptions directory) {
        this(limitBitsPerSecond, receivers, directory, false);
    }

    /** Returns options that address all members, without a rate limit. */
    public static SendOptions defaults() {
        return DEFAULTS;
    }

    /**
     * Returns a copy with this rate limit; 0 for no limit. {@link Transfer#limit} changes the limit of a running
     * transfer.
     *
     * @throws IllegalArgumentException if the rate is negative or above {@value #LIMIT_MAX}
     */
    public SendOptions withLimit(long bitsPerSecond) {
        return new SendOptions(bitsPerSecond, receivers, directory, rehearsal, allowed, streamMode);
    }

    /**
     * Returns a copy that addresses only these members. Other members store nothing. The result also lists each named
     * member that is not in the group.
     *
     * @param names member names, or labels such as {@code role=web}
     * @throws IllegalArgumentException if the collection is empty, which would address all members
     */
    public SendOptions withReceivers(Collection<String> names) {
        if (names.isEmpty()) {
            throw new IllegalArgumentException(
                    "the list of recipients is empty; to send to all members, do not call withReceivers");
        }
        return new SendOptions(
                limitBitsPerSecond, Selector.replaceNames(receivers, names), directory, rehearsal, allowed, streamMode);
    }

    /**
     * Returns a copy that addresses only the members that match the selector when the transfer starts. Combined with
     * {@link #withReceivers}, a member must match both. The transfer is rejected if no member matches.
     */
    public SendOptions withSelector(Selector selector) {
        return new SendOptions(
                limitBitsPerSecond, selector.restrict(receivers), directory, rehearsal, allowed, streamMode);
    }

    /** Returns a copy with these directory options. */
    public SendOptions withDirectory(DirectoryOptions options) {
        return new SendOptions(limitBitsPerSecond, receivers, options, rehearsal, allowed, streamMode);
    }

    /**
     * Returns a copy for a dry run: no content is sent and nothing changes on any member, but each member reports how
     * many bytes it would have to receive. Streams do not support dry runs.
     */
    public SendOptions asRehearsal() {
        return new SendOptions(limitBitsPerSecond, receivers, directory, true, allowed, streamMode);
    }

    /** Returns a copy that also allows these conditions. */
    public SendOptions allowing(Allow... conditions) {
        Set<Allow> all = EnumSet.noneOf(Allow.class);
        all.addAll(allowed);
        all.addAll(Arrays.asList(conditions));
        return new SendOptions(limitBitsPerSecond, receivers, directory, rehearsal, all, streamMode);
    }

    /**
     * Returns a copy that stores a stream with these POSIX permissions, such as {@code 0600}. Without them, each recipient applies its
     * umask, and grants no permission that the replaced file lacked. A sent file keeps its own mode.
     *
     * @throws IllegalArgumentException if the mode is not between 0 and 0777
     */
    public SendOptions withStreamMode(int mode) {
        return new SendOptions(limitBitsPerSecond, receivers, directory, rehearsal, allowed, OptionalInt.of(mode));
    }

    /**
     * Validates a rate limit and returns it.
     *
     * @throws IllegalArgumentException if it is negative or above {@value #LIMIT_MAX}
     */
    public static long requireLimit(long bitsPerSecond) {
        return requireLimit("a limit", bitsPerSecond);
    }

    static long requireLimit(String what, long bitsPerSecond) {
        if (bitsPerSecond < 0 || bitsPerSecond > LIMIT_MAX) {
            throw new IllegalArgumentException(
                    what + " must be 0 (none) to " + LIMIT_MAX + " bits per second, was " + bitsPerSecond);
        }
        return bitsPerSecond;
    }
}
