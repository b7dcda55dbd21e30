package dev.banyan.overlay.member;

import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.FetchedContent;
import dev.banyan.overlay.GatheredAnswers;
import dev.banyan.overlay.Group;
import dev.banyan.overlay.MemberInfo;
import dev.banyan.overlay.OverlayEvent;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.Questions;
import dev.banyan.overlay.ReceivedFile;
import dev.banyan.overlay.ReleaseVersion;
import dev.banyan.overlay.RoundTrip;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.SlowReceiver;
import dev.banyan.overlay.StateTable;
import dev.banyan.overlay.Topic;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.TopicStats;
import dev.banyan.overlay.Transfer;
import dev.banyan.overlay.TransferStatus;
import dev.banyan.overlay.TransferTracer;
import dev.banyan.overlay.TreeSnapshot;
import dev.banyan.overlay.TreeSurvey;
import dev.banyan.overlay.bulk.coordinator.TransferCoordinator;
import dev.banyan.overlay.bulk.transfer.TransferId;
import dev.banyan.overlay.group.Callbacks;
import dev.banyan.overlay.group.GroupCommand;
import dev.banyan.overlay.group.GroupHost;
import dev.banyan.overlay.group.GroupLoop;
import dev.banyan.overlay.group.GroupSession;
import dev.banyan.overlay.group.GroupSettings;
import dev.banyan.overlay.group.RejoinBackoff;
import dev.banyan.overlay.group.SessionSource;
import dev.banyan.overlay.link.OfferedLink;
import dev.banyan.overlay.live.IncomingStreams;
import dev.banyan.overlay.live.LiveStreams;
import dev.banyan.overlay.live.OutgoingStream;
import dev.banyan.overlay.live.PublisherListener;
import dev.banyan.overlay.live.SubscriberListener;
import dev.banyan.overlay.live.core.LiveUse;
import dev.banyan.overlay.live.core.SlowPolicy;
import dev.banyan.overlay.live.core.StartAt;
import dev.banyan.overlay.live.core.TopicUse;
import dev.banyan.overlay.membership.ControlChannel;
import dev.banyan.overlay.membership.ControlSystem;
import dev.banyan.overlay.recipients.Recipients;
import dev.banyan.overlay.release.AttributeCheck;
import dev.banyan.overlay.release.Releases;
import dev.banyan.overlay.state.QuestionDesk;
import dev.banyan.overlay.state.Tables;
import dev.banyan.overlay.state.core.StateMessage;
import dev.banyan.overlay.state.core.Value;
import dev.banyan.overlay.topic.Topics;
import dev.banyan.overlay.transfers.OutcomeCounter;
import dev.banyan.overlay.transfers.OutgoingTransfer;
import dev.banyan.overlay.transfers.RecipientStatus;
import dev.banyan.overlay.transfers.TransferActivity;
import dev.banyan.overlay.transfers.TransferRegistry;
import dev.banyan.tree.protocol.NodeId;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's membership in one group: what the application holds. When a fault of this program ends the group at this node, the node joins
 * it again as another {@link GroupSession}; whatever the application begins is for the present one.
 */
public final class GroupMember implements Group {
    private static final Logger LOG = LoggerFactory.getLogger(GroupMember.class);

    /** A life that has lasted so long works. By then its neighbours have told it of all files that are still on offer. */
    private static final Duration WORKS_AFTER = Duration.ofMinutes(1);

    private final String name;
    private final SessionSource lives;
    private final ControlChannel control;
    private final TransferRegistry view;
    private final Topics topics;
    private final Tables tables;
    private final QuestionDesk questions;
    private final MemberLabels labels;
    private final GroupAddressees addressees;
    private final Releases releases;
    private final RoundTrips roundTrips;
    private final CompletableFuture<Group> placed = new CompletableFuture<>();
    private final CompletionStage<Group> joined = Callbacks.handOver(placed);
    private final CompletableFuture<Done> ended = new CompletableFuture<>();
    private final CompletionStage<Done> stopped = Callbacks.handOver(ended);

    // Changed under the lock of this object, under which neither the view nor the node is called: both have locks.
    private final RejoinBackoff rebuildWait = new RejoinBackoff();
    private Optional<Path> receiveDirectory = Optional.empty();
    private long upLimitBitsPerSecond;
    /** Lives of which something runs still. */
    private int lifeCount;
    /** The application leaves the group, or the node stops. */
    private boolean leaving;

