package dev.banyan.overlay.bulk.transfer;

import dev.banyan.tree.protocol.NodeId;
import java.util.Optional;

/**
 * What is known of the rates of a member's access to the network, payload of bulk links in bits per second; 0 where nothing is known.
 *
 * @param down so much it has received at least
 * @param up so much it can send at least
 * @param upFull whether it could not send more: it is configured so, or all its receivers waited for it
 * @param onlyTo who waited, if that was a single one: it may be that one which could not receive more
 */
public record AccessRate(long down, long up, boolean upFull, Optional<NodeId> onlyTo) {
    /** Over which a rate is measured. Longer than a send buffer takes to empty, so that what is counted as sent has left. */
    public static final long WINDOW_NANOS = 1_000_000_000L;

    /** Nothing is known. */
    public static final AccessRate UNKNOWN = new AccessRate(0, 0, false);

    /** Rates come from the wire: a negative one throws {@link IllegalArgumentException}. */
    public AccessRate {
        if (down < 0 || up < 0) {
            throw new IllegalArgumentException("invalid rates of " + down + " bits per second down and " + up + " up");
        }
    }

    /** Where it was not a single one that waited. */
    public AccessRate(long down, long up, boolean upFull) {
        this(down, up, upFull, Optional.empty());
    }
}
