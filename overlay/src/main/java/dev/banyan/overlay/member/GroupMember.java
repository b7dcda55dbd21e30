package dev.banyan.overlay.member;

import dev.banyan.overlay.Deployments;
import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.FetchedContent;
import dev.banyan.overlay.GatheredAnswers;
import dev.banyan.overlay.Group;
import dev.banyan.overlay.MemberInfo;
import dev.banyan.overlay.NodeRole;
import dev.banyan.overlay.OverlayEvent;
import dev.banyan.overlay.Questions;
import dev.banyan.overlay.ReceivedFile;
import dev.banyan.overlay.ReleaseVersion;
import dev.banyan.overlay.RoundTrip;
import dev.banyan.overlay.Savings;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.SlowReceiver;
import dev.banyan.overlay.StateTable;
import dev.banyan.overlay.Subscription;
import dev.banyan.overlay.Topic;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.TopicPattern;
import dev.banyan.overlay.TopicStats;
import dev.banyan.overlay.Transfer;
import dev.banyan.overlay.TransferStatus;
import dev.banyan.overlay.TransferTraffic;
import dev.banyan.overlay.TreeSnapshot;
import dev.banyan.overlay.TreeSurvey;
import dev.banyan.overlay.bulk.transfer.RecipientSet;
import dev.banyan.overlay.deploy.DeploymentService;
import dev.banyan.overlay.fetch.FetchRequests;
import dev.banyan.overlay.fetch.Fetches;
import dev.banyan.overlay.group.Callbacks;
import dev.banyan.overlay.group.GroupContext;
import dev.banyan.overlay.group.GroupFeatures;
import dev.banyan.overlay.group.GroupHost;
import dev.banyan.overlay.group.GroupLifecycle;
import dev.banyan.overlay.group.GroupSession;
import dev.banyan.overlay.group.GroupSettings;
import dev.banyan.overlay.group.SessionSource;
import dev.banyan.overlay.group.core.MemberEntry;
import dev.banyan.overlay.group.events.GroupEvents;
import dev.banyan.overlay.lazy.Lazy;
import dev.banyan.overlay.live.core.TopicUse;
import dev.banyan.overlay.membership.ControlChannel;
import dev.banyan.overlay.membership.ControlSystem;
import dev.banyan.overlay.patch.Patches;
import dev.banyan.overlay.recipients.Recipients;
import dev.banyan.overlay.release.Releases;
import dev.banyan.overlay.release.receive.ReceiveStorage;
import dev.banyan.overlay.state.QueryService;
import dev.banyan.overlay.state.core.StateMessage;
import dev.banyan.overlay.state.core.Value;
import dev.banyan.overlay.status.NodeStatus;
import dev.banyan.overlay.topic.RecipientResolver;
import dev.banyan.overlay.topic.Topics;
import dev.banyan.overlay.topicstore.DurableTopics;
import dev.banyan.overlay.transfers.FileSender;
import dev.banyan.overlay.transfers.TransferHistory;
import dev.banyan.tree.config.NonBlockingThread;
import dev.banyan.tree.protocol.NodeId;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * The implementation of {@link Group}: composes a {@link GroupLifecycle} with the features. Features that are fields here outlive a session; each
 * session has its own {@link SessionFeatures}. Any thread.
 */
public final class GroupMember implements Group {
    private final String name;
    private final NodeServices services;
    private final GroupEvents events;
    private final Lazy<TransferHistory> history;
    private final Lazy<ReceiveStorage> storage;
    private final StateBinding state;
    private final Lazy<Releases> releases;
    private final GroupLifecycle<SessionFeatures> lifecycle;
    private final MemberList members;
    private final UnreachableMembers unreachable;
    private final MemberLabels labels;
    private final GroupAddressees addressees;
    private final RoundTrips roundTrips;
    private final Surveys surveys;
    private final MemberSites sites;
    private final Lazy<TrafficSurvey> traffic;
    private final Topics topics;
    private final InterruptionWatch interruptions;
    private final DurableTopics durableTopics;
    private final Lazy<DeploymentService> deployments;
    private final CompletionStage<Group> joined;

    private volatile Optional<Path> receiveDirectory;
    private volatile long rootSinceNanos;
    private volatile long upLimitBitsPerSecond;
    private volatile long crossSiteLimitBitsPerSecond;
    private volatile boolean awaitsContact;

