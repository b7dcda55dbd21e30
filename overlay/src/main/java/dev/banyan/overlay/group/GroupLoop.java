package dev.banyan.overlay.group;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.base.BufferPools;
import dev.banyan.overlay.engine.bulk.coordinator.TransferMessage;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.live.LiveShell;
import dev.banyan.overlay.engine.live.StreamsOwner;
import dev.banyan.overlay.engine.live.core.LiveFeed;
import dev.banyan.overlay.engine.state.core.StateMessage;
import dev.banyan.overlay.group.core.GroupActions;
import dev.banyan.overlay.group.core.GroupCore;
import dev.banyan.overlay.group.events.EventConverter;
import dev.banyan.overlay.group.events.GroupEvents;
import dev.banyan.overlay.net.link.OfferedLink;
import dev.banyan.overlay.net.link.frame.LinkKind;
import dev.banyan.overlay.net.link.frame.LinkReason;
import dev.banyan.overlay.net.link.pacing.Alarm;
import dev.banyan.overlay.net.route.Destination;
import dev.banyan.overlay.net.route.Router;
import dev.banyan.tree.attach.Attachment;
import dev.banyan.tree.config.Durations;
import dev.banyan.tree.protocol.Input;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeEvent;
import dev.banyan.tree.protocol.TreeMessage;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link GroupCore} of one session. The core, the tree links and the {@link StreamingActor} share one event loop, so nothing
 * here needs a lock. Methods run on that loop unless noted.
 */
final class GroupLoop<F extends GroupFeatures> implements GroupContext, GroupActions, StreamsOwner, Router.Tree {
    /** Connects the loop to the session's actors. Called on the loop unless noted; must not block. */
    interface Listener {
        void mail(NodeId to, TreeMessage message);

        void tellBuilder(Input input);

        void changed(TreeEvent event);

        /** See {@link GroupContext#enqueue}. Any thread. */
        void enqueue(Runnable command);

        /** An internal error has ended the session; {@link #over} follows. */
        void failed(String cause);

        /** Nothing of the session runs any more. */
        void over();
    }

    /** Sent to neighbours after an internal error. */
    private static final String PEER_FAILURE_REASON = "an internal error interrupted the group on this node";

    private static final Logger LOG = LoggerFactory.getLogger(GroupLoop.class);

    private final String name;
    private final GroupHost host;
    private final EventLoop loop;
    private final Listener listener;
    private final CompletionStage<String> endReason;
    private final GroupCore core;
    private final LiveShell live;
    private final TreePorts ports;
    private final F features;
    private final TransferFeature transfers;
    private final Alarm coreAlarm;
    private final ArrayDeque<CoreInput> inputs = new ArrayDeque<>();
    private boolean processing;
    private boolean cpuStarved;
    private boolean leaving;
    private boolean nodeStops;
    private boolean hasBegunToEnd;

