package dev.banyan.overlay.net.actor;

import io.netty.channel.EventLoop;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.BehaviorInterceptor;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A Pekko actor that runs on an event loop, under Pekko's restart supervisor. This object outlives the restarts: a
 * subclass creates its disposable state in {@link #onStart} and discards it in {@link #onFailure}.
 *
 * <p>The callbacks run on the loop and must not block. Their order is {@code onStart}, {@code onMessage}..., then after
 * each failure {@code onFailure}, {@code onMessageDuringBackoff}..., {@code onStart} again, and finally {@code onStop}.
 *
 * @param <M> the type of the messages
 */
public abstract class LoopActor<M> {
    private static final Logger LOG = LoggerFactory.getLogger(LoopActor.class);
    private static final AtomicLong SPAWN_COUNT = new AtomicLong();

    /** Makes the actor act on {@link #stop} or {@link #fail}. */
    private static final Object WAKE_UP = new Object();

    /** Gives a message an identity in {@link #undelivered}, whatever its own {@code equals} does. */
    private static final class Parcel {
        final Releasable message;

        Parcel(Releasable message) {
            this.message = message;
        }
    }

    private final EventLoop loop;
    private final RestartPolicy restarts;

    /**
     * The releasable messages in the mailbox. The thread that removes one owns it. Pekko's dead letters cannot serve this
     * purpose, because their subscribers stop with the ActorSystem.
     */
    private final Queue<Parcel> undelivered = new ConcurrentLinkedQueue<>();

    private final AtomicBoolean stopped = new AtomicBoolean();
    private volatile boolean stopRequested;
    private volatile @Nullable LoopDispatcher dispatcher;
    private volatile @Nullable ActorRef<Object> self;

    // Confined to the loop.
    private boolean running;
    private boolean limitReached;
    /** The latest failure. While {@link #running}, it is one that the supervisor has yet to see. */
    private @Nullable Throwable failure;

    protected LoopActor(EventLoop loop, RestartPolicy restarts) {
        this.loop = loop;
        this.restarts = restarts;
    }

    /**
     * Begins the first run, or one after a back-off. An exception counts as a failure.
     *
     * @param context spawns children, in the callbacks only. A failure stops them, and the end of a watched child is a
     *     failure.
     */
    protected abstract void onStart(ActorContext<?> context);

    /** Processes a message, and owns it if it is {@link Releasable}. An exception counts as a failure. */
    protected abstract void onMessage(M message);

    /** Ends the current run, whose state may be inconsistent, and logs the cause. The back-off or {@link #onStop} follows. */
    protected abstract void onFailure(Throwable cause);

    /**
     * Handles a message between a failure and the restart, for example a request to leave. The default discards it.
     * Nothing is stashed: a subclass keeps the messages that must wait, and then owns them.
     */
    protected void onMessageDuringBackoff(M message) {
        if (message instanceof Releasable releasable) {
            releasable.release();
        }
    }

    /**
     * Called exactly once: after {@link #stop}, at the limit of restarts, or when the ActorSystem terminates, even if
     * {@link #onStart} never ran. Runs on another thread if the loop has stopped.
     *
     * @param lastFailure present if the actor has reached the limit of its {@link RestartPolicy}
     */
    protected abstract void onStop(Optional<Throwable> lastFailure);

    /**
     * Starts the actor without blocking; it accepts messages at once. Call once, before any other method. Any thread.
     *
     * @param name the start of the actor's name; valid in an actor path
     */
    public final void spawn(NodeActors actors, String name) {
        Behavior<Object> supervised =
                Behaviors.supervise(Behaviors.setup(this::start)).onFailure(restarts.strategy());
        LoopDispatcher onLoop = LoopDispatcher.of(actors.system(), loop);
        dispatcher = onLoop;
        onLoop.actors().add(this);
        try {
            self = actors.system()
                    .systemActorOf(
                            Behaviors.intercept(Gate::new, supervised),
                            name + "-" + SPAWN_COUNT.incrementAndGet(),
                            onLoop.selector());
        } catch (IllegalStateException terminating) {
            self = actors.system().ignoreRef();
            abandon();
        }
    }

    /**
     * Sends a message. One that is sent on the loop wakes no thread, and is normally processed at the end of the same
     * turn. Any thread.
     */
    public final void tell(M message) {
        if (message instanceof Releasable releasable) {
            Parcel parcel = new Parcel(releasable);
            undelivered.add(parcel);
            send(parcel);
            if (stopped.get()) {
                releaseUndelivered();
            }
        } else {
            send(message);
        }
    }

    private void send(Object message) {
        Objects.requireNonNull(self, "the actor has not been spawned").tell(message);
    }

    /** Stops the actor before its next message, also during a back-off. Pending mail is discarded. Any thread. */
    public final void stop() {
        stopRequested = true;
        send(WAKE_UP);
    }

    /**
     * Fails the current run because of an error outside a message, such as in a disk completion. The run processes no
     * further message. Does nothing during a back-off; the caller must ignore the errors of earlier runs. On the loop.
     */
    public final void fail(Throwable cause) {
        if (running && failure == null) {
            failure = cause;
            send(WAKE_UP);
        }
    }

    /** Runs a task now, and passes its exception to {@link #fail}. On the loop. */
    public final void runSupervised(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException e) {
            fail(e);
        }
    }

    /** The event loop on which the actor runs. */
    public final EventLoop loop() {
        return loop;
    }

    /** Ends an actor that its terminated ActorSystem has not stopped. */
    final void abandon() {
        LoopDispatcher.executeEvenIfStopped(loop, this::finish);
    }

    private void finish() {
        if (stopped.compareAndSet(false, true)) {
            running = false;
            Objects.requireNonNull(dispatcher).actors().remove(this);
            releaseUndelivered();
            runUnsupervised(() -> onStop(Optional.ofNullable(limitReached ? failure : null)));
        }
    }

    private void releaseUndelivered() {
        for (Parcel parcel = undelivered.poll(); parcel != null; parcel = undelivered.poll()) {
            parcel.message.release();
        }
    }

    /** Runs a callback for which there is no run to fail. */
    private void runUnsupervised(Runnable callback) {
        try {
            callback.run();
        } catch (RuntimeException e) {
            LOG.error("actor {} did not clean up completely", self, e);
        }
    }

    private boolean mustStop() {
        return stopRequested || !loop.inEventLoop();
    }

    // ---- inside the supervisor

    private Behavior<Object> start(ActorContext<Object> context) {
        self = context.getSelf();
        if (mustStop()) {
            // The gate stops the actor. A behaviour that is stopped from the start would receive no PostStop.
            send(WAKE_UP);
            return Behaviors.ignore();
        }
        running = true;
        failure = null;
        try {
            onStart(context);
        } catch (RuntimeException | Error e) {
            failure = Objects.requireNonNullElse(failure, e);
        }
        throwIfFailed();
        return Behaviors.receive((_, _) -> throwIfFailed(), (_, signal) -> {
            if (signal instanceof Terminated child) {
                fail(new IllegalStateException("actor " + child.getRef().path().name() + " stopped; see the log"));
            }
            return Behaviors.same();
        });
    }

    /** Ends a run that has failed, and throws the failure to the supervisor. */
    private Behavior<Object> throwIfFailed() {
        Throwable cause = failure;
        if (cause == null) {
            return Behaviors.same();
        }
        running = false;
        runUnsupervised(() -> onFailure(cause));
        throw new IllegalStateException(cause);
    }

    @SuppressWarnings("unchecked") // only tell() sends anything but WAKE_UP
    private M cast(Object message) {
        return (M) message;
    }

    /**
     * Receives everything before the supervisor, which during a back-off would stash it, and lose it when stopped. The
     * supervisor sees only failures, which keeps its code off the data path.
     */
    private final class Gate extends BehaviorInterceptor<Object, Object> {
        Gate() {
            super(Object.class);
        }

        @Override
        @SuppressWarnings("ReferenceEquality")
        public Behavior<Object> aroundReceive(
                TypedActorContext<Object> context, Object received, ReceiveTarget<Object> supervisor) {
            if (mustStop()) {
                return Behaviors.stopped();
            }
            Behavior<Object> next = Behaviors.same();
            if (running && failure != null) {
                next = stopAtLimit(supervisor.apply(context, WAKE_UP));
            }
            if (received == WAKE_UP || limitReached || (received instanceof Parcel && !undelivered.remove(received))) {
                return next;
            }
            Object message = received instanceof Parcel parcel ? parcel.message : received;
            if (running) {
                try {
                    onMessage(cast(message));
                } catch (RuntimeException | Error e) {
                    // Pekko would not supervise some errors, such as exhausted direct memory, and the run would
                    // continue.
                    failure = Objects.requireNonNullElse(failure, e);
                }
                return failure == null ? next : stopAtLimit(supervisor.apply(context, WAKE_UP));
            }
            runUnsupervised(() -> onMessageDuringBackoff(cast(message)));
            return next;
        }

        @Override
        public Behavior<Object> aroundSignal(
                TypedActorContext<Object> context, Signal signal, SignalTarget<Object> supervisor) {
            if (signal instanceof PostStop) {
                finish();
                return Behaviors.same();
            }
            return mustStop() ? Behaviors.stopped() : stopAtLimit(supervisor.apply(context, signal));
        }

        private Behavior<Object> stopAtLimit(Behavior<Object> next) {
            if (Behavior.isAlive(next)) {
                return next;
            }
            limitReached = true;
            return Behaviors.stopped();
        }
    }
}