    /** Joining waits for it, so that the first subscription knows whether its topic is stored. */
    private volatile CompletionStage<Boolean> storesDiscovered = CompletableFuture.completedFuture(false);
    /** The topic counters of earlier sessions. */
    private volatile Optional<TopicStats> earlierTopics = Optional.empty();

    private GroupMember(
            String name,
            GroupHost host,
            NodeServices services,
            SessionSource sessions,
            ControlChannel control,
            ControlSystem system) {
        GroupSettings settings = host.settings();
        String self = host.self().name();
        int valueBytesMax = settings.state().valueBytesMax();
        this.name = name;
        this.services = services;
        this.events = new GroupEvents(self, settings.eventBuffer(), settings.journalSize(), settings.slowNames());
        this.receiveDirectory = settings.receiveDirectory();
        this.rootSinceNanos = host.nanoClock().getAsLong();
        this.history = new Lazy<>(() -> new TransferHistory(self, name, settings, host.nanoClock()));
        this.storage = new Lazy<>(() -> services.transfers().get().storage(this::receiveDirectory));
        this.state = new StateBinding(this, name, valueBytesMax);
        CurrentStreams streams = new CurrentStreams(() -> session().streams());
        // Before the lifecycle, which would have to be stopped if the store cannot be opened.
        this.durableTopics = new DurableTopics(new DurableTopics.Wiring(
                self,
                services.stateDirectory()
                        .map(directory -> directory.resolve("topics").resolve(name)),
                settings.topic().durable(),
                streams,
                state.tables(),
                state.questions(),
                settings.state().messageBytesMax() / 2,
                host.nanoClock(),
                () -> awaitsContact));
        this.releases = new Lazy<>(
                () -> new Releases(self, state.questions(), valueBytesMax, storage.get(), this::sender, this::resolve));
        this.lifecycle = new GroupLifecycle<>(
                new GroupLifecycle.Wiring<>(
                        name, control, sessions, events, this::createFeatures, new LifecycleListener()),
                host,
                system);
        this.members = new MemberList(state.tables(), () -> session().known());
        this.unreachable = new UnreachableMembers(name, members, host.self().isEdge(), services);
        this.labels = new MemberLabels(state.tables());
        labels.write(settings.labels());
        this.awaitsContact = host.seeded();
        this.addressees = new GroupAddressees(self, labels, this::memberNames, this::contact);
        this.roundTrips = new RoundTrips(state.questions(), this::context);
        this.surveys = new Surveys(state.questions(), members, this::session);
        this.sites = new MemberSites(state.tables(), settings.siteLabel());
        this.traffic = new Lazy<>(() -> new TrafficSurvey(
                state.questions(),
                history.get(),
                () -> members.all().size(),
                () -> host.self().incarnation()));
        this.interruptions = new InterruptionWatch(streams);
        this.topics = new Topics(name, streams, settings.topic(), host.nanoClock(), addressees, durableTopics);
        this.deployments = new Lazy<>(this::startDeployments);
        events.onEvent(event -> {
            if (event instanceof OverlayEvent.ParentChanged moved) {
                moved.to().ifPresent(parent -> storesDiscovered = durableTopics.discover(parent));
            }
            if (event instanceof OverlayEvent.ParentChanged changed
                    && changed.to().isEmpty()) {
                rootSinceNanos = host.nanoClock().getAsLong();
            } else if (event instanceof OverlayEvent.ParentChanged || event instanceof OverlayEvent.ChildAttached) {
                awaitsContact = false;
            }
        });
        this.joined = Callbacks.handOver(
                lifecycle.placed().thenCompose(done -> storesDiscovered).thenApply(done -> this));
    }

    /**
     * Joins a group, without waiting for a position in its tree.
     *
     * @param host for the first session
     * @param sessions for the sessions after an internal error
     */
    public static GroupMember join(
            String name,
            GroupHost host,
            NodeServices services,
            SessionSource sessions,
            ControlChannel control,
            ControlSystem system) {
        GroupMember member = new GroupMember(name, host, services, sessions, control, system);
        member.startFeaturesOnDemand();
        member.lifecycle.start(system);
        member.durableTopics.start();
        return member;
    }

    private DeploymentService startDeployments() {
        DeploymentService service = new DeploymentService(new DeploymentService.Wiring(
                new GroupDeployHost(this, labels),
                services.deployments().records(),
                state.questions(),
                storage.get(),
                releases.get().supply(),
                services.stateDirectory()));
        service.start(lifecycle.placed());
        return service;
    }

