package dev.banyan.overlay.group;

import dev.banyan.overlay.TreeSnapshot;
import dev.banyan.overlay.engine.live.LiveStreams;
import dev.banyan.overlay.group.core.GroupCore;
import dev.banyan.overlay.group.events.EventConverter;
import dev.banyan.overlay.group.events.GroupEvents;
import dev.banyan.overlay.group.membership.ControlChannel;
import dev.banyan.overlay.group.membership.ReplaceableActorRef;
import dev.banyan.overlay.group.survey.LastPlacement;
import dev.banyan.overlay.group.survey.TreeSnapshots;
import dev.banyan.overlay.net.actor.LoopDispatcher;
import dev.banyan.overlay.net.actor.NodeActors;
import dev.banyan.overlay.net.link.OfferedLink;
import dev.banyan.overlay.net.route.Destination;
import dev.banyan.tree.actor.BuilderListener;
import dev.banyan.tree.actor.TreeBuilder;
import dev.banyan.tree.actor.TreeMail;
import dev.banyan.tree.actor.TreeView;
import dev.banyan.tree.attach.AttachMessage;
import dev.banyan.tree.member.BuilderCore;
import dev.banyan.tree.protocol.Candidate;
import dev.banyan.tree.protocol.Input;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeEvent;
import dev.banyan.tree.protocol.TreeMessage;
import java.time.Instant;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * One incarnation of this node in one group, from joining until it leaves or an internal error occurs: the event loop, the
 * actors and the features. Commands wait until {@link #start}. Any thread.
 */
public final class GroupSession<F extends GroupFeatures> {
    /** Receives the session's state changes on the event loop; must not block. */
    interface Owner {
        /** This node has a position in the tree. */
        void placed();

        /** This node has left the tree. */
        void left();

        /** An internal error has ended the session; {@link #over} follows. */
        void failed(String cause);

        /** Nothing of the session runs any more. */
        void over();
    }

    private final String name;
    private final GroupHost host;
    private final ControlChannel control;
    private final GroupEvents events;
    private final Owner owner;
    private final GroupLoop<F> loop;
    private final BuilderCore builder;
    private final ReplaceableActorRef<TreeBuilder.Command> treeBuilder;
    private final ReplaceableActorRef<GroupCommand> streaming;
    private final LastPlacement lastPlacement = new LastPlacement();
    private final CompletableFuture<String> endReason = new CompletableFuture<>();
    /** Set once the session has started, or once it is certain that it never will. */
    private final AtomicBoolean startDecided = new AtomicBoolean();

    private volatile List<NodeId> knownMembers = List.of();

    private volatile boolean crashed;
    private volatile boolean hasStarted;

    private volatile boolean left;
    private volatile boolean failed;

    GroupSession(GroupLifecycle.Wiring<F> wiring, GroupHost host, Owner owner) {
        this.name = wiring.name();
        this.host = host;
        this.control = wiring.control();
        this.events = wiring.events();

        this.owner = owner;
        GroupSettings settings = host.settings();
        this.treeBuilder = new ReplaceableActorRef<>("tree builder of group " + name, settings.rebuildBufferMessages());
        this.streaming =
                new ReplaceableActorRef<>("streaming actor of group " + name, settings.rebuildBufferMessages());
        this.loop = new GroupLoop<>(name, host, events, wiring.features(), new LoopListener(), endReason);
        RandomGenerator random = new SplittableRandom(host.self().digest() * 31L + name.hashCode() + 1);
        this.builder = new BuilderCore(
                settings.builder().protocol(), settings.builder().create(host.member(), random));
    }

    /** Claims the right to call {@link #start}; false if the session ended before it could start. Call once. */
    boolean tryClaimStart() {
        return !crashed && startDecided.compareAndSet(false, true);
    }

    /** Starts looking for a position in the tree. */
    void start() {
        hasStarted = true;
        control.open(host.self(), new ControlInbox());
        NodeActors actors = host.actors();
        ActorRef<TreeBuilder.Command> treeActor = actors.spawn(
                TreeBuilder.create(new TreeBuilder.Wiring(
                        host.self(), builder, control, new TreeBuilderListener(), host.nanoClock())),
                "tree." + name);
        streaming.deliverTo(actors.spawn(
                StreamingActor.create(loop, treeActor),
                "streaming." + name,
                LoopDispatcher.of(actors.system(), loop.loop()).selector()));
        treeBuilder.deliverTo(treeActor);
    }

    private final class LoopListener implements GroupLoop.Listener {
        @Override
        public void mail(NodeId to, TreeMessage message) {
            control.send(new TreeMail(host.self(), to, message));
        }

        @Override
        public void enqueue(Runnable command) {
            streaming.tell(new GroupCommand.Run(command));
        }

        @Override
        public void tellBuilder(Input input) {
            if (input instanceof Input.ContactsChanged contacts) {
                control.contactsChanged(contacts.oldestFirst());
            }
            treeBuilder.tell(new TreeBuilder.FromHost(input));
        }

        @Override
        public void changed(TreeEvent event) {
            if (crashed || left || failed) {
                return;
            }

            control.treeChanged(event);
            EventConverter.of(event, Instant.now()).ifPresent(published -> {
                lastPlacement.onEvent(published);
                events.publish(published);
            });
            boolean hasPosition = event instanceof TreeEvent.ParentChanged
                    || (event instanceof TreeEvent.RootChanged root
                            && root.root().equals(host.self()));
            if (hasPosition) {
                owner.placed();
            } else if (event instanceof TreeEvent.Left) {
                left = true;
                owner.left();
            }
        }

        /**
         * Stops the actors before {@link #over}, which can wait for a slow disk, so that other members soon stop
         * counting this incarnation.
         */
        @Override
        public void failed(String cause) {
            failed = true;
            startDecided.set(true);
            stopActors();
            control.treeChanged(new TreeEvent.Left());
            owner.failed(cause);
        }

        @Override
        public void over() {
            if (!failed) {
                stopActors();
            }
            signalEnded();
            owner.over();
        }

        private void stopActors() {
            streaming.tell(new GroupCommand.Stop());
            treeBuilder.tell(new TreeBuilder.Stop());
        }
    }

    private final class ControlInbox implements ControlChannel.Inbox {
        @Override
        public void listed(List<NodeId> oldestFirst) {
            knownMembers = oldestFirst;
            streaming.tell(new GroupCommand.ContactsChanged(oldestFirst));
        }

        @Override
        public void mail(TreeMail mail) {
            if (mail.message() instanceof AttachMessage) {
                // Bypass the actor, whose mailbox would spread a burst of responses over several turns of the loop.
                loop.runOnLoop(() -> loop.tellCore((core, now) -> core.mailReceived(now, mail.from(), mail.message())));
            } else {
                treeBuilder.tell(mail);
            }
        }

        @Override
        public void introduced(List<NodeId> members) {
            loop.enqueue(() -> loop.tellCore((core, now) -> core.introduced(now, members)));
        }

        @Override
        public void natTested(String publicAddress) {
            loop.enqueue(() -> loop.tellCore((core, now) -> core.natTested(now, publicAddress)));
        }

        @Override
        public void connected(NodeId peer) {
            loop.runOnLoop(() -> loop.tellCore((core, now) -> core.attachment().delayedMailSent(now, peer)));
        }
    }

    /** Called on the tree builder's thread. */
    private final class TreeBuilderListener implements BuilderListener {
        @Override
        public void candidatesChanged(List<Candidate> nearestFirst) {
            streaming.tell(new GroupCommand.CandidatesOffered(nearestFirst));
        }

        @Override
        public void eventOccurred(TreeEvent event) {
            streaming.tell(new GroupCommand.TreeChanged(event));
        }
    }

    /** Whether the session has started and has not failed. */
    boolean isHealthy() {
        return hasStarted && !failed;
    }

    /** Fails the session because of an exception outside its event loop. */
    void fail(RuntimeException cause) {
        loop.runOnLoop(() -> loop.failed(cause));
    }

    public GroupContext context() {
        return loop;
    }

    /** See {@link dev.banyan.overlay.net.route.PacketSender#send}. Any thread. */
    public void send(Destination to, byte[] payload, boolean bulk) {
        loop.send(to, payload, bulk);
    }

    public F features() {
        return loop.features();
    }

    /** The message streams on the session's tree links. */
    public LiveStreams streams() {
        return loop.live();
    }

    /** Accepts or refuses a link that a peer has dialled for this group. */
    public void offered(OfferedLink offered) {
        loop.offered(offered);
    }

    /** Stops without notifying any peer, as if the process had crashed. */
    void cut() {
        crashed = true;
        treeBuilder.close();
        streaming.close();
        loop.runOnLoop(loop::crash);
    }

    /** Leaves the group; {@link Owner#over} follows. If {@code nodeStops}, partial copies stay on disk. */
    void leave(boolean nodeStops) {
        if (startDecided.compareAndSet(false, true)) {
            loop.runOnLoop(() -> loop.treeChanged(new TreeEvent.Left()));
        } else {
            streaming.tell(new GroupCommand.Leave(nodeStops));
        }
    }

    /** Completes {@link GroupContext#ended}, on which the features fail their pending requests. */
    void signalEnded() {
        endReason.complete(failed ? GroupContext.INTERRUPTED : GroupContext.LEFT + "; join it again");
    }

    private <T> CompletableFuture<T> query(Function<GroupCore, T> query) {
        return loop.<T>ask(answer -> answer.complete(query.apply(loop.core())))
                .orTimeout(NodeActors.ASK_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** See {@link dev.banyan.overlay.Group#tree}. */
    public CompletionStage<TreeSnapshot> tree() {
        return query(core -> TreeView.of(core.attachment()))
                .thenApply(view -> TreeSnapshots.of(name, host.self(), view));
    }

    /** See {@link GroupCore#unreachablePeers}. */
    public CompletionStage<List<NodeId>> unreachablePeers() {
        return query(core -> core.unreachablePeers(host.nanoClock().getAsLong()));
    }

    /** The reason for this node's current position in the tree. */
    public LastPlacement lastPlacement() {
        return lastPlacement;
    }

    /** The members according to the membership service, including this node. */
    public List<NodeId> knownMembers() {
        return knownMembers.isEmpty() ? List.of(host.self()) : knownMembers;
    }
}