    /** @param endReason completes with the reason when the session ends; see {@link GroupContext#ended} */
    GroupLoop(
            String name,
            GroupHost host,
            GroupEvents events,
            GroupFeatures.Factory<F> factory,
            Listener listener,
            CompletionStage<String> endReason) {
        this.name = name;
        this.host = host;
        this.listener = listener;
        this.endReason = endReason;
        this.loop = host.links().groupLoop();
        GroupSettings settings = host.settings();
        this.features = factory.create(this, this::sendState);
        this.transfers = features.transfers();
        this.live = new LiveShell(new LiveShell.Wiring(
                host.self(),
                loop,
                settings.live(),
                settings.controlBytesMax(),
                BufferPools.MESSAGES,
                host.publisherNumbers()::incrementAndGet,
                host.nanoClock(),
                effect -> EventConverter.of(effect, host.self(), Instant.now()).ifPresent(events::publish),
                this));
        this.ports = new TreePorts(
                name,
                this,
                host.links(),
                new TreeFrames(name, settings.controlBytesMax()),
                transfers,
                new Router(host.self(), settings.controlBytesMax(), this, features.packets()));
        SplittableRandom random = new SplittableRandom(host.self().digest() * 31L + name.hashCode());
        this.core = new GroupCore(
                host.member(),
                new Attachment(
                        host.member(),
                        settings.attach(),
                        random,
                        () -> host.links().counters().connectionsAccepted() > 0),
                host.coreSettings(),
                new GroupCore.Host(this, transfers::actions, features.state(), live::host));
        this.coreAlarm = new Alarm(loop, host.nanoClock(), () -> tellCore(GroupCore::tick));
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public GroupHost host() {
        return host;
    }

    @Override
    public GroupCore core() {
        return core;
    }

    @Override
    public CompletionStage<String> ended() {
        return endReason;
    }

    /** Any thread. */
    F features() {
        return features;
    }

    /** Any thread. */
    EventLoop loop() {
        return loop;
    }

    /** Any thread. */
    LiveShell live() {
        return live;
    }

    /** Accepts or refuses a link that a peer has dialled. Any thread. */
    void offered(OfferedLink offered) {
        switch (offered.hello().kind()) {
            case LinkKind.Tree tree -> runOnLoop(() -> ports.onLinkOffered(offered, tree));
            case LinkKind.Bulk bulk -> runOnLoop(() -> transfers.offered(offered, bulk.transferId()));
            case LinkKind.Mail _ ->
                offered.refuse(LinkReason.BAD_HANDSHAKE, "a mail link must not name a group", List.of());
            case LinkKind.Repair _ ->
                offered.refuse(LinkReason.OTHER, "this version does not support repair links", List.of());
        }
    }

    @Override
    public boolean runOnLoop(Runnable task) {
        try {
            loop.execute(() -> run(task));
            return true;
        } catch (RejectedExecutionException e) {
            LOG.debug("the event loop of group {} has stopped", name);
            return false;
        }
    }

    @Override
    public void runOnLoop(Duration delay, Runnable task) {
        var _ = loop.schedule(() -> run(task), delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public void enqueue(Runnable command) {
        listener.enqueue(command);
    }

    @Override
    public <T> CompletableFuture<T> ask(Consumer<CompletableFuture<T>> query) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        boolean accepted = runOnLoop(() -> {
            try {
                query.accept(answer);
            } catch (RuntimeException e) {
                answer.completeExceptionally(new OverlayException(INTERRUPTED, e));
                throw e;
            }
        });
        if (!accepted) {
            answer.completeExceptionally(new OverlayException(STOPPED));
        }
        return answer;
    }

    /** Runs a task in the calling thread; an exception fails the session. */
    void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException e) {
            failed(e);
        }
    }

    @Override
    public void tellCore(CoreInput input) {
        if (hasBegunToEnd) {
            return;
        }
        inputs.add(input);
        if (processing) {
            return;
        }
        processing = true;
        try {
            if (host.starved().getAsBoolean() != cpuStarved) {
                cpuStarved = !cpuStarved;
                core.cpuStarved(host.nanoClock().getAsLong(), cpuStarved);
            }
            for (CoreInput next = inputs.poll(); next != null && !hasBegunToEnd; next = inputs.poll()) {
                next.apply(core, host.nanoClock().getAsLong());
            }
        } catch (RuntimeException e) {
            failed(e);
        } finally {
            processing = false;
        }
        settled();
    }

    /** Starts leaving the group; {@link Listener#over} follows. {@code stops} is true if the node is stopping. */
    void leave(boolean stops) {
        leaving = true;
        nodeStops |= stops;
        tellCore(GroupCore::leave);
    }

    /** Ends the session after this node has left the tree. */
    private void endAfterLeaving() {
        if (!hasBegunToEnd) {
            hasBegunToEnd = true;
            closeQuietly(() -> live.close(LEFT, false));
            closeQuietly(() -> ports.closeAll(LEFT));
            finishTransfers(LEFT, LEFT, nodeStops);
        }
    }

    /**
     * Ends the session after an internal error. Partial copies stay on disk for the next session, unless the node was
     * leaving the group without stopping.
     */
    void endAfterError(String cause) {
        if (!hasBegunToEnd) {
            hasBegunToEnd = true;
            if (leaving) {
                closeQuietly(() -> listener.changed(new TreeEvent.Left()));
            }
            closeQuietly(() -> listener.failed(cause));
            closeQuietly(() -> live.close(INTERRUPTED, true));
            closeQuietly(() -> ports.abortAll(PEER_FAILURE_REASON));
            finishTransfers(PEER_FAILURE_REASON, INTERRUPTED, nodeStops || !leaving);
        }
    }

