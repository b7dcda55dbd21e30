package dev.banyan.tree.protocol;

import java.util.Optional;

/**
 * Versions of the protocol between nodes that one node speaks. Links, control messages and the cluster share the numbers. Two nodes speak the
 * newest version that both know.
 *
 * @param oldest at least 0
 * @param newest not below {@code oldest}
 */
public record WireVersions(int oldest, int newest) {
    /** The first version with edge nodes. */
    public static final int EDGES = 5;

    /** What this code speaks. */
    public static final WireVersions OWN = new WireVersions(4, EDGES);

    /** What nodes speak that do not say it on the control channel: version 4 was the first that does. */
    public static final WireVersions UNTOLD = new WireVersions(3, 3);

    public WireVersions {
        if (oldest < 0 || newest < oldest) {
            throw new IllegalArgumentException("invalid version range " + oldest + " to " + newest);
        }
    }

    /** Whether there is a version that both speak. */
    public boolean meets(WireVersions other) {
        return newest >= other.oldest && other.newest >= oldest;
    }

    /** The newest version that both speak, if they {@linkplain #meets meet}. */
    public int common(WireVersions other) {
        return Math.min(newest, other.newest);
    }

    /**
     * Why two nodes cannot work together, and which of them must be upgraded, in words; empty if they can.
     *
     * @param self the node that speaks these versions, with its address
     * @param peer the other one, with its address
     */
    public Optional<String> obstacle(String self, WireVersions theirs, String peer) {
        if (meets(theirs)) {
            return Optional.empty();
        }
        return Optional.of(
                newest < theirs.oldest
                        ? tooOld(self, newest, peer, theirs.oldest)
                        : tooOld(peer, theirs.newest, self, oldest));
    }

    /** The same of two nodes that know each other's names. */
    public Optional<String> obstacle(NodeId self, WireVersions theirs, NodeId peer) {
        return obstacle(place(self), theirs, place(peer));
    }

    private static String place(NodeId node) {
        return node.name() + " at " + node.address();
    }

    private static String tooOld(String older, int speaks, String newer, int needs) {
        return older + " runs a Banyan version that is too old for " + newer + " (it supports protocol " + speaks
                + ", but " + needs + " is required): upgrade it";
    }

    @Override
    public String toString() {
        return oldest + "-" + newest;
    }
}
