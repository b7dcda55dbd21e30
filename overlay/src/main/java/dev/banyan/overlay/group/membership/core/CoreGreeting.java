package dev.banyan.overlay.group.membership.core;

/**
 * The part of a discovery probe that concerns edge nodes.
 *
 * @param edgeEpoch a counter that is odd once the cluster has admitted edge nodes. Each core node adopts the highest
 *     value that it receives. Only nodes of release 0.3.0 advance it to an even number.
 * @param linkAddress {@code host:port} of the sender's link port
 * @param seesEdges whether the cluster has edge nodes; read only by nodes of 0.3.0, which keep the epoch odd while any core node sends true
 */
public record CoreGreeting(long edgeEpoch, String linkAddress, boolean seesEdges) {
    /** The highest valid edge epoch; far more than any cluster reaches. */
    public static final long EPOCH_MAX = 99_999_999_999_999L;

    private static final int ADDRESS_CHARS_MAX = 253 + 1 + 5;

    /** @throws IllegalArgumentException if the epoch is out of range or the address is too long */
    public CoreGreeting {
        if (edgeEpoch < 0 || edgeEpoch > EPOCH_MAX) {
            throw new IllegalArgumentException(
                    "the edge epoch must be between 0 and " + EPOCH_MAX + ", was " + edgeEpoch);
        }
        if (linkAddress.length() > ADDRESS_CHARS_MAX || linkAddress.chars().anyMatch(c -> c <= ' ')) {
            throw new IllegalArgumentException(
                    "a link address must be host:port, of at most " + ADDRESS_CHARS_MAX + " characters");
        }
    }
}
