package dev.banyan.overlay.group;

import dev.banyan.overlay.OverlayEvent;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.group.events.GroupEvents;
import dev.banyan.overlay.group.membership.ControlChannel;
import dev.banyan.tree.backoff.Backoff;
import dev.banyan.tree.config.Durations;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's membership in one group, from joining to leaving. When an internal error ends a {@link GroupSession}, the
 * node rejoins with a new one after a backoff. Any thread.
 */
public final class GroupLifecycle<F extends GroupFeatures> {
    private static final Logger LOG = LoggerFactory.getLogger(GroupLifecycle.class);
    private static final Backoff REJOIN_BACKOFF = Backoff.of(Duration.ofSeconds(1), Duration.ofMinutes(1));

    /** A session that lasts this long is stable. By then it has learned of all transfers that it can resume. */
    private static final Duration STABLE_AFTER = Duration.ofMinutes(1);

    /** Notified when sessions fail and are replaced, so that it can update the state that outlives them. Must not block. */
    public interface Listener {
        /** An internal error has ended the current session, which is not replaced yet. Runs on that session's loop. */
        void failing();

        /** Follows {@link #failing}. May call application code, which can throw: the rejoin is already scheduled. */
        void failed();

        /** A new session has become the current one. Called under the lifecycle's lock. */
        void replaced();

        /** The new session has lasted long enough to count as stable. */
        void stable();

        /** The membership is over. May be called more than once. */
        void ended();
    }

    /** The parts that all sessions share. */
    public record Wiring<F extends GroupFeatures>(
            String name,
            ControlChannel control,
            SessionSource sessions,
            GroupEvents events,
            GroupFeatures.Factory<F> features,
            Listener listener) {}

    private final Wiring<F> wiring;
    private final CompletableFuture<Done> placed = new CompletableFuture<>();
    private final CompletableFuture<Done> ended = new CompletableFuture<>();
    private final CompletionStage<Done> stopped = Callbacks.onCallbackThread(ended);

    // Guarded by this object. The event log and the node have locks of their own, so neither is called while this lock
    // is held.
    private int rejoinAttempts;
    /** The number of sessions that have not released all their resources. */
    private int sessionCount = 1;
    /** Whether the application is leaving the group or the node is stopping. */
    private boolean leaving;

    private volatile GroupSession<F> session;
    private volatile boolean left;
    private volatile boolean leftByApplication;

    /** Creates the first session, but does not start it; see {@link #start}. */
    public GroupLifecycle(Wiring<F> wiring, GroupHost host) {
        this.wiring = wiring;
        this.session = new GroupSession<>(wiring, host, new SessionOwner());
        var _ = ended.thenRun(() -> placed.completeExceptionally(
                new OverlayException("this node left group " + wiring.name() + " before it had joined the tree")));
    }

    /** Starts looking for a position in the tree. Call once. */
    public void start() {
        if (session.tryClaimStart()) {
            session.start();
        }
    }

    public GroupSession<F> session() {
        return session;
    }

    /** Completes, on the event loop, when this node first has a position in the tree; fails if it leaves earlier. */
    public CompletionStage<Done> placed() {
        return placed;
    }

    /** Whether this node has left the tree and will not rejoin by itself. */
    public boolean hasLeft() {
        return left;
    }

    /** Whether the application has called {@link #leave}. */
    public boolean wasLeftByApplication() {
        return leftByApplication;
    }

    /** Completes, on a callback thread, when this node has left the group and released all its resources. */
    public CompletionStage<Done> stopped() {
        return stopped;
    }

    /** Whether {@link #stopped} has completed or is about to. */
    public boolean isStopped() {
        return ended.isDone();
    }

    /** Leaves the group at the application's request, and deletes partial copies. */
    public CompletionStage<Done> leave() {
        leftByApplication = true;
        depart(false);
        return stopped;
    }

    /**
     * Leaves because the node is stopping. Partial copies are kept for the next start, unless {@link #leave} was called
     * earlier.
     *
     * @return completes when all transfers have ended and their files are closed
     */
    public CompletionStage<Done> stop() {
        depart(!leftByApplication);
        return ended;
    }

