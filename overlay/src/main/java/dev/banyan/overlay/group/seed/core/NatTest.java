package dev.banyan.overlay.group.seed.core;

import dev.banyan.tree.backoff.Backoff;
import dev.banyan.tree.protocol.Connectivity;
import dev.banyan.tree.protocol.TreeProtocol;
import java.time.Duration;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Detects whether an edge node is behind NAT. A seed reports the address from which it saw the node connect. If that is
 * not the address of the node's own socket, the node asks the seed to connect back, and counts as behind NAT unless
 * that connection arrives. A node behind NAT repeats the test, since its address may change and a port may be opened.
 */
final class NatTest {
    /** Covers a TLS handshake over the longest paths on earth. A connection that arrives later still corrects the result. */
    static final long DIAL_BACK_TIMEOUT_NANOS = Duration.ofMillis(1500).toNanos();

    /** The back-off for resending a check that no seed answers, as when a branch office starts without its uplink. */
    private static final Backoff RETRY = Backoff.of(Duration.ofSeconds(4), Duration.ofSeconds(30));

    /** The back-off between repeats of the test. The early repeats correct a test that failed because of load, or because the node's DNS name was new. */
    private static final Backoff REPEAT = Backoff.of(Duration.ofSeconds(30), Duration.ofHours(1));

    private enum State {
        UNTESTED,
        BEHIND_NAT,
        /** Not behind NAT, or the test is disabled. This state is final. */
        REACHABLE
    }

    /** A dial-back that has been requested and has not arrived yet. */
    private record PendingDialBack(String publicAddress, long deadlineNanos) {}

    private final boolean metered;
    private final RandomGenerator random;

    private State state;
    private String publicAddress = "";
    private String askedSeed = "";
    private @Nullable PendingDialBack pending;

    /** Whether the last {@link SeedMessage.Check} has had no response. */
    private boolean isCheckUnanswered;

    private long retryDelayNanos;
    private long repeatIntervalNanos;
    private long nextCheckNanos = TreeProtocol.NEVER;

    /**
     * @param enabled false for a core node, and for an edge node that only dials out or has no seeds
     * @param metered whether the node pays for its traffic, and so repeats the test only at the longest interval
     */
    NatTest(boolean enabled, boolean metered, RandomGenerator random) {
        this.state = enabled ? State.UNTESTED : State.REACHABLE;
        this.metered = metered;
        this.random = random;
    }

    /** Empty unless the node is known or presumed to be behind NAT. */
    String publicAddress() {
        return publicAddress;
    }

    /**
     * Whether the first test awaits its dial-back, and no public address has been presumed. The node's groups wait
     * meanwhile, because the result decides where the node attaches.
     */
    boolean isDeciding() {
        return state == State.UNTESTED && pending != null && publicAddress.isEmpty();
    }

    /** The node has a new parent. Schedules a test if there has been none, or if a change of the public address may have broken the old link. */
    void attached(long nowNanos, boolean afterFailure) {
        boolean isDue = state == State.UNTESTED ? askedSeed.isEmpty() : state == State.BEHIND_NAT && afterFailure;
        if (isDue && pending == null) {
            nextCheckNanos = Math.min(nextCheckNanos, nowNanos + Backoff.jittered(RETRY.firstNanos(), random));
        }
    }

    /**
     * A seed has responded. Returns whether to ask it to connect back.
     *
     * @param observedHost this node's address as the seed saw it; absent if the seed runs version 0.2.0 or earlier
     */
    boolean onSeedResponse(long nowNanos, String seed, Optional<String> observedHost, String localHost) {
        if (state == State.REACHABLE || pending != null) {
            return false;
        }
        String host = observedHost.filter(Connectivity::isAddress).orElse("");
        if (host.equals(localHost)) {
            markReachable();
            return false;
        }
        if (host.isEmpty()) {
            askedSeed = state == State.UNTESTED ? seed : askedSeed;
            isCheckUnanswered = false;
            nextCheckNanos = state == State.UNTESTED ? TreeProtocol.NEVER : nextRepeatNanos(nowNanos);
            return false;
        }
        if (state == State.BEHIND_NAT && host.equals(publicAddress) && !isCheckUnanswered) {
            return false;
        }
        askedSeed = seed;
        isCheckUnanswered = false;
        pending = new PendingDialBack(host, nowNanos + DIAL_BACK_TIMEOUT_NANOS);
        return true;
    }

    /** Uses the public address of this node's last run, or of a member on its network, until the first test ends. */
    void presumePublicAddress(String address) {
        if (state == State.UNTESTED && Connectivity.isAddress(address)) {
            publicAddress = address;
        }
    }

    /** A node has connected back. */
    void dialledBack(String node) {
        if (node.equals(askedSeed)) {
            markReachable();
        }
    }

    private void markReachable() {
        state = State.REACHABLE;
        publicAddress = "";
        pending = null;
        nextCheckNanos = TreeProtocol.NEVER;
    }

    /** Times out a pending dial-back. Returns whether to send a {@link SeedMessage.Check} to a seed. */
    boolean tick(long nowNanos) {
        PendingDialBack awaited = pending;
        if (awaited != null) {
            if (nowNanos >= awaited.deadlineNanos()) {
                repeatIntervalNanos = state == State.UNTESTED ? REPEAT.firstNanos() : repeatIntervalNanos;
                state = State.BEHIND_NAT;
                publicAddress = awaited.publicAddress();
                pending = null;
                nextCheckNanos = nextRepeatNanos(nowNanos);
            }
            return false;
        }
        if (nowNanos < nextCheckNanos) {
            return false;
        }
        if (state == State.BEHIND_NAT && !isCheckUnanswered) {
            repeatIntervalNanos = REPEAT.nextNanos(repeatIntervalNanos);
        }
        // Retry until a response arrives: after a change of address, the check may be sent on a dead connection.
        retryDelayNanos = isCheckUnanswered ? RETRY.nextNanos(retryDelayNanos) : RETRY.firstNanos();
        isCheckUnanswered = true;
        nextCheckNanos = nowNanos + Backoff.jittered(retryDelayNanos, random);
        return true;
    }

    private long nextRepeatNanos(long nowNanos) {
        return nowNanos + Backoff.jittered(metered ? REPEAT.maxNanos() : repeatIntervalNanos, random);
    }

    long nextWakeNanos() {
        return pending == null ? nextCheckNanos : pending.deadlineNanos();
    }
}
