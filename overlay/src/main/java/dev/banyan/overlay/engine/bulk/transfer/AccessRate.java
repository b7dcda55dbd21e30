package dev.banyan.overlay.engine.bulk.transfer;

import dev.banyan.tree.protocol.NodeId;
import java.util.Optional;

/**
 * The known rates of a member's uplink and downlink, in bits per second of payload after compression; 0 if unknown.
 *
 * @param down lower bound of the downlink's rate
 * @param up lower bound of the uplink's rate
 * @param upFull whether the uplink is saturated at {@code up}: either that rate is a configured limit, or it
 *     was measured while chunks were queued for every peer to which the member forwards chunks
 * @param onlyTo present if {@code upFull} was measured while the member forwarded chunks to only one peer, and names
 *     that peer. The peer's downlink may then have been the actual bottleneck
 */
public record AccessRate(long down, long up, boolean upFull, Optional<NodeId> onlyTo) {
    /**
     * The period over which a rate is measured. It is longer than a send buffer takes to drain, so the bytes counted as
     * sent have left the host.
     */
    public static final long WINDOW_NANOS = 1_000_000_000L;

    /** Neither rate is known. */
    public static final AccessRate UNKNOWN = new AccessRate(0, 0, false);

    /** Throws {@link IllegalArgumentException} for a negative rate, which a faulty peer could send. */
    public AccessRate {
        if (down < 0 || up < 0) {
            throw new IllegalArgumentException("invalid rates of " + down + " bits per second down and " + up + " up");
        }
    }

    public AccessRate(long down, long up, boolean upFull) {
        this(down, up, upFull, Optional.empty());
    }
}
