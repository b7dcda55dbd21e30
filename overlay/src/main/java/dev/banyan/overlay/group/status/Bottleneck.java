package dev.banyan.overlay.group.status;

/**
 * The bottleneck of one recipient in a running transfer.
 *
 * @param member the recipient
 * @param node the node at which the cause lies; for {@link Cause#LINK}, the sending end; for {@link Cause#UNKNOWN}, the
 *     node whose measurements are missing, or empty
 * @param peer for {@link Cause#LINK}, the receiving end; otherwise empty
 * @param limit for {@link Cause#LIMIT}, the setting or option that limits the bandwidth; otherwise empty
 */
public record Bottleneck(String member, Cause cause, String node, String peer, String limit) {
    /** The kinds of bottleneck. The constants' names appear in the admin API. */
    public enum Cause {
        UPLINK,
        DOWNLINK,
        /** The path between two nodes, if the measurements do not show which end is slow. */
        LINK,
        LIMIT,
        DISK,
        CPU,
        /** The pipe or the origin from which the source reads. */
        INPUT,
        UNKNOWN
    }

    /** A phrase for operators, such as {@code the uplink of node-1}. */
    public String description() {
        return switch (cause) {
            case UPLINK -> "the uplink of " + node;
            case DOWNLINK -> "the downlink of " + node;
            case LINK -> "the link from " + node + " to " + peer;
            case LIMIT -> limit + " on " + node;
            case DISK -> "the disk of " + node;
            case CPU -> "the CPU of " + node;
            case INPUT -> "the input of " + node;
            case UNKNOWN -> node.isEmpty() ? "unknown" : "unknown (no measurements from " + node + ")";
        };
    }
}
