package dev.banyan.overlay.bulk.coordinator;

import dev.banyan.overlay.bulk.plan.Route;
import dev.banyan.overlay.bulk.plan.StripePlan;
import dev.banyan.tree.backoff.Backoff;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeProtocol;
import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One node's state of a plan that is distributed as routes. */
final class RouteState {
    private static final Backoff RETRY = Backoff.of(Duration.ofMillis(500), Duration.ofSeconds(16));
    private static final int PULL_PEER_ATTEMPTS = 4;

    /** The newest plan that this node has heard of, without routes; null if there is none, or a whole plan has replaced it. */
    TransferMessage.@Nullable Routes newest;

    /** The version of this node's route; null before the first. */
    StripePlan.@Nullable Version own;

    /** On the root: the routes of the newest plan that are still to be sent. */
    Iterator<Route> unsent = Collections.emptyIterator();

    /** On the root: members that have asked for their route, or may have missed it. */
    final Set<NodeId> wanted = new LinkedHashSet<>(0);

    private long askNanos = TreeProtocol.NEVER;
    private int attemptsLeft;
    private long retryNanos = RETRY.firstNanos();

    /** This node asks for its route at that time, unless it has a usable one by then. */
    void askAt(long nanos) {
        attemptsLeft = Integer.MAX_VALUE;
        askNanos = Math.min(askNanos, nanos);
    }

    /** This node asks for its route a few times only, because earlier releases neither send nor relay its pull peers. */
    void askForPullPeers(long nowNanos) {
        if (askNanos == TreeProtocol.NEVER) {
            askNanos = nowNanos;
            attemptsLeft = PULL_PEER_ATTEMPTS;
        }
    }

    /** This node has a route and needs no other. */
    void satisfied() {
        askNanos = TreeProtocol.NEVER;
        retryNanos = RETRY.firstNanos();
    }

    long askNanos() {
        return askNanos;
    }

    void asked(long nowNanos) {
        askNanos = --attemptsLeft > 0 ? nowNanos + retryNanos : TreeProtocol.NEVER;
        retryNanos = RETRY.nextNanos(retryNanos);
    }

    /** A whole plan is in force. */
    void clear() {
        newest = null;
        unsent = Collections.emptyIterator();
        wanted.clear();
        satisfied();
    }
}