    /** What was counted of topics in former lives. */
    private volatile Optional<TopicStats> formerTopics = Optional.empty();

    private volatile GroupSession life;
    private volatile boolean left;
    private volatile boolean leftByApplication;

    private GroupMember(
            String name, GroupHost host, SessionSource lives, ControlChannel control, ControlSystem system) {
        this.name = name;
        this.lives = lives;
        this.control = control;
        GroupSettings settings = host.settings();
        this.view = new TransferRegistry(host.self().name(), name, settings, host.nanoClock());
        this.tables = new Tables(
                name, settings.state().valueBytesMax(), (table, value) -> Callbacks.handOver(loop().put(table, value)));
        this.questions = new QuestionDesk(settings.state().valueBytesMax(), new Asked());
        this.releases = new Releases(questions, settings.state().valueBytesMax(), () -> life, this::resolve);
        this.life = new GroupSession(name, host, control, view, tables, questions, releases, system, new FromLife());
        this.lifeCount = 1;
        this.labels = new MemberLabels(tables);
        labels.write(settings.labels());
        this.addressees = new GroupAddressees(host.self().name(), labels, this::memberNames);
        this.roundTrips = new RoundTrips(questions, this::loop);
        this.topics = new Topics(name, new PresentStreams(), settings.topic(), host.nanoClock(), addressees);
        ended.thenRun(() -> placed.completeExceptionally(
                new OverlayException("this node has left group " + name + " before it had a place in it")));
    }

    /**
     * Joins: from here on the node looks for its place in the group's tree.
     *
     * @param host for the first life in the group
     * @param lives for those after a fault
     */
    public static GroupMember join(
            String name, GroupHost host, SessionSource lives, ControlChannel control, ControlSystem system) {
        GroupMember member = new GroupMember(name, host, lives, control, system);
        if (member.life.mayTakePart()) {
            member.life.takePart(system);
        }
        return member;
    }

    /** What this member says of itself from now on, in place of the labels of its settings. */
    public void relabel(SortedMap<String, String> changed) {
        labels.write(changed);
    }

    /** The live members whose labels this node has received. */
    public Set<String> membersWithKnownLabels() {
        return labels.known().keySet();
    }

    /** Resolves names, labels and a selector; see {@link Recipients#resolve}. */
    public List<String> resolve(List<String> receivers) {
        return addressees.named(receivers);
    }

    private List<String> memberNames() {
        return life.known().stream().map(NodeId::name).sorted().toList();
    }

    // ---- after a fault

    /** How the present life goes, or a former one that has not given everything back; on an event loop. */
    private final class FromLife implements GroupSession.Owner {
        @Override
        public void placed() {
            placed.complete(GroupMember.this);
        }

        @Override
        public void left() {
            left = true;
        }

        @Override
        public void failed(String cause) {
            topics.stats().thenAccept(last -> formerTopics = Optional.of(withFormerTopics(last)));
            comeBack(cause);
            // Last, since it calls listeners, which may be at fault.
            view.interrupted(GroupLoop.INTERRUPTED);
        }

        private void comeBack(String cause) {
            Duration wait;
            synchronized (GroupMember.this) {
                if (leaving) {
                    return;
                }
                wait = rebuildWait.next();
            }
            lives.later(Duration.ZERO, system -> rebuild(system, cause, wait));
        }

        @Override
        public void over() {
            boolean last;
            synchronized (GroupMember.this) {
                lifeCount--;
                last = leaving && lifeCount == 0;
            }
            if (last) {
                abandon();
            }
        }
    }

    /** The next life is there at once, for what the application begins meanwhile; it takes part after the wait. */
    private void rebuild(ControlSystem system, String cause, Duration wait) {
        Optional<GroupSession> next;
        try {
            next = nextLife(system);
        } catch (RuntimeException e) {
            LOG.error("this node cannot join group {} again yet; it tries again in {} ms", name, wait.toMillis(), e);
            Duration after;
            synchronized (this) {
                after = rebuildWait.next();
            }
            lives.later(wait, present -> rebuild(present, cause, after));
            return;
        }
        next.ifPresent(made -> lives.later(wait, present -> takePart(made, present, cause)));
    }