    /** Lets the records and queries of other members start the features that they concern. */
    private void startFeaturesOnDemand() {
        services.deployments().startOnRecord(deployments);
        QueryService queries = state.questions();
        queries.startOnQuery(QueryService.RESERVED + "deploy-", deployments);
        queries.startOnQuery(StateMessage.Asked.TO_ROOT + "deploy-", deployments);
        queries.startOnQuery(QueryService.RESERVED + "image-", deployments);
        queries.startOnQuery(QueryService.RESERVED + "release", releases);
        queries.startOnQuery(TrafficSurvey.TOPIC, traffic);
        queries.respondTo(Patches.OFFER, query -> session().features().patches().offered(query));
        queries.respondTo(
                Patches.REPEAT, query -> session().features().patches().repeat(query));
    }

    private RecipientResolver.Contact contact() {
        if (!awaitsContact) {
            return RecipientResolver.Contact.ESTABLISHED;
        }
        return lifecycle.isLeft() ? RecipientResolver.Contact.MISSED : RecipientResolver.Contact.AWAITED;
    }

    /** See {@link Topics#finishListeners}. */
    public CompletableFuture<?> finishListeners() {
        return topics.finishListeners();
    }

    private SessionFeatures createFeatures(GroupContext group, GroupFeatures.StateLinks links) {
        Lazy<SessionTransfers> transfers = new Lazy<>(() -> new SessionTransfers(
                group, services, new SessionTransfers.Wiring(this, labels, storage.get(), releases.get())));
        SessionFeatures features = new SessionFeatures(group, transfers, state.actions(links));
        features.applyLimits(() -> upLimitBitsPerSecond, () -> crossSiteLimitBitsPerSecond);
        return features;
    }

    private final class LifecycleListener implements GroupLifecycle.Listener {
        @Override
        public void failing() {
            topics.stats().thenAccept(last -> earlierTopics = Optional.of(withEarlierTopics(last)));
        }

        @Override
        public void failed() {
            history.ifStarted().ifPresent(started -> started.interrupted(GroupContext.INTERRUPTED));
        }

        @Override
        public void replaced() {
            state.tables().begunAnew();
        }

        @Override
        public void stable() {
            history.ifStarted().ifPresent(started -> started.interruptionOver());
        }

        @Override
        public void ended() {
            state.tables().close();
            closeStreams();
        }
    }

    private void closeStreams() {
        stopDeployments();
        CompletableFuture<Void> unused = durableTopics.stop();
        history.whenStarted(started -> started.close());
        events.close();
    }

    private GroupSession<SessionFeatures> session() {
        return lifecycle.session();
    }

    GroupContext context() {
        return session().context();
    }

    QueryService queries() {
        return state.questions();
    }

    long rootSinceNanos() {
        return rootSinceNanos;
    }

    /** The known members. */
    public List<NodeId> memberIds() {
        return members.all();
    }

    /** The names of the known members, sorted. */
    public Set<String> memberNames() {
        return members.names();
    }

    private TopicStats withEarlierTopics(TopicStats now) {
        return earlierTopics.map(earlier -> TopicTotals.sum(earlier, now)).orElse(now);
    }

    // ---- for the node and its admin API

    public GroupLifecycle<?> lifecycle() {
        return lifecycle;
    }

    public GroupEvents eventLog() {
        return events;
    }

    public TransferHistory history() {
        return history.get();
    }

    /** The sender of the current session. */
    public FileSender sender() {
        return session().features().sender();
    }

    /** The downloads of the current session. */
    public Fetches fetches() {
        return session().features().fetches();
    }

    /** Completes when this node has a position in the tree. */
    public CompletionStage<Group> joined() {
        return joined;
    }

    /** Stops without notifying any peer, as if the process had crashed. */
    public void cut() {
        lifecycle.cut();
        closeStreams();
    }

    /** Reports the node's upload limit and its cross-site limit; 0 for no limit. */
    public void limited(long upBitsPerSecond, long crossSiteBitsPerSecond) {
        upLimitBitsPerSecond = upBitsPerSecond;
        crossSiteLimitBitsPerSecond = crossSiteBitsPerSecond;
        session().features().applyLimits(() -> upLimitBitsPerSecond, () -> crossSiteLimitBitsPerSecond);
    }

    /** Empty if this node only relays. */
    public Optional<Path> receiveDirectory() {
        return receiveDirectory;
    }

    /** Replaces this member's labels. */
    public void relabel(SortedMap<String, String> changed) {
        labels.write(changed);
        deployments.ifStarted().ifPresent(started -> started.memberChanged());
    }

