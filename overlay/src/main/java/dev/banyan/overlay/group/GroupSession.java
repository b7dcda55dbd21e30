package dev.banyan.overlay.group;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.OverlayException.Reason;
import dev.banyan.overlay.TreeSnapshot;
import dev.banyan.overlay.base.BufferPools;
import dev.banyan.overlay.engine.live.LiveShell;
import dev.banyan.overlay.engine.live.StreamsOwner;
import dev.banyan.overlay.engine.live.core.LiveFeed;
import dev.banyan.overlay.engine.state.core.StateMessage;
import dev.banyan.overlay.group.core.GroupCore;
import dev.banyan.overlay.group.events.EventConverter;
import dev.banyan.overlay.group.membership.GroupMail;
import dev.banyan.overlay.group.survey.LastPlacement;
import dev.banyan.overlay.group.survey.TreeSnapshots;
import dev.banyan.overlay.net.actor.NodeActors;
import dev.banyan.overlay.net.link.LinkLoops;
import dev.banyan.overlay.net.link.OfferedLink;
import dev.banyan.overlay.net.link.frame.LinkKind;
import dev.banyan.overlay.net.link.frame.LinkReason;
import dev.banyan.overlay.net.link.pacing.Alarm;
import dev.banyan.overlay.net.route.Destination;
import dev.banyan.tree.actor.BuilderListener;
import dev.banyan.tree.actor.TreeBuilder;
import dev.banyan.tree.actor.TreeMail;
import dev.banyan.tree.actor.TreeView;
import dev.banyan.tree.attach.AttachMessage;
import dev.banyan.tree.attach.Attachment;
import dev.banyan.tree.member.BuilderCore;
import dev.banyan.tree.protocol.Candidate;
import dev.banyan.tree.protocol.Input;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state of a {@link StreamingActor} for one incarnation of this node, from joining until it leaves or an internal
 * error occurs: the core, the streams, the tree links and the features. Any thread may call the public methods, unless
 * their interface says otherwise; the others run in the actor.
 */
public final class GroupSession<F extends GroupFeatures> implements GroupContext, StreamsOwner {
    private static final Logger LOG = LoggerFactory.getLogger(GroupSession.class);

    /** Sent to neighbours after an internal error. */
    private static final String PEER_FAILURE_REASON = "an internal error interrupted the group on this node";

    /** The most commands that wait for the session's start. One more fails the session, and with it their requests. */
    private static final int WAITING_COMMANDS_MAX = 100_000;

    private final StreamingActor<F> actor;
    private final GroupLifecycle<F> membership;
    private final GroupLifecycle.Wiring<F> wiring;
    private final GroupHost host;
    private final F features;
    private final LiveShell live;
    private final TreePorts ports;
    private final GroupCore core;
    private final Alarm coreAlarm;
    private final LastPlacement lastPlacement = new LastPlacement();
    private final CompletableFuture<String> endReason = new CompletableFuture<>();
    private final ArrayDeque<Runnable> waitingCommands = new ArrayDeque<>(0);

    /** Inputs that the core's effects cause. They must precede all mail, so they do not go through the mailbox. */
    private final ArrayDeque<CoreInput> nestedInputs = new ArrayDeque<>();

    private volatile List<NodeId> knownMembers;
    private volatile boolean failed;
    /** Null until the session has started. */
    private volatile @Nullable ActorRef<TreeBuilder.Command> treeBuilder;

    private boolean isCoreRunning;
    private boolean cpuStarved;
    private boolean leaving;
    private boolean nodeStops;
    private boolean left;
    private boolean closed;

