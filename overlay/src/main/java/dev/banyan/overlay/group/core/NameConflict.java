package dev.banyan.overlay.group.core;

import dev.banyan.tree.protocol.NodeId;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Detects an older live member with this node's name, such as the original of a cloned machine. Two live nodes keep
 * overwriting each other's entry in the member table; a dead one stops. A conflict between two core nodes is left to
 * Pekko Cluster, which may disagree with this class about which node is older.
 */
final class NameConflict {
    /** How long a conflict may last, so that a node that is being replaced can finish leaving. */
    private static final long TOLERATED_NANOS = TimeUnit.SECONDS.toNanos(10);
    /**
     * A conflict ends after this long without an overwrite. It is shorter than {@link #TOLERATED_NANOS}, so that two
     * delayed overwrites alone cannot cause an error.
     */
    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(8);

    private final NodeId self;
    private long lastOverwriteNanos;
    private long conflictStartNanos;
    private boolean wasOverwritten;
    private boolean reported;

    NameConflict(NodeId self) {
        this.self = self;
    }

    /** Records that {@code other} has overwritten this node's entry. Returns an error message, only once, if the conflict persists. */
    Optional<String> overwrittenBy(NodeId other, long nowNanos) {
        if (reported || other.compareTo(self) >= 0 || !(self.isEdge() || other.isEdge())) {
            return Optional.empty();
        }
        if (!wasOverwritten || nowNanos - lastOverwriteNanos > QUIET_NANOS) {
            conflictStartNanos = nowNanos;
        }
        lastOverwriteNanos = nowNanos;
        wasOverwritten = true;
        reported = nowNanos - conflictStartNanos >= TOLERATED_NANOS;
        if (!reported) {
            return Optional.empty();
        }
        String where = other.isDialable() ? "at " + other.displayAddress() : "without a link port";
        return Optional.of("another node named " + self.name() + " is running " + where
                + "; names must be unique in a cluster: rename this node (banyan.name) or stop the other one"
                + "; if this machine is a clone of an enrolled one, run 'banyan node reset' here, and join again");
    }
}