    /** The live members whose labels this node has received. */
    public Set<String> membersWithKnownLabels() {
        return labels.known().keySet();
    }

    /** The link address of that incarnation of a member, according to the member table. */
    public Optional<String> linkAddressOf(NodeId member) {
        return state.tables()
                .reserved(MemberEntry.TABLE, TopicCodec.bytes())
                .get(member.name())
                .flatMap(entry -> MemberEntry.decode(member.name(), new Value(entry.value())))
                .filter(entry -> entry.id().equals(member))
                .map(MemberEntry::linkAddress);
    }

    /** See {@link MemberList#versions}. */
    public Map<String, String> memberVersions() {
        return members.versions();
    }

    /** See {@link MemberList#vanished}. */
    List<NodeId> vanished() {
        return members.vanished();
    }

    public UnreachableMembers unreachable() {
        return unreachable;
    }

    /** Resolves names, labels and a selector; see {@link Recipients#resolve}. */
    public List<String> resolve(List<String> recipients) {
        return addressees.named(recipients);
    }

    /** See {@link Topics#isPartitioned}. */
    public CompletionStage<Boolean> isPartitioned() {
        return Callbacks.handOver(topics.isPartitioned());
    }

    /** The topics that this node knows, by name. */
    public CompletionStage<List<TopicUse>> topics() {
        return Callbacks.handOver(topics.known());
    }

    public DurableTopics durableTopics() {
        return durableTopics;
    }

    /** The names of the tables in which some member has a value. */
    public List<String> tables() {
        return state.tables().names();
    }

    /** See {@link Surveys#why}. */
    public Optional<CompletionStage<Optional<OverlayEvent>>> why(String member) {
        return surveys.why(member).map(Callbacks::handOver);
    }

    /** Returns the download requests, for the servers of a standalone node. */
    public FetchRequests downloads() {
        return fetches().requests();
    }

    /** Sends piped input, and calls {@code started} on the stream's thread when the transfer starts, possibly before the input ends. */
    public CompletionStage<Transfer> send(
            String fileName, Source<ByteString, ?> content, SendOptions options, Consumer<Transfer> started) {
        return Callbacks.handOver(
                sender().send(fileName, content, options, session().system(), started));
    }

    // ---- Group

    @Override
    public String name() {
        return name;
    }

    @Override
    public Transfer send(Path file, SendOptions options) {
        return sender().send(file, options);
    }

    @Override
    public Transfer send(Path file, String fileName, SendOptions options) {
        return sender().send(file, fileName, options);
    }

    @Override
    public CompletionStage<Transfer> send(String fileName, Source<ByteString, ?> content, SendOptions options) {
        return send(fileName, content, options, started -> {});
    }

    @Override
    public Transfer send(String fileName, InputStream content, SendOptions options) {
        NonBlockingThread.rejectBlocking("Group.send");
        return sender().send(fileName, content, options);
    }

    @Override
    public CompletionStage<FetchedContent> fetch(URI uri, FetchOptions options) {
        return Callbacks.handOver(fetches().requests().fetch(uri, options));
    }

    @Override
    public CompletionStage<Transfer> preload(URI uri, FetchOptions options, SendOptions to) {
        FileSender sender = sender();
        RecipientSet recipients = sender.recipients(uri.getPath(), to);
        return Callbacks.handOver(fetches()
                .preloads()
                .preload(uri, options, recipients, to.limitBitsPerSecond())
                .thenApply(transfer -> {
                    sender.warnOfUnreachable(transfer, to);
                    return transfer;
                }));
    }

    @Override
    public CompletionStage<GatheredAnswers<List<ReleaseVersion>>> releases(Optional<String> directory) {
        return Callbacks.handOver(releases.get().ask(directory));
    }

    @Override
    public CompletionStage<Transfer> rollback(String directory, Optional<String> version, SendOptions options) {
        return Callbacks.handOver(releases.get().rollback(directory, version, options));
    }

    @Override
    public Deployments deployments() {
        return deployments.get().api();
    }

    public DeploymentService deploymentService() {
        return deployments.get();
    }

    /** This member's state in the deployments that it follows. */
    public List<NodeStatus.Deployment> deploymentSummary() {
        return deployments.ifStarted().map(started -> started.summary()).orElse(List.of());
    }

    /** See {@link DeploymentService#stop}. */
    public void stopDeployments() {
        services.deployments().forget(deployments);
        deployments.whenStarted(started -> started.stop());
    }

