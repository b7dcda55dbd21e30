package dev.banyan.overlay;

/**
 * A node's bandwidth limits for file transfers, shared by all its groups and transfers. Topics are never limited.
 * Immutable; apply changes with {@link Overlay#limits(NodeLimits)}.
 *
 * <p>Rates are in bits per second and include frame headers. 0 means no limit. A rate that is negative or above
 * {@value SendOptions#LIMIT_MAX} is rejected with an {@link IllegalArgumentException}.
 *
 * @param upBitsPerSecond the total send rate; {@code banyan.link.up-limit}
 * @param downBitsPerSecond the total receive rate; {@code banyan.link.down-limit}
 * @param sourceBitsPerSecond the send rate for transfers of which this node is the source, within the total send rate;
 *     {@code banyan.bulk.source-limit}
 */
public record NodeLimits(long upBitsPerSecond, long downBitsPerSecond, long sourceBitsPerSecond) {
    private static final NodeLimits NONE = new NodeLimits(0, 0, 0);

    public NodeLimits {
        SendOptions.requireLimit("the up-limit of a node", upBitsPerSecond);
        SendOptions.requireLimit("the down-limit of a node", downBitsPerSecond);
        SendOptions.requireLimit("the source-limit of a node", sourceBitsPerSecond);
    }

    /** Returns limits that restrict nothing. */
    public static NodeLimits none() {
        return NONE;
    }

    /** Returns a copy with this limit on the total send rate. */
    public NodeLimits withUp(long bitsPerSecond) {
        return new NodeLimits(bitsPerSecond, downBitsPerSecond, sourceBitsPerSecond);
    }

    /** Returns a copy with this limit on the total receive rate. */
    public NodeLimits withDown(long bitsPerSecond) {
        return new NodeLimits(upBitsPerSecond, bitsPerSecond, sourceBitsPerSecond);
    }

    /** Returns a copy with this limit on the transfers of which the node is the source. */
    public NodeLimits withSource(long bitsPerSecond) {
        return new NodeLimits(upBitsPerSecond, downBitsPerSecond, bitsPerSecond);
    }
}