    /** Empty if the group was left meanwhile. */
    private Optional<GroupSession> nextLife(ControlSystem system) {
        GroupHost host = lives.next();
        synchronized (this) {
            if (leaving) {
                return Optional.empty();
            }
            GroupSession next =
                    new GroupSession(name, host, control, view, tables, questions, releases, system, new FromLife());
            receiveDirectory.ifPresent(next.loop().transfers()::receiveInto);
            next.tell(upLimit(upLimitBitsPerSecond));
            lifeCount++;
            life = next;
            tables.begunAnew();
            return Optional.of(next);
        }
    }

    private void takePart(GroupSession next, ControlSystem system, String cause) {
        if (!next.mayTakePart()) {
            return;
        }
        LOG.warn("group {} is built anew at this node, which joins it again: {}", name, cause);
        try {
            view.happened(new OverlayEvent.GroupRebuilt(Instant.now(), cause));
            next.takePart(system);
        } catch (RuntimeException e) {
            next.loop().later(() -> next.loop().failed(e));
            return;
        }
        lives.later(WORKS_AFTER, present -> works(next));
    }

    private void works(GroupSession since) {
        if (since.works()) {
            synchronized (this) {
                rebuildWait.reset();
            }
            view.interruptionOver();
        }
    }

    /** Hosts the present life. */
    GroupLoop loop() {
        return life.loop();
    }

    /** The topics of the application outlive a life: what is begun in one goes to the present life. */
    private final class PresentStreams implements LiveStreams {
        @Override
        public OutgoingStream publish(String topic, PublisherListener listener) {
            return loop().live().publish(topic, listener);
        }

        @Override
        public IncomingStreams subscribe(String topic, StartAt start, SlowPolicy policy, SubscriberListener listener) {
            return loop().live().subscribe(topic, start, policy, listener);
        }

        @Override
        public CompletionStage<LiveUse> use() {
            return loop().live().use();
        }

        @Override
        public CompletionStage<List<TopicUse>> topics() {
            return loop().live().topics();
        }
    }

    /** Questions go to the present life as well. */
    private final class Asked implements QuestionDesk.Group {
        @Override
        public void ask(StateMessage.Asked question, Collection<String> members) {
            if (left || isStopped()) {
                throw new OverlayException("this node has left group " + name + "; join it again");
            }
            loop().later(() -> loop().tell((core, now) -> core.ask(now, question, members)));
        }

        @Override
        public void answered(long id, Optional<Value> answer) {
            loop().later(() -> loop().tell((core, now) -> core.answered(now, id, answer)));
        }

        @Override
        public void failed(long id, String reason) {
            loop().later(() -> loop().tell((core, now) -> core.answerFailed(now, id, reason)));
        }

        @Override
        public Collection<String> members() {
            return memberNames();
        }

        @Override
        public List<String> named(List<String> namesAndLabels) {
            return addressees.named(namesAndLabels);
        }

        @Override
        public Executor callbacks() {
            return Callbacks.POOL;
        }
    }

    // ---- what the node asks

    /**
     * Takes the group out of its ActorSystem, which is about to end. The group goes on; what others have to say to it waits until
     * {@link #resume}.
     *
     * @return completes when no actor of the group works any more
     */
    public CompletionStage<Done> suspend() {
        return life.suspend();
    }

    /** Goes on in another ActorSystem; no actor of the group may run in the old one any more. */
    public void resume(ControlSystem next) {
        life.resume(next);
    }

    /** Calls with each file that arrives complete and verified, unless it was here already, on some thread; must not block. */
    public void onReceived(Consumer<ReceivedFile> listener) {
        view.onReceived(listener);
    }

    /** What the application waits for ends here, if the group has not ended it. */
    public void abandon() {
        left = true;
        life.abandon();
        ended.complete(Done.getInstance());
        tables.close();
        view.close();
    }

    /** Calls with each event, on some thread; must not block. */
    public void onEvent(Consumer<OverlayEvent> listener) {
        view.onEvent(listener);
    }

    /** Calls with each transfer once it is known how it ended at this node, on some thread; must not block. */
    public void onTransferEnd(Consumer<TransferStatus> listener) {
        view.onTransferEnd(listener);
    }

    /** How a transfer stands at this node; empty if it is not among {@link #transfers}. */
    public Optional<TransferStatus> transfer(TransferId id) {
        return view.transfer(id);
    }

