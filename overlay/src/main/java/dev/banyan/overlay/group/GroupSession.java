package dev.banyan.overlay.group;

import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.FetchedContent;
import dev.banyan.overlay.OverlayEvent;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.Transfer;
import dev.banyan.overlay.TreeSnapshot;
import dev.banyan.overlay.TreeSurvey;
import dev.banyan.overlay.bulk.transfer.RecipientSet;
import dev.banyan.overlay.bulk.transfer.TransferId;
import dev.banyan.overlay.group.events.Events;
import dev.banyan.overlay.group.survey.LastPlacement;
import dev.banyan.overlay.group.survey.Survey;
import dev.banyan.overlay.group.survey.SurveyResponder;
import dev.banyan.overlay.group.survey.TreeSnapshots;
import dev.banyan.overlay.link.LinkKind;
import dev.banyan.overlay.link.LinkReason;
import dev.banyan.overlay.link.OfferedLink;
import dev.banyan.overlay.member.MemberLabels;
import dev.banyan.overlay.membership.ControlChannel;
import dev.banyan.overlay.membership.ControlSystem;
import dev.banyan.overlay.membership.GroupAddress;
import dev.banyan.overlay.membership.GroupContacts;
import dev.banyan.overlay.membership.LastingRef;
import dev.banyan.overlay.release.Releases;
import dev.banyan.overlay.state.QuestionDesk;
import dev.banyan.overlay.state.Tables;
import dev.banyan.overlay.transfers.FileSender;
import dev.banyan.overlay.transfers.TransferRegistry;
import dev.banyan.tree.actor.BuilderListener;
import dev.banyan.tree.actor.TreeBuilder;
import dev.banyan.tree.actor.TreeMail;
import dev.banyan.tree.actor.TreeView;
import dev.banyan.tree.member.BuilderCore;
import dev.banyan.tree.protocol.Candidate;
import dev.banyan.tree.protocol.Input;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeEvent;
import dev.banyan.tree.protocol.TreeMessage;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Scheduler;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * This node in one group, from joining it until it leaves or a fault of this program ends it: the group's loop and its actors. Until
 * {@link #takePart} what the application begins waits here. Any thread.
 */
public final class GroupSession {
    /** Hears how this life goes; on the group's event loop, must not block. */
    public interface Owner {
        /** This node has a place in the tree. */
        void placed();

        /** This node has left the tree. */
        void left();

        /** A fault has ended this life; {@link #over} follows. */
        void failed(String cause);

        /** Nothing of this life runs any more. */
        void over();
    }

    private final String name;
    private final GroupHost host;
    private final ControlChannel control;
    private final TransferRegistry view;
    private final Owner owner;
    private final GroupLoop loop;
    private final BuilderCore builder;
    private final FileSender sender;
    private final LastingRef<TreeBuilder.Command> tree;
    private final LastingRef<GroupCommand> streaming;
    private final LastPlacement lastPlace = new LastPlacement();
    private final CompletableFuture<String> ended = new CompletableFuture<>();
    /** Whether this life has taken part, or never will. */
    private final AtomicBoolean decided = new AtomicBoolean();

    private volatile List<NodeId> known = List.of();
    private volatile ControlSystem system;
    private volatile boolean cut;
    private volatile boolean hasActors;
    /** The node's ActorSystem is being replaced. */
    private volatile boolean held;

    private volatile boolean left;
    private volatile boolean failed;

    /**
     * A life that takes no part yet.
     *
     * @param system carries the node now
     */
    public GroupSession(
            String name,
            GroupHost host,
            ControlChannel control,
            TransferRegistry view,
            Tables tables,
            QuestionDesk questions,
            Releases releases,
            ControlSystem system,
            Owner owner) {
        this.name = name;
        this.host = host;
        this.control = control;
        this.view = view;
        this.system = system;
        this.owner = owner;
        GroupSettings settings = host.settings();
        this.loop = new GroupLoop(name, host, view, tables, questions, releases, new FromLoop());
        this.tree = new LastingRef<>("tree builder of group " + name, settings.rebuildMail());
        this.streaming = new LastingRef<>("streaming actor of group " + name, settings.rebuildMail());
        RandomGenerator random = new SplittableRandom(host.self().digest() * 31L + name.hashCode() + 1);
        this.builder = new BuilderCore(
                settings.builder().protocol(), settings.builder().create(host.member(), random));
        this.sender = new FileSender(
                name,
                host,
                streaming::tell,
                () -> known.size() - 1,
                new MemberLabels(tables),
                view.traces(),
                releases.stamps(),
                ended);
    }

    /** Whether it is to {@link #takePart} now; false if it has ended before its turn. Call once. */
    public boolean mayTakePart() {
        return !cut && decided.compareAndSet(false, true);
    }

    /** From here on the node looks for its place in the group's tree. */
    public void takePart(ControlSystem in) {
        run(in, Optional.of(host.founder() ? Duration.ZERO : host.settings().settle()));
    }

    /** Starts the actors of this group in an ActorSystem, the first one of this life or one that replaces another. */
    private void run(ControlSystem in, Optional<Duration> settle) {
        system = in;
        held = false;
        hasActors = true;
        control.sendBy(in);
        ActorRef<TreeBuilder.Command> treeActor = in.spawn(
                TreeBuilder.create(
                        new TreeBuilder.Wiring(host.self(), builder, control, new FromBuilder(), host.nanoClock())),
                GroupAddress.actorName(name, host.self()));
        streaming.deliverTo(in.spawn(
                StreamingActor.create(loop, treeActor, () -> held),
                "streaming." + name,
                LoopDispatcher.of(in.system(), loop.loop())));
        tree.deliverTo(treeActor);
        in.spawn(
                GroupContacts.create(new GroupContacts.Wiring(name, host.self(), treeActor, settle, this::knows)),
                GroupAddress.contactsName(name));
        in.spawn(
                SurveyResponder.create(
                        host.self(),
                        treeActor,
                        this::look,
                        lastPlace,
                        host.links().counters()),
                GroupAddress.describerName(name, host.self()));
    }

    private void knows(List<NodeId> contacts) {
        known = contacts;
        streaming.tell(new GroupCommand.ContactsChanged(contacts));
    }

    /** See {@link dev.banyan.overlay.member.GroupMember#suspend}. */
    public CompletionStage<Done> suspend() {
        if (!hasActors || failed) {
            return CompletableFuture.completedStage(Done.getInstance());
        }
        Duration atMost = ControlSystem.ASK_TIMEOUT;
        Scheduler scheduler = system.scheduler();
        // Before the actors are asked: whatever happens to them from now on, the group goes on.
        held = true;
        ActorRef<GroupCommand> streamingActor = streaming.hold();
        ActorRef<TreeBuilder.Command> treeActor = tree.hold();
        return AskPattern.<GroupCommand, Done>ask(streamingActor, GroupCommand.HandOver::new, atMost, scheduler)
                .thenCompose(done -> AskPattern.ask(treeActor, TreeBuilder.HandOver::new, atMost, scheduler));
    }

    /** See {@link dev.banyan.overlay.member.GroupMember#resume}. */
    public void resume(ControlSystem next) {
        system = next;
        if (cut || failed || !held || ended.isDone()) {
            return;
        }
        boolean knewOthers = known.stream().anyMatch(node -> !node.equals(host.self()));
        run(next, knewOthers ? Optional.empty() : Optional.of(host.settings().settle()));
        tree.tell(new TreeBuilder.FromHost(new Input.Tick()));
    }

    /** What the group's loop tells; on the loop. */
    private final class FromLoop implements GroupLoop.Listener {
        @Override
        public void mail(NodeId to, TreeMessage message) {
            control.send(new TreeMail(host.self(), to, message));
        }

        @Override
        public void order(GroupCommand command) {
            streaming.tell(command);
        }

        @Override
        public void tellBuilder(Input input) {
            tree.tell(new TreeBuilder.FromHost(input));
        }

        @Override
        public void changed(TreeEvent event) {
            if (cut || left || failed) {
                return;
            }
            host.treeListener().accept(name, event);
            Events.of(event, Instant.now()).ifPresent(told -> {
                lastPlace.happened(told);
                view.happened(told);
            });
            boolean hasPlace = event instanceof TreeEvent.ParentChanged
                    || (event instanceof TreeEvent.RootChanged root
                            && root.root().equals(host.self()));
            if (hasPlace) {
                owner.placed();
            } else if (event instanceof TreeEvent.Left) {
                left = true;
                owner.left();
            }
        }

        /** The actors stop at once: whatever a slow disk still has to do, the others must not take this life for a member. */
        @Override
        public void failed(String cause) {
            failed = true;
            decided.set(true);
            stopActors();
            owner.failed(cause);
        }

        @Override
        public void over() {
            if (!failed) {
                stopActors();
            }
            abandon();
            owner.over();
        }

        private void stopActors() {
            streaming.tell(new GroupCommand.Stop());
            tree.tell(new TreeBuilder.Stop());
        }
    }

    /** What the tree builder finds out; on its thread. */
    private final class FromBuilder implements BuilderListener {
        @Override
        public void candidates(List<Candidate> nearestFirst) {
            streaming.tell(new GroupCommand.CandidatesOffered(nearestFirst));
        }

        @Override
        public void mail(NodeId from, TreeMessage message) {
            streaming.tell(new GroupCommand.MailReceived(from, message));
        }

        @Override
        public void happened(TreeEvent event) {
            streaming.tell(new GroupCommand.Happened(event));
        }
    }

    /** Whether it takes part, and no fault has ended it. */
    public boolean works() {
        return hasActors && !failed;
    }

    public GroupLoop loop() {
        return loop;
    }

    public void tell(GroupCommand command) {
        streaming.tell(command);
    }

    /** A peer has dialled a link for this group. */
    public void offered(OfferedLink offered) {
        offered.hello().kind().accept(new LinkKind.Visitor<Boolean>() {
            @Override
            public Boolean tree(LinkKind.Tree kind) {
                loop.later(() -> loop.ports().offered(offered, kind));
                return true;
            }

            @Override
            public Boolean bulk(LinkKind.Bulk kind) {
                loop.later(() -> loop.transfers().offered(offered, kind.transferId()));
                return true;
            }

            @Override
            public Boolean repair(LinkKind.Repair kind) {
                offered.refuse(LinkReason.OTHER, "repair links are not served by this version", List.of());
                return true;
            }
        });
    }

    /** Falls silent at once, as a process that dies does. */
    public void cut() {
        cut = true;
        tree.close();
        streaming.close();
        loop.later(loop::cut);
    }

    /** Leaves; {@link Owner#over} follows. */
    public void leave(boolean nodeStops) {
        if (decided.compareAndSet(false, true)) {
            loop.later(() -> loop.changed(new TreeEvent.Left()));
        } else {
            streaming.tell(new GroupCommand.Leave(nodeStops));
        }
    }

    /** What the application waits for ends here, if the group has not ended it. */
    public void abandon() {
        ended.complete(failed ? GroupLoop.INTERRUPTED : GroupLoop.LEFT + "; join it again");
    }

    public Transfer send(Path file, SendOptions options) {
        return sender.send(file, options);
    }

    public Transfer send(Path file, String name, SendOptions options) {
        return sender.send(file, name, options);
    }

    public FileSender sender() {
        return sender;
    }

    public GroupHost host() {
        return host;
    }

    /** @param begun told when the transfer of the stream has begun */
    public CompletionStage<Transfer> send(
            String fileName, Source<ByteString, ?> content, SendOptions options, Consumer<Transfer> begun) {
        return sender.send(fileName, content, options, system, begun);
    }

    public void cancelFetch(TransferId id, String reason) {
        loop.transfers().fetches().cancel(id, reason);
    }

    public CompletionStage<FetchedContent> fetch(URI uri, FetchOptions options) {
        return loop.transfers().fetches().fetch(uri, options);
    }

    public CompletionStage<FetchedContent> kept(String key) {
        return loop.transfers().fetches().kept(key).thenApply(content -> content);
    }

    public CompletionStage<Transfer> preload(URI uri, FetchOptions options, SendOptions to) {
        RecipientSet takers = sender.takers(uri.getPath(), to);
        return loop.transfers().fetches().preloads().preload(uri, options, takers, to.limitBitsPerSecond());
    }

    /** This node's place in the tree, as the group sees it. */
    CompletableFuture<TreeView> look() {
        return loop.<TreeView>ask(answer -> answer.complete(loop.look()))
                .orTimeout(ControlSystem.ASK_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    public CompletionStage<TreeSnapshot> tree() {
        return look().thenApply(place -> TreeSnapshots.of(name, host.self(), place));
    }

    public CompletionStage<TreeSurvey> survey() {
        return look().thenCompose(place -> Survey.start(system, name, place.root(), known(), host.settings()));
    }

    /** As {@link dev.banyan.overlay.member.GroupMember#why}. */
    public Optional<CompletionStage<Optional<OverlayEvent>>> why(String member) {
        return known().stream()
                .filter(node -> node.name().equals(member))
                .max(Comparator.comparingLong(NodeId::incarnation))
                .map(node -> Survey.explain(system, name, node, host.settings()));
    }

    /** All that are known, this node included. */
    public List<NodeId> known() {
        return known.isEmpty() ? List.of(host.self()) : known;
    }

    /** How many members the root counts, which alone knows all: those that get what is sent now. */
    public CompletionStage<Integer> members() {
        return look().thenCompose(place -> place.root()
                .map(root -> Survey.membersBelow(system, name, root))
                .orElse(CompletableFuture.completedStage(0)));
    }
}