    GroupSession(
            StreamingActor<F> actor, GroupLifecycle<F> membership, GroupLifecycle.Wiring<F> wiring, GroupHost host) {
        this.actor = actor;
        this.membership = membership;
        this.wiring = wiring;
        this.host = host;
        this.knownMembers = List.of(host.self());
        GroupSettings settings = host.settings();
        this.features = wiring.features().create(this, this::sendState);
        this.live = new LiveShell(new LiveShell.Wiring(
                host.self(),
                actor.loop(),
                settings.live(),
                settings.controlBytesMax(),
                BufferPools.MESSAGES,
                host.publisherNumbers()::incrementAndGet,
                host.nanoClock(),
                effect -> EventConverter.of(effect, host.self(), Instant.now()).ifPresent(wiring.events()::publish),
                this));
        this.ports = new TreePorts(actor, this);
        this.core = new GroupCore(
                host.member(),
                new Attachment(
                        host.member(),
                        settings.attach(),
                        new SplittableRandom(seed()),
                        () -> host.links().counters().connectionsAccepted() > 0),
                host.coreSettings(),
                new GroupCore.Host(
                        new GroupEffects(this, ports, wiring.control()),
                        features.transfers()::actions,
                        features.state(),
                        live::host));
        this.coreAlarm = new Alarm(actor.loop(), host.nanoClock(), () -> submit(GroupCore::tick));
    }

    private long seed() {
        return host.self().digest() * 31L + name().hashCode();
    }

    /** Starts the tree builder as the actor's child, and looks for a position in the tree. */
    void start(ActorContext<?> context) {
        Inbox inbox = new Inbox();
        BuilderCore builder = new BuilderCore(
                host.settings().builder().protocol(),
                host.settings().builder().create(host.member(), new SplittableRandom(seed() + 1)));
        ActorRef<TreeBuilder.Command> child = context.spawn(
                TreeBuilder.create(
                        new TreeBuilder.Wiring(host.self(), builder, wiring.control(), inbox, host.nanoClock())),
                "tree-builder");
        context.watch(child);
        treeBuilder = child;
        wiring.control().open(host.self(), inbox);
        tellCore(GroupCore::register);
        while (!waitingCommands.isEmpty() && !isOver()) {
            waitingCommands.remove().run();
        }
    }

    /** Runs a command now or at the session's start, unless the session is over. */
    void whenStarted(Runnable command) {
        if (isOver()) {
            return;
        }
        if (treeBuilder != null) {
            command.run();
        } else if (waitingCommands.size() < WAITING_COMMANDS_MAX) {
            waitingCommands.add(command);
        } else {
            throw new IllegalStateException(WAITING_COMMANDS_MAX + " commands wait for this node to rejoin");
        }
    }

    // ---- input

    @Override
    public boolean runOnLoop(Runnable task) {
        if (actor.loop().isShuttingDown()) {
            return false;
        }
        actor.tell(new GroupMessage.Task(this, task));
        return true;
    }

    @Override
    public void runOnLoop(Duration delay, Runnable task) {
        try {
            var _ = actor.loop().schedule(() -> runOnLoop(task), delay.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("the event loop of group {} has stopped", name());
        }
    }

    /** Queues a task on the loop itself, so that its exception fails no session. Any thread. */
    void runWithoutActor(Runnable task) {
        try {
            actor.loop().execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("the event loop of group {} has stopped", name());
        }
    }

    @Override
    public void enqueue(Runnable command) {
        actor.tell(new GroupMessage.Command(this, command));
    }

    @Override
    public <T> CompletableFuture<T> ask(Consumer<CompletableFuture<T>> query) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        boolean accepted = runOnLoop(() -> {
            try {
                query.accept(answer);
            } catch (RuntimeException e) {
                answer.completeExceptionally(new OverlayException(Reason.CLOSED, INTERRUPTED, e));
                throw e;
            }
        });
        if (!accepted) {
            answer.completeExceptionally(new OverlayException(Reason.CLOSED, STOPPED));
        }
        return answer;
    }

    /** Sends an input of the core to the actor. Any thread. */
    void submit(CoreInput input) {
        actor.tell(new GroupMessage.ToCore(this, input));
    }

