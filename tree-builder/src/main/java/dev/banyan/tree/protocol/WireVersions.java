package dev.banyan.tree.protocol;

import java.util.Optional;

/**
 * The range of protocol versions that a node supports. The same version numbers apply to links between nodes, to
 * control messages and to the Pekko cluster. Two nodes use the newest version that both support.
 *
 * @param oldest at least 0
 * @param newest not below {@code oldest}
 */
public record WireVersions(int oldest, int newest) {
    /** The versions that this build supports. Banyan 0.3.0 uses version 5. */
    public static final WireVersions OWN = new WireVersions(5, 6);

    /** The advice to the operator of a node that is too old for this build. */
    public static final String UPGRADE_ADVICE =
            "upgrade it to 0.3.0 first, or stop all nodes and upgrade them together";

    /** The versions assumed for a node that does not announce its versions. Nodes have announced them since version 4. */
    public static final WireVersions UNANNOUNCED = new WireVersions(3, 3);

    public WireVersions {
        if (oldest < 0 || newest < oldest) {
            throw new IllegalArgumentException("invalid version range " + oldest + " to " + newest);
        }
    }

    /** Whether a protocol version is that of Banyan 0.3.0, or an earlier one. */
    public static boolean isPreviousRelease(int version) {
        return version <= 5;
    }

    /** Whether the two ranges overlap. */
    public boolean overlaps(WireVersions other) {
        return newest >= other.oldest && other.newest >= oldest;
    }

    /** Returns the newest version in both ranges. Valid only if they {@linkplain #overlaps overlap}. */
    public int newestCommon(WireVersions other) {
        return Math.min(newest, other.newest);
    }

    /**
     * Returns a message that explains why two nodes are incompatible and which must be upgraded, or empty if they are
     * compatible.
     *
     * @param self the name and address of the node that supports these versions
     * @param peer the name and address of the other node
     */
    public Optional<String> incompatibility(String self, WireVersions theirs, String peer) {
        if (overlaps(theirs)) {
            return Optional.empty();
        }
        return Optional.of(
                newest < theirs.oldest
                        ? tooOldMessage(self, newest, peer, theirs.oldest) + "upgrade it"
                        : tooOldMessage(peer, theirs.newest, self, oldest) + UPGRADE_ADVICE);
    }

    /** Like {@link #incompatibility(String, WireVersions, String)}, for two nodes whose identities are known. */
    public Optional<String> incompatibility(NodeId self, WireVersions theirs, NodeId peer) {
        return incompatibility(nameAndAddress(self), theirs, nameAndAddress(peer));
    }

    private static String nameAndAddress(NodeId node) {
        return node.name() + " at " + node.address();
    }

    private static String tooOldMessage(String older, int supportedVersion, String newer, int requiredVersion) {
        return older + " runs a Banyan version that is too old for " + newer + " (it supports protocol "
                + supportedVersion + ", but " + requiredVersion + " is required): ";
    }

    @Override
    public String toString() {
        return oldest + "-" + newest;
    }
}
