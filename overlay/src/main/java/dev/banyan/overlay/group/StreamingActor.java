package dev.banyan.overlay.group;

import dev.banyan.overlay.OverlayEvent;
import dev.banyan.overlay.net.actor.LoopActor;
import dev.banyan.overlay.net.actor.RestartPolicy;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Relays one group's streams, on the group's event loop, from joining to leaving. Its state is a {@link GroupSession},
 * and its child is the tree builder. A failure discards both. The next session is created as soon as its incarnation is
 * on disk, so that it answers queries and collects commands during the back-off, and it starts with the restart.
 */
final class StreamingActor<F extends GroupFeatures> extends LoopActor<GroupMessage> {
    private static final Logger LOG = LoggerFactory.getLogger(StreamingActor.class);

    /** A session that lasts this long is stable. By then it has learned of all transfers that it can resume. */
    private static final Duration STABLE_AFTER = Duration.ofMinutes(1);

    /** Unlimited, because a node that gave up would keep running outside its group. */
    private static final RestartPolicy RESTARTS =
            new RestartPolicy(Duration.ofSeconds(1), Duration.ofMinutes(1), RestartPolicy.UNLIMITED, STABLE_AFTER);

    private final GroupLifecycle<F> membership;
    private final GroupLifecycle.Wiring<F> wiring;
    private volatile GroupSession<F> session;

    /** Null during a back-off. */
    private @Nullable ActorContext<?> context;
    /** The reason why the previous session ended; null during the first one. */
    private @Nullable String rejoinCause;
    /** The pending request for the next session's host, if any. */
    private @Nullable CompletableFuture<GroupHost> renewal;
    /** The number of sessions that have not released all their resources. */
    private int sessionCount = 1;

    private boolean joinRequested;
    private boolean leaving;

    StreamingActor(GroupLifecycle<F> membership, GroupLifecycle.Wiring<F> wiring, GroupHost host) {
        super(host.links().groupLoop(), RESTARTS);
        this.membership = membership;
        this.wiring = wiring;
        this.session = new GroupSession<>(this, membership, wiring, host);
    }

    /** Any thread. */
    GroupSession<F> session() {
        return session;
    }

    @Override
    protected void onMessage(GroupMessage message) {
        switch (message) {
            case GroupMessage.FramesReceived batch -> batch.ports().onFrames(batch);
            case GroupMessage.Task task -> {
                if (task.session().isOver()) {
                    task.release();
                } else {
                    task.task().run();
                }
            }
            case GroupMessage.ToCore input -> input.session().tellCore(input.input());
            case GroupMessage.LinkDrained drained -> drained.port().onDrained();
            case GroupMessage.LinkOffered offered -> offered.ports().onOffered(offered);
            case GroupMessage.LinkOpened opened -> opened.port().onOpened(opened.link());
            case GroupMessage.LinkClosed closed -> closed.port().onClosed(closed.end());
            case GroupMessage.Command command -> command.session().whenStarted(command.command());
            case GroupMessage.Join _ -> {
                joinRequested = true;
                startSession();
            }
            case GroupMessage.Leave leave -> {
                leaving = true;
                if (renewal != null) {
                    renewal.cancel(false);
                }
                session.leave(leave.nodeStops());
                stopIfLeft();
            }
            case GroupMessage.Crash _ -> {
                leaving = true;
                session.crash();
                stop();
            }
            case GroupMessage.HostRenewed renewed -> replaceSession(renewed.host());
            case GroupMessage.SessionClosed _ -> {
                sessionCount--;
                stopIfLeft();
            }
        }
    }

    @Override
    protected void onStart(ActorContext<?> started) {
        context = started;
        startSession();
    }

    private void startSession() {
        if (context == null || !joinRequested || leaving) {
            return;
        }
        if (session.isOver()) {
            renewHost();
            return;
        }
        GroupSession<F> starting = session;
        if (rejoinCause != null) {
            LOG.warn("rejoining group {} after a failure: {}", wiring.name(), rejoinCause);
            wiring.events().publish(new OverlayEvent.GroupRebuilt(Instant.now(), rejoinCause));
            starting.runOnLoop(STABLE_AFTER, () -> {
                if (!starting.isOver()) {
                    wiring.listener().stable();
                }
            });
        }
        starting.start(context);
    }

    @Override
    protected void onFailure(Throwable cause) {
        context = null;
        renewHost();
        endSession(cause);
    }

    @Override
    protected void onMessageDuringBackoff(GroupMessage message) {
        try {
            onMessage(message);
        } catch (RuntimeException e) {
            endSession(e);
        }
    }

    /** Fails the current session because of an exception that its caller must not see. On the loop. */
    void failSession(RuntimeException cause) {
        if (context == null) {
            endSession(cause);
        } else {
            fail(cause);
        }
    }

    private void endSession(Throwable cause) {
        LOG.error(
                "internal error in group {} on {}",
                wiring.name(),
                session.host().self(),
                cause);
        rejoinCause = "internal error: " + cause;
        session.endAfterError();
    }

    private void renewHost() {
        if (renewal == null && !leaving) {
            CompletableFuture<GroupHost> host = wiring.sessions().nextHost();
            renewal = host;
            var _ = host.whenComplete((_, _) -> tell(new GroupMessage.HostRenewed(host)));
        }
    }

    private void replaceSession(CompletableFuture<GroupHost> host) {
        renewal = null;
        if (leaving) {
            return;
        }
        session = new GroupSession<>(this, membership, wiring, host.join());
        sessionCount++;
        wiring.listener().replaced();
        startSession();
    }

    private void stopIfLeft() {
        if (leaving && sessionCount == 0) {
            stop();
            membership.abandon();
        }
    }

    /** The session is still open only if the ActorSystem or the loop has stopped first. */
    @Override
    protected void onStop(Optional<Throwable> lastFailure) {
        session.endAfterError();
        if (!leaving) {
            membership.abandon();
        }
    }
}