    /** How far each receiver of a transfer is, by name; none if another node sends it, as only that one knows. */
    public List<RecipientStatus> receivers(TransferId id) {
        return view.receivers(id);
    }

    /** How often transfers ended in each way, since this node joined the group. */
    public OutcomeCounter.Counts transferEnds() {
        return view.transferEnds();
    }

    /** Traces what begins from now on. */
    public void traceBy(TransferTracer tracer) {
        view.traces().by(tracer);
    }

    /** Whether transfers advance at this node. */
    public TransferActivity.Figures transferPace() {
        return view.transferPace();
    }

    /** Where this node keeps received files now; empty if nowhere. */
    public Optional<Path> receiveDirectory() {
        return loop().transfers().receiveDirectory();
    }

    /** Something happened to the node as a whole: a line of this group's journal as well. */
    public void happened(OverlayEvent event) {
        view.happened(event);
    }

    /** Whether this node has left the group's tree, and does not come back by itself. */
    public boolean isLeft() {
        return left;
    }

    /** Whether the application has left the group, or is about to. */
    public boolean isLeftByApplication() {
        return leftByApplication;
    }

    /** Completes when this node has left the group and nothing of it runs here any more. */
    public CompletionStage<Done> stopped() {
        return stopped;
    }

    /** Whether {@link #stopped} has completed or is about to. */
    public boolean isStopped() {
        return ended.isDone();
    }

    /** Completes when this node has its place in the tree. */
    public CompletionStage<Group> joined() {
        return joined;
    }

    /** A peer has dialled a link for this group. */
    public void offered(OfferedLink offered) {
        life.offered(offered);
    }

    /** Falls silent at once, as a process that dies does. */
    public void cut() {
        control.cut();
        synchronized (this) {
            leaving = true;
            life.cut();
        }
        view.close();
    }

    /** What the node may send of all files together is bounded from now on; 0 for no limit. Any thread. */
    public synchronized void upLimited(long bitsPerSecond) {
        upLimitBitsPerSecond = bitsPerSecond;
        life.tell(upLimit(bitsPerSecond));
    }

    private static GroupCommand upLimit(long bitsPerSecond) {
        TransferCoordinator.Call limited = (directory, now) -> directory.upLimited(now, bitsPerSecond);
        return new GroupCommand.ChangeTransfers(limited);
    }

    /**
     * Leaves because the node stops, and completes when nothing of this group runs here any more: transfers are ended, files
     * closed. Unfinished ones stay for the next start, unless the application has left the group before.
     */
    public CompletionStage<Done> stop() {
        depart(!leftByApplication);
        return ended;
    }

    private void depart(boolean nodeStops) {
        boolean over;
        synchronized (this) {
            leaving = true;
            life.leave(nodeStops);
            over = lifeCount == 0;
        }
        if (over) {
            abandon();
        }
    }

    // ---- what the application asks

    @Override
    public String name() {
        return name;
    }

    @Override
    public Transfer send(Path file, SendOptions options) {
        return life.send(file, options);
    }

    @Override
    public Transfer send(Path file, String fileName, SendOptions options) {
        return life.send(file, fileName, options);
    }

    /**
     * Sends for an operator, who is also warned about the attributes of a single file. That check starts a process, which applications that send
     * many small files should not pay for.
     *
     * @param fileName empty for the file's own name
     */
    public Transfer sendWithWarnings(Path file, Optional<String> fileName, SendOptions options) {
        Transfer transfer = fileName.map(other -> send(file, other, options)).orElseGet(() -> send(file, options));
        if (transfer instanceof OutgoingTransfer outgoing && Files.isRegularFile(file)) {
            outgoing.note(AttributeCheck.ofFile(file));
        }
        return transfer;
    }

    @Override
    public CompletionStage<Transfer> send(String fileName, Source<ByteString, ?> content, SendOptions options) {
        return send(fileName, content, options, begun -> {});
    }

    /** @param begun told when the transfer has begun, though the rest still comes; on the thread of the stream */
    public CompletionStage<Transfer> send(
            String fileName, Source<ByteString, ?> content, SendOptions options, Consumer<Transfer> begun) {
        return Callbacks.handOver(life.send(fileName, content, options, begun));
    }

