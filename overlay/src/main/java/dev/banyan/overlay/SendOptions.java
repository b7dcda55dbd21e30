package dev.banyan.overlay;

import dev.banyan.tree.config.BitRate;
import java.util.Collection;
import java.util.List;

/**
 * Options for sending a file or directory. Immutable.
 *
 * @param limitBitsPerSecond the maximum rate at which each node sends this transfer, over all its links; 0 for no
 *     limit, at most {@value #LIMIT_MAX}
 * @param receivers the recipients: member names, or labels such as {@code role=web}, which select the members that have
 *     them when the transfer starts. A member that matches any entry is a recipient, unless a {@link Selector}
 *     restricts the list. Empty for all members, including those that join while the file is offered
 *     ({@code banyan.bulk.keep})
 * @param directory the options that apply if a directory is sent
 * @param rehearsal whether this is a dry run, in which members only report {@link MemberResult#lackingBytes}
 */
public record SendOptions(
        long limitBitsPerSecond, List<String> receivers, DirectoryOptions directory, boolean rehearsal) {
    /** The highest rate limit, in bits per second. */
    public static final long LIMIT_MAX = BitRate.HIGHEST;

    private static final SendOptions DEFAULTS = new SendOptions(0);

    public SendOptions {
        requireLimit(limitBitsPerSecond);
        receivers = List.copyOf(receivers);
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
        return new SendOptions(bitsPerSecond, receivers, directory, rehearsal);
    }

    /**
     * Returns a copy that addresses only these members. Other members store nothing. A named member that is not in the
     * group is reported in the result.
     *
     * @param names member names, or labels such as {@code role=web}
     * @throws IllegalArgumentException if the collection is empty, which would address all members
     */
    public SendOptions withReceivers(Collection<String> names) {
        if (names.isEmpty()) {
            throw new IllegalArgumentException(
                    "the list of recipients is empty; to send to all members, do not call withReceivers");
        }
        return new SendOptions(limitBitsPerSecond, Selector.replaceNames(receivers, names), directory, rehearsal);
    }

    /**
     * Returns a copy that addresses only the members that match the selector when the transfer starts. Combined with
     * {@link #withReceivers}, a member must match both. The transfer is rejected if no member matches.
     */
    public SendOptions withSelector(Selector selector) {
        return new SendOptions(limitBitsPerSecond, selector.restrict(receivers), directory, rehearsal);
    }

    /** Returns a copy with these directory options. */
    public SendOptions withDirectory(DirectoryOptions options) {
        return new SendOptions(limitBitsPerSecond, receivers, options, rehearsal);
    }

    /**
     * Returns a copy for a dry run: no content is sent and nothing changes on any member, but each member reports how
     * many bytes it would have to receive. Streams do not support dry runs.
     */
    public SendOptions asRehearsal() {
        return new SendOptions(limitBitsPerSecond, receivers, directory, true);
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