    private void depart(boolean nodeStops) {
        boolean noSessionRemains;
        synchronized (this) {
            leaving = true;
            session.leave(nodeStops);
            noSessionRemains = sessionCount == 0;
        }
        if (noSessionRemains) {
            abandon();
        }
    }

    /** Stops without notifying any peer, as if the process had crashed. */
    public void cut() {
        wiring.control().cut();
        synchronized (this) {
            leaving = true;
            session.cut();
        }
    }

    /** Ends the membership at once, whether or not its sessions have ended, and fails the pending requests. */
    public void abandon() {
        left = true;
        session.signalEnded();
        ended.complete(Done.getInstance());
        wiring.listener().ended();
    }

    // ---- rejoining

    /** Observes the current session, and earlier ones until they have released their resources. */
    private final class SessionOwner implements GroupSession.Owner {
        @Override
        public void placed() {
            placed.complete(Done.getInstance());
        }

        @Override
        public void left() {
            left = true;
        }

        @Override
        public void failed(String cause) {
            wiring.listener().failing();
            scheduleRejoin(cause);
            // Call this last: it runs the application's listeners, which may have caused the failure and throw again.
            wiring.listener().failed();
        }

        @Override
        public void over() {
            boolean last;
            synchronized (GroupLifecycle.this) {
                sessionCount--;
                last = leaving && sessionCount == 0;
            }
            if (last) {
                abandon();
            }
        }
    }

    private void scheduleRejoin(String cause) {
        Duration delay;
        synchronized (this) {
            if (leaving) {
                return;
            }
            delay = nextRejoinDelay();
        }
        wiring.sessions().schedule(Duration.ZERO, () -> rejoin(cause, delay));
    }

    private synchronized Duration nextRejoinDelay() {
        return Duration.ofNanos(REJOIN_BACKOFF.delayNanos(rejoinAttempts++));
    }

    /** Creates the next session immediately, so that it queues the application's commands, and starts it after the delay. */
    private void rejoin(String cause, Duration delay) {
        Optional<GroupSession<F>> next;
        try {
            next = replaceSession();
        } catch (RuntimeException e) {
            LOG.error("cannot rejoin group {}; retrying in {}", wiring.name(), Durations.format(delay), e);
            Duration nextDelay = nextRejoinDelay();
            wiring.sessions().schedule(delay, () -> rejoin(cause, nextDelay));
            return;
        }
        next.ifPresent(created -> wiring.sessions().schedule(delay, () -> startReplacement(created, cause)));
    }

    /** Creates a session and makes it the current one; empty if the group has been left meanwhile. */
    private Optional<GroupSession<F>> replaceSession() {
        synchronized (this) {
            // Check before nextHost(), which begins a new incarnation. If the application has left and joined again,
            // that would supersede the incarnation of the new membership.
            if (leaving) {
                return Optional.empty();
            }
        }
        GroupHost host = wiring.sessions().nextHost();
        synchronized (this) {
            if (leaving) {
                return Optional.empty();
            }
            GroupSession<F> next = new GroupSession<>(wiring, host, new SessionOwner());
            sessionCount++;
            session = next;
            wiring.listener().replaced();
            return Optional.of(next);
        }
    }

    private void startReplacement(GroupSession<F> next, String cause) {
        if (!next.tryClaimStart()) {
            return;
        }
        LOG.warn("rejoining group {} after a failure: {}", wiring.name(), cause);
        try {
            wiring.events().publish(new OverlayEvent.GroupRebuilt(Instant.now(), cause));
            next.start();
        } catch (RuntimeException e) {
            next.fail(e);
            return;
        }
        wiring.sessions().schedule(STABLE_AFTER, () -> markStableIfHealthy(next));
    }

    private void markStableIfHealthy(GroupSession<F> started) {
        if (started.isHealthy()) {
            synchronized (this) {
                rejoinAttempts = 0;
            }
            wiring.listener().stable();
        }
    }
}
