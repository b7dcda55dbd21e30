package dev.banyan.overlay.group.membership.core;

import dev.banyan.tree.protocol.Effects;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a starting node from founding a new cluster while a seed that has not responded may already be in one.
 *
 * <p>With Pekko remoting, a seed responds over a new connection to this node's host name. If this node has restarted
 * with a new IP address, responses go to the old one until DNS caches expire. Silence therefore does not show that a
 * seed is down, so this class checks whether the seed's port accepts connections.
 */
final class FoundingCheck {
    enum Verdict {
        /** The node may found a cluster: no silent seed seems to be running, or the wait has timed out. */
        CLEAR,
        /** Connection attempts are in flight. */
        PENDING,
        /** Founding is postponed, because a seed may be in a cluster. */
        HOLD
    }

    /**
     * How long an open port postpones founding, in units of {@code found-after}. It is bounded, because the listening process may be
     * frozen, or may be another program.
     */
    private static final int OPEN_TIMEOUT_FACTOR = 10;

    private static final long RESULT_VALID_NANOS = Duration.ofSeconds(3).toNanos();

    private final long foundAfterNanos;
    private final Predicate<String> mayHaveFounded;
    private final Effects<MembershipEffect> effects;
    private final Set<String> pendingChecks = new TreeSet<>();
    private final TreeMap<String, PortState> portStates = new TreeMap<>();

    private @Nullable Long waitStartNanos;
    private long checkedNanos;

    /** @param mayHaveFounded whether the node waits for this seed's name to resolve; for others, only an open port delays it */
    FoundingCheck(Duration foundAfter, Predicate<String> mayHaveFounded, Effects<MembershipEffect> effects) {
        this.foundAfterNanos = foundAfter.toNanos();
        this.mayHaveFounded = mayHaveFounded;
        this.effects = effects;
    }

    void reset() {
        pendingChecks.clear();
        portStates.clear();
        waitStartNanos = null;
    }

    /** Decides whether the node may found a cluster although these seeds are silent, and emits the connection attempts that are due. */
    Verdict decide(long nowNanos, List<String> silentSeeds) {
        long waitStart = waitStartNanos == null ? nowNanos : waitStartNanos;
        waitStartNanos = waitStart;
        if (silentSeeds.isEmpty() || (nowNanos - waitStart) / OPEN_TIMEOUT_FACTOR >= foundAfterNanos) {
            return Verdict.CLEAR;
        }
        boolean hasFreshResults =
                portStates.keySet().containsAll(silentSeeds) && nowNanos - checkedNanos < RESULT_VALID_NANOS;
        if (pendingChecks.isEmpty() && !hasFreshResults) {
            pendingChecks.addAll(silentSeeds);
            effects.add(new MembershipEffect.CheckPorts(silentSeeds));
        }
        if (!pendingChecks.isEmpty()) {
            return Verdict.PENDING;
        }
        boolean awaitsDns = nowNanos - waitStart < foundAfterNanos;
        boolean hold = silentSeeds.stream()
                .anyMatch(seed -> isOpen(seed)
                        || (awaitsDns && portStates.get(seed) == PortState.UNCERTAIN && mayHaveFounded.test(seed)));
        return hold ? Verdict.HOLD : Verdict.CLEAR;
    }

    /** Records the result of a connection attempt. Returns whether it was the last one in flight. */
    boolean portChecked(long nowNanos, String address, PortState state) {
        if (!pendingChecks.remove(address)) {
            return false;
        }
        portStates.put(address, state);
        checkedNanos = nowNanos;
        return pendingChecks.isEmpty();
    }

    boolean isOpen(String address) {
        return portStates.get(address) == PortState.OPEN;
    }
}