    private void finishTransfers(String peerReason, String localReason, boolean keepPartial) {
        inputs.clear();
        coreAlarm.cancel();
        transfers.close(peerReason, localReason, keepPartial, listener::over);
    }

    /** Logs an exception instead of throwing it, so that one inconsistent component does not keep the others open. */
    private void closeQuietly(Runnable part) {
        try {
            part.run();
        } catch (RuntimeException e) {
            LOG.error("a component of group {} did not close cleanly on {}", name, host.self(), e);
        }
    }

    @Override
    public boolean isOver() {
        return hasBegunToEnd;
    }

    /** Stops without notifying any peer, as if the process had crashed. */
    void crash() {
        hasBegunToEnd = true;
        coreAlarm.cancel();
        live.close("this node has crashed", false);
    }

    // ---- routed packets

    /** Any thread. */
    void send(Destination to, byte[] payload, boolean bulk) {
        runOnLoop(() -> ports.router().send(to, payload, bulk));
    }

    @Override
    public Optional<NodeId> parent() {
        return core.attachment().parent();
    }

    @Override
    public Optional<NodeId> childTowards(NodeId member) {
        return core.attachment().childTowards(member);
    }

    @Override
    public Optional<NodeId> member(String memberName) {
        return core.member(memberName);
    }

    // ---- live streams

    @Override
    public LiveFeed liveFeed() {
        return core.streams(host.nanoClock().getAsLong());
    }

    @Override
    public @Nullable LiveFeed liveFeedIfCreated() {
        return core.streamsIfAny();
    }

    @Override
    public void settled() {
        if (!hasBegunToEnd && !processing) {
            coreAlarm.fireBy(core.nextWakeNanos());
        }
    }

    @Override
    public void publishersClosed() {
        runOnLoop(() -> tellCore(GroupCore::publishersClosed));
    }

    /** Ends the session, because its state may be inconsistent after any unexpected exception. */
    @Override
    public void failed(RuntimeException fault) {
        if (!hasBegunToEnd) {
            LOG.error("internal error in group {} on {}", name, host.self(), fault);
            endAfterError("internal error: " + fault);
        }
    }

    // ---- effects of the core

    @Override
    public void sendMail(NodeId to, TreeMessage message) {
        listener.mail(to, message);
    }

    @Override
    public void tellBuilder(Input input) {
        listener.tellBuilder(input);
    }

    @Override
    public void dial(int link, NodeId to, String dataAddress, long reservation, Optional<TreeMessage> request) {
        ports.dial(link, to, dataAddress, reservation, request);
    }

    @Override
    public void accept(int link, NodeId peer) {
        ports.accept(link, peer);
    }

    @Override
    public void refuse(NodeId peer, String reason) {
        ports.refuse(peer, reason);
    }

    @Override
    public void send(int link, TreeMessage message) {
        ports.send(link, message);
    }

    @Override
    public void send(int link, TransferMessage message) {
        ports.send(link, transfers.withTraceContext(message));
    }

    private void sendState(int link, StateMessage message) {
        ports.send(link, message);
    }

    @Override
    public void setKeepAliveInterval(int link, long keepAliveNanos) {
        ports.setKeepAliveInterval(link, keepAliveNanos);
    }

    @Override
    public void close(int link, String reason) {
        ports.close(link, reason);
    }

    @Override
    public void treeChanged(TreeEvent event) {
        listener.changed(event);
        if (event instanceof TreeEvent.Left) {
            runOnLoop(this::endAfterLeaving);
        }
    }

    @Override
    public void nameTaken(String reason) {
        host.giveUp().accept(reason);
    }

    @Override
    public void closePublishers() {
        runOnLoop(live::closePublishers);
    }

    @Override
    public void publishersTimedOut() {
        LOG.warn(
                "{} leaves group {} although not all members acknowledged its messages within {}"
                        + " (banyan.live.leave-timeout)",
                host.self(),
                name,
                Durations.format(host.settings().leaveTimeout()));
        runOnLoop(live::failWaitingPublishers);
    }

    @Override
    public void resultsTimedOut(List<TransferId> unanswered) {
        LOG.warn(
                "{} leaves group {} although the sources of {} have not acknowledged its results"
                        + " (banyan.bulk.leave-timeout)",
                host.self(),
                name,
                unanswered);
    }
}