    @Override
    public void tellCore(CoreInput input) {
        if (isOver()) {
            return;
        }
        nestedInputs.add(input);
        if (isCoreRunning) {
            return;
        }
        isCoreRunning = true;
        try {
            if (host.starved().getAsBoolean() != cpuStarved) {
                cpuStarved = !cpuStarved;
                core.cpuStarved(host.nanoClock().getAsLong(), cpuStarved);
            }
            while (!nestedInputs.isEmpty() && !isOver()) {
                nestedInputs.remove().apply(core, host.nanoClock().getAsLong());
            }
        } catch (RuntimeException e) {
            // The calling feature must finish its own step, and could swallow the exception in a future.
            failed = true;
            actor.failSession(e);
        } finally {
            isCoreRunning = false;
        }
        settled();
    }

    /** Accepts or refuses a link that a peer has dialled for this group. */
    public void offered(OfferedLink offer) {
        switch (offer.hello().kind()) {
            case LinkKind.Tree tree -> actor.tell(new GroupMessage.LinkOffered(ports, offer, tree));
            case LinkKind.Bulk bulk -> runOnLoop(() -> features.transfers().offered(offer, bulk.transferId()));
            case LinkKind.Mail _ -> offer.refuse(LinkReason.BAD_HANDSHAKE, "a mail link must not name a group");
            case LinkKind.Repair _ -> offer.refuse(LinkReason.OTHER, "this version does not support repair links");
        }
    }

    /** See {@link dev.banyan.overlay.net.route.PacketSender#send}. */
    public void send(Destination to, byte[] payload, boolean bulk) {
        runOnLoop(() -> ports.router().send(to, payload, bulk));
    }

    /** Passes control messages and the tree builder's output to the actor that needs them. Any thread. */
    private final class Inbox implements GroupMail.Inbox, BuilderListener {
        @Override
        public void mail(TreeMail mail) {
            if (mail.message() instanceof AttachMessage) {
                submit((core, now) -> core.mailReceived(now, mail.from(), mail.message()));
            } else {
                Objects.requireNonNull(treeBuilder).tell(mail);
            }
        }

        @Override
        public void listed(List<NodeId> oldestFirst) {
            knownMembers = oldestFirst;
            wiring.listener().clusterChanged();
            submit((core, now) -> core.contacts(now, oldestFirst));
        }

        @Override
        public void introduced(List<NodeId> members) {
            submit((core, now) -> core.introduced(now, members));
        }

        @Override
        public void natTested(String publicAddress) {
            submit((core, now) -> core.natTested(now, publicAddress));
        }

        @Override
        public void connected(NodeId peer) {
            submit((core, now) -> core.attachment().delayedMailSent(now, peer));
        }

        @Override
        public void candidatesChanged(List<Candidate> nearestFirst) {
            submit((core, now) -> core.setCandidates(now, nearestFirst));
        }

        @Override
        public void eventOccurred(TreeEvent event) {
            submit((_, _) -> treeChanged(event));
        }
    }

    // ---- output

    void tellBuilder(Input input) {
        whenStarted(() -> Objects.requireNonNull(treeBuilder).tell(new TreeBuilder.FromHost(input)));
    }

    private void sendState(int link, StateMessage message) {
        ports.withPort(link, port -> port.backlog().send(message));
    }

    void treeChanged(TreeEvent event) {
        if (left || membership.isCut()) {
            return;
        }
        if (event instanceof TreeEvent.Left) {
            left = true;
            runOnLoop(this::endAfterLeaving);
        }
        wiring.control().treeChanged(event);
        EventConverter.of(event, Instant.now()).ifPresent(published -> {
            lastPlacement.onEvent(published);
            wiring.events().publish(published);
        });
        membership.treeChanged(event);
    }

    // ---- the live streams

    @Override
    public LiveFeed liveFeed() {
        return core.streams(host.nanoClock().getAsLong());
    }

    @Override
    public @Nullable LiveFeed liveFeedIfCreated() {
        return core.streamsIfAny();
    }

    @Override
    public void atEndOfTurn(Runnable task) {
        LinkLoops.atEndOfTurn(actor.loop(), () -> {
            if (!isOver()) {
                actor.runSupervised(task);
            }
        });
    }

    @Override
    public void settled() {
        if (!isOver() && !isCoreRunning) {
            coreAlarm.fireBy(core.nextWakeNanos());
        }
    }

