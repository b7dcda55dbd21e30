package dev.banyan.overlay;

import dev.banyan.tree.config.BitRate;
import java.util.Collection;
import java.util.List;

/**
 * How a file is sent. Immutable.
 *
 * @param limitBitsPerSecond bound of what each node sends of it, all its links together; 0 for no limit, at most {@value #LIMIT_MAX}
 * @param receivers names of the members that are to get it, or labels such as {@code role=web} for all that have it now; a member that
 *     matches any entry gets it, unless a {@link Selector} restricts the list. Empty: all, also those that join soon after
 * @param directory how, if it is a directory
 * @param rehearsal whether nothing is sent, and members only say how much they lack of it: {@link MemberResult#lackingBytes}
 */
public record SendOptions(
        long limitBitsPerSecond, List<String> receivers, DirectoryOptions directory, boolean rehearsal) {
    /** Highest limit of a transfer, bits per second. */
    public static final long LIMIT_MAX = BitRate.HIGHEST;

    private static final SendOptions DEFAULTS = new SendOptions(0);

    public SendOptions {
        requireLimit(limitBitsPerSecond);
        receivers = List.copyOf(receivers);
    }

    /** To all members, with that limit. */
    public SendOptions(long limitBitsPerSecond) {
        this(limitBitsPerSecond, List.of());
    }

    /** To these members, with that limit. */
    public SendOptions(long limitBitsPerSecond, List<String> receivers) {
        this(limitBitsPerSecond, receivers, DirectoryOptions.defaults());
    }

    /** To these members, with that limit and, if it is a directory, in that way. */
    public SendOptions(long limitBitsPerSecond, List<String> receivers, DirectoryOptions directory) {
        this(limitBitsPerSecond, receivers, directory, false);
    }

    /** As fast as it goes. */
    public static SendOptions defaults() {
        return DEFAULTS;
    }

    /** With that limit; {@link Transfer#limit} changes it later. */
    public SendOptions withLimit(long bitsPerSecond) {
        return new SendOptions(bitsPerSecond, receivers, directory, rehearsal);
    }

    /**
     * To these members alone. The others keep nothing of it. Of one that is not in the group the result says so.
     *
     * @throws IllegalArgumentException if there is no name: that would mean all members
     */
    public SendOptions withReceivers(Collection<String> names) {
        if (names.isEmpty()) {
            throw new IllegalArgumentException("no receiver is named; to send to all members leave them out");
        }
        return new SendOptions(limitBitsPerSecond, Selector.replaceNames(receivers, names), directory, rehearsal);
    }

    /**
     * Only to members that match the selector when the transfer starts. With {@link #withReceivers}, a member must meet both. The transfer is
     * refused if no member matches.
     */
    public SendOptions withSelector(Selector selector) {
        return new SendOptions(limitBitsPerSecond, selector.restrict(receivers), directory, rehearsal);
    }

    /** If it is a directory, with these options. */
    public SendOptions withDirectory(DirectoryOptions options) {
        return new SendOptions(limitBitsPerSecond, receivers, options, rehearsal);
    }

    /** Nothing is sent, and nothing changes at any member: they say how much they would have to get. Not for streams. */
    public SendOptions asRehearsal() {
        return new SendOptions(limitBitsPerSecond, receivers, directory, true);
    }

    /**
     * Returns the limit if it is one.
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