    /** Ends a transfer by which this node fetches something; others are left alone. */
    public void cancelFetch(TransferId id, String reason) {
        life.cancelFetch(id, reason);
    }

    @Override
    public CompletionStage<FetchedContent> fetch(URI uri, FetchOptions options) {
        return Callbacks.handOver(life.fetch(uri, options));
    }

    /**
     * Content that some member keeps under that key, whatever its server says now.
     *
     * @return fails with an {@link dev.banyan.overlay.OverlayException} if no member has it
     */
    public CompletionStage<FetchedContent> kept(String key) {
        return Callbacks.handOver(life.kept(key));
    }

    @Override
    public CompletionStage<Transfer> preload(URI uri, FetchOptions options, SendOptions to) {
        return Callbacks.handOver(life.preload(uri, options, to));
    }

    @Override
    public CompletionStage<GatheredAnswers<List<ReleaseVersion>>> releases(Optional<String> directory) {
        return Callbacks.handOver(releases.ask(directory));
    }

    @Override
    public CompletionStage<Transfer> rollback(String directory, Optional<String> version, SendOptions options) {
        return Callbacks.handOver(releases.rollback(directory, version, options));
    }

    @Override
    public synchronized void receiveInto(Path directory) {
        receiveDirectory = Optional.of(directory);
        life.loop().transfers().receiveInto(directory);
    }

    @Override
    public Source<ReceivedFile, NotUsed> received() {
        return view.received().source();
    }

    @Override
    public List<TransferStatus> transfers() {
        return view.transfers();
    }

    @Override
    public List<SlowReceiver> slowReceivers() {
        return view.slowReceivers();
    }

    @Override
    public Source<OverlayEvent, NotUsed> events() {
        return view.events().source();
    }

    @Override
    public List<OverlayEvent> journal() {
        return view.journal();
    }

    @Override
    public CompletionStage<TopicStats> topicStats() {
        return Callbacks.handOver(topics.stats().thenApply(this::withFormerTopics));
    }

    /** The topics that this node knows, by name. */
    public CompletionStage<List<TopicUse>> topics() {
        return Callbacks.handOver(topics.known());
    }

    private TopicStats withFormerTopics(TopicStats now) {
        return formerTopics.map(former -> TopicTotals.sum(former, now)).orElse(now);
    }

    @Override
    public <T> Topic<T> topic(String topic, TopicCodec<T> codec) {
        return topics.topic(topic, codec);
    }

    @Override
    public <T> StateTable<T> state(String table, TopicCodec<T> codec) {
        return tables.table(table, codec);
    }

    @Override
    public List<MemberInfo> members() {
        return life.known().stream()
                .sorted()
                .map(member -> new MemberInfo(
                        member.name(),
                        member.address(),
                        Instant.ofEpochMilli(member.incarnation()),
                        labels.of(member.name())))
                .toList();
    }

    @Override
    public CompletionStage<SortedMap<String, RoundTrip>> roundTrips() {
        return Callbacks.handOver(roundTrips.to(life.known()));
    }

    @Override
    public <Q, A> Questions<Q, A> questions(String topic, TopicCodec<Q> codec, TopicCodec<A> answers) {
        return questions.questions(topic, codec, answers);
    }

    /** Names of the tables in which some member has a value. */
    public List<String> tables() {
        return tables.names();
    }

    @Override
    public CompletionStage<TreeSnapshot> tree() {
        return Callbacks.handOver(life.tree());
    }

    @Override
    public CompletionStage<TreeSurvey> survey() {
        return Callbacks.handOver(life.survey());
    }

    /**
     * Why a member has its place in the tree: the last change of it, with the reason that it had. Empty if nobody of that name is known; the
     * answer is empty if the member never had a place. Fails with an {@link OverlayException} if it does not answer.
     */
    public Optional<CompletionStage<Optional<OverlayEvent>>> why(String member) {
        return life.why(member).map(Callbacks::handOver);
    }

    @Override
    public CompletionStage<Done> awaitMembers(int count, Duration atMost) {
        MemberCountWait attendance = new MemberCountWait(name, count, () -> life.members(), () -> left);
        return Callbacks.handOver(attendance.await(atMost));
    }

    @Override
    public CompletionStage<Done> leave() {
        leftByApplication = true;
        depart(false);
        return stopped;
    }
}