    @Override
    public void publishersClosed() {
        submit(GroupCore::publishersClosed);
    }

    // ---- the end

    /** Starts leaving the group. If {@code stops}, the node is stopping, and partial copies stay on disk. */
    void leave(boolean stops) {
        leaving = true;
        nodeStops |= stops;
        if (treeBuilder != null) {
            tellCore(GroupCore::leave);
        } else if (!isOver()) {
            treeChanged(new TreeEvent.Left());
        }
    }

    private void endAfterLeaving() {
        if (tryClose()) {
            closeQuietly(() -> live.close(LEFT, false));
            closeQuietly(() -> ports.closeAll(LEFT));
            closeTransfers(LEFT, LEFT, nodeStops);
        }
    }

    /** Ends the session. Partial copies stay on disk for the next one, unless the node was leaving without stopping. */
    void endAfterError() {
        if (tryClose()) {
            failed = true;
            TreeEvent.Left end = new TreeEvent.Left();
            // Other members must stop counting this incarnation before the transfers close, which can wait for a disk.
            closeQuietly(
                    leaving ? () -> treeChanged(end) : () -> wiring.control().treeChanged(end));
            closeQuietly(wiring.listener()::failed);
            closeQuietly(() -> live.close(INTERRUPTED, true));
            closeQuietly(() -> ports.abortAll(PEER_FAILURE_REASON));
            closeTransfers(PEER_FAILURE_REASON, INTERRUPTED, nodeStops || !leaving);
        }
    }

    /** Ends the session without notifying any peer. */
    void crash() {
        if (tryClose()) {
            live.close("this node has crashed", false);
        }
    }

    private boolean tryClose() {
        if (closed) {
            return false;
        }
        closed = true;
        nestedInputs.clear();
        waitingCommands.clear();
        coreAlarm.cancel();
        return true;
    }

    private void closeTransfers(String peerReason, String localReason, boolean keepPartial) {
        features.transfers().close(peerReason, localReason, keepPartial, () -> {
            signalEnded();
            actor.tell(new GroupMessage.SessionClosed());
        });
    }

    /** Logs an exception instead of throwing it, so that one inconsistent component does not keep the others open. */
    private void closeQuietly(Runnable part) {
        try {
            part.run();
        } catch (RuntimeException e) {
            LOG.error("a component of group {} did not close cleanly on {}", name(), host.self(), e);
        }
    }

    /** Completes {@link #ended}, on which the features fail their pending requests. Any thread. */
    void signalEnded() {
        endReason.complete(failed ? INTERRUPTED : LEFT + "; join it again");
    }

    @Override
    public boolean isOver() {
        return closed || failed;
    }

    @Override
    public CompletionStage<String> ended() {
        return endReason;
    }

    // ---- queries

    @Override
    public String name() {
        return wiring.name();
    }

    @Override
    public GroupHost host() {
        return host;
    }

    @Override
    public GroupCore core() {
        return core;
    }

    public F features() {
        return features;
    }

    /** The message streams on the session's tree links. */
    public LiveShell live() {
        return live;
    }

    /** See {@link dev.banyan.overlay.Group#tree}. */
    public CompletionStage<TreeSnapshot> tree() {
        return query(core -> TreeView.of(core.attachment()))
                .thenApply(view -> TreeSnapshots.of(name(), host.self(), view));
    }

    /** See {@link GroupCore#unreachablePeers}. */
    public CompletionStage<List<NodeId>> unreachablePeers() {
        return query(core -> core.unreachablePeers(host.nanoClock().getAsLong()));
    }

    private <T> CompletableFuture<T> query(Function<GroupCore, T> query) {
        return this.<T>ask(answer -> answer.complete(query.apply(core)))
                .orTimeout(NodeActors.ASK_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** The reason for this node's current position in the tree. */
    public LastPlacement lastPlacement() {
        return lastPlacement;
    }

    /** The members according to the cluster, including this node. */
    public List<NodeId> knownMembers() {
        return knownMembers;
    }
}
