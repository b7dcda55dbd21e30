package dev.banyan.overlay.engine.bulk.coordinator;

import dev.banyan.overlay.engine.bulk.plan.Route;
import dev.banyan.overlay.engine.bulk.plan.StripePlan;
import dev.banyan.tree.backoff.Backoff;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeProtocol;
import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A node's state for {@link RouteDistribution}, which sends each member only its route: its part of the plan. */
final class RouteState {
    private static final Backoff RETRY = Backoff.of(Duration.ofMillis(500), Duration.ofSeconds(16));
    private static final int PULL_PEER_ATTEMPTS = 4;

    /**
     * The version and size of the newest plan that this node knows, as a message without routes. Null if there is no
     * plan, or the newest plan was sent whole instead of as routes.
     */
    TransferMessage.@Nullable Routes newestPlan;

    /** The plan version of this node's route; null before the first route has arrived. */
    StripePlan.@Nullable Version ownRouteVersion;

    /** On the root: the routes of the newest plan that are still to be sent. */
    Iterator<Route> unsent = Collections.emptyIterator();

    /** On the root: the members whose routes are queued to be sent again. */
    final Set<NodeId> membersToResend = new LinkedHashSet<>(0);

    private long nextRequestNanos = TreeProtocol.NEVER;
    private int attemptsLeft;
    private long retryDelayNanos = RETRY.firstNanos();

    /** Schedules a request for this node's route, at {@code atNanos} or earlier. It repeats until cancelled. */
    void scheduleRequest(long atNanos) {
        attemptsLeft = Integer.MAX_VALUE;
        nextRequestNanos = Math.min(nextRequestNanos, atNanos);
    }

    /** Unless a request is scheduled, schedules a few requests for this node's route, which names its pull peers. */
    void askForPullPeers(long nowNanos) {
        if (nextRequestNanos == TreeProtocol.NEVER) {
            nextRequestNanos = nowNanos;
            attemptsLeft = PULL_PEER_ATTEMPTS;
        }
    }

    /** Cancels the scheduled request and its retries, and resets the retry delay. */
    void cancelRequests() {
        nextRequestNanos = TreeProtocol.NEVER;
        retryDelayNanos = RETRY.firstNanos();
    }

    long nextRequestNanos() {
        return nextRequestNanos;
    }

    void requestSent(long nowNanos) {
        nextRequestNanos = --attemptsLeft > 0 ? nowNanos + retryDelayNanos : TreeProtocol.NEVER;
        retryDelayNanos = RETRY.nextNanos(retryDelayNanos);
    }

    /** Resets all state except {@link #ownRouteVersion}, because a newer plan was sent whole instead of as routes. */
    void clear() {
        newestPlan = null;
        unsent = Collections.emptyIterator();
        membersToResend.clear();
        cancelRequests();
    }
}