    /** See {@link DeploymentService#awaitStop}. */
    public void awaitDeploymentsStopped() {
        deployments.ifStarted().ifPresent(started -> started.awaitStop());
    }

    @Override
    public void receiveInto(Path directory) {
        receiveDirectory = Optional.of(directory);
        deployments.ifStarted().ifPresent(started -> started.memberChanged());
    }

    @Override
    public Source<ReceivedFile, NotUsed> received() {
        return history.get().received();
    }

    @Override
    public Subscription onReceived(Consumer<? super ReceivedFile> listener) {
        return history.get().listen(name, listener);
    }

    @Override
    public List<TransferStatus> transfers() {
        return history.get().transfers();
    }

    @Override
    public List<SlowReceiver> slowReceivers() {
        return events.slowReceivers();
    }

    @Override
    public Source<OverlayEvent, NotUsed> events() {
        return events.source();
    }

    @Override
    public Subscription onEvent(Consumer<? super OverlayEvent> listener) {
        return events.listen(name, listener);
    }

    @Override
    public List<OverlayEvent> journal() {
        return events.journal();
    }

    @Override
    public CompletionStage<TopicStats> topicStats() {
        return Callbacks.handOver(topics.stats().thenApply(this::withEarlierTopics));
    }

    @Override
    public <T> Topic<T> topic(String topic, TopicCodec<T> codec) {
        return topics.topic(topic, codec);
    }

    /** Returns when this node's subscriptions were last interrupted. The first call starts the observation, and returns {@link Instant#EPOCH}. */
    public Instant lastTopicInterruption() {
        return interruptions.last();
    }

    @Override
    public <T> TopicPattern<T> topics(String pattern, TopicCodec<T> codec) {
        return topics.matching(pattern, codec);
    }

    @Override
    public CompletionStage<Boolean> deleteDurableName(String durableName) {
        return Callbacks.handOver(durableTopics.delete(durableName));
    }

    @Override
    public <T> StateTable<T> state(String table, TopicCodec<T> codec) {
        return state.tables().table(table, codec);
    }

    @Override
    public <Q, A> Questions<Q, A> questions(String topic, TopicCodec<Q> codec, TopicCodec<A> answers) {
        return state.questions().questions(topic, codec, answers);
    }

    @Override
    public List<MemberInfo> members() {
        return members.all().stream()
                .map(member -> new MemberInfo(
                        member.name(),
                        member.displayAddress(),
                        Instant.ofEpochMilli(member.incarnation()),
                        labels.of(member.name())))
                .toList();
    }

    @Override
    public SortedMap<String, NodeRole> roles() {
        SortedMap<String, NodeRole> roles = new TreeMap<>();
        // Sorted, so that the newest incarnation wins while a node changes its role.
        members.all().forEach(member -> roles.put(member.name(), member.isEdge() ? NodeRole.EDGE : NodeRole.CORE));
        return roles;
    }

    @Override
    public SortedMap<String, String> sites() {
        return sites.live();
    }

    @Override
    public CompletionStage<TransferTraffic> traffic(String transferId) {
        return Callbacks.handOver(traffic.get().ask(transferId, sites()).thenApply(SurveyedTraffic::traffic));
    }

    /** As {@link #traffic}, with the sites of the recipients. */
    public CompletionStage<SurveyedTraffic> surveyTraffic(String transferId) {
        return Callbacks.handOver(traffic.get().ask(transferId, sites()));
    }

    @Override
    public Optional<Savings> savings(String transferId) {
        return history.get().savings(TrafficSurvey.parse(transferId));
    }

    @Override
    public CompletionStage<SortedMap<String, RoundTrip>> roundTrips() {
        return Callbacks.handOver(roundTrips.to(members.all()));
    }

    @Override
    public CompletionStage<TreeSnapshot> tree() {
        return Callbacks.handOver(session().tree());
    }

    @Override
    public CompletionStage<TreeSurvey> survey() {
        return Callbacks.handOver(surveys.survey());
    }

    @Override
    public CompletionStage<Done> awaitMembers(int count, Duration atMost) {
        MemberCountWait wait =
                new MemberCountWait(name, count, () -> members.all().size(), surveys::memberCount, lifecycle::isLeft);
        return Callbacks.handOver(wait.await(atMost));
    }

    @Override
    public CompletionStage<Done> leave() {
        return lifecycle.leave();
    }
}
