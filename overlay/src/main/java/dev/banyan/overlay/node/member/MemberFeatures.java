package dev.banyan.overlay.node.member;

import dev.banyan.overlay.Selector;
import dev.banyan.overlay.base.threads.Lazy;
import dev.banyan.overlay.deploy.DeploymentService;
import dev.banyan.overlay.engine.bulk.PatchMode;
import dev.banyan.overlay.engine.state.QueryService;
import dev.banyan.overlay.engine.state.QuerySignatures;
import dev.banyan.overlay.engine.state.core.StateMessage;
import dev.banyan.overlay.files.patch.Patches;
import dev.banyan.overlay.files.release.Releases;
import dev.banyan.overlay.files.release.receive.ReceiveStorage;
import dev.banyan.overlay.files.transfers.FileSender;
import dev.banyan.overlay.files.transfers.TransferHistory;
import dev.banyan.overlay.group.GroupContext;
import dev.banyan.overlay.group.GroupFeatures;
import dev.banyan.overlay.group.GroupHost;
import dev.banyan.overlay.group.GroupLifecycle;
import dev.banyan.overlay.group.GroupSession;
import dev.banyan.overlay.group.GroupSettings;
import dev.banyan.overlay.group.SessionSource;
import dev.banyan.overlay.group.events.GroupEvents;
import dev.banyan.overlay.group.membership.GroupMail;
import dev.banyan.overlay.topic.TopicSettings;
import dev.banyan.overlay.topic.Topics;
import dev.banyan.overlay.topic.signing.SignedStreams;
import dev.banyan.overlay.topic.store.DurableTopics;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Creates and connects the features of a {@link GroupMember}. They outlive a session (one join of the group); the
 * features of a single session are in {@link SessionFeatures}. The class of a {@link Lazy} feature must not be loaded
 * before its first use, so refer to its methods in lambdas and not by method references. Any thread.
 */
final class MemberFeatures {
    /** The query by which a member announces its restricted topics, so that their publishers sign the messages. */
    private static final String SIGNED_TOPICS = QueryService.RESERVED_PREFIX + "signed-topics";

    private static final Duration ANNOUNCEMENT_TIMEOUT = Duration.ofSeconds(5);

    final String groupName;
    /** The name of this node. */
    final String self;

    final NodeServices services;
    final GroupEvents events;
    final Lazy<TransferHistory> history;
    final Lazy<ReceiveStorage> storage;
    final StateBinding state;
    final Lazy<Releases> releases;
    final GroupLifecycle<SessionFeatures> sessions;
    final MemberList members;
    final MemberListeners memberListeners = new MemberListeners();
    final UnreachableMembers unreachable;
    final MemberLabels labels;
    final RoundTrips roundTrips;
    final Surveys surveys;
    final MemberSites sites;
    final Lazy<TrafficSurvey> traffic;
    final Lazy<BottleneckSurvey> bottlenecks;
    final Lazy<StorageSurvey> storageSurvey;
    final Lazy<TopicSurvey> topicSurvey;
    final Lazy<PinSurvey> pins;
    final Topics topics;
    final InterruptionWatch interruptions;
    final DurableTopics durableTopics;
    final Lazy<DeploymentService> deployments;
    final MemberLifecycle memberLifecycle;

    final GroupAddressees addressees;
    private volatile Optional<Path> receiveDirectory;
    private volatile long upLimitBitsPerSecond;
    private volatile long crossSiteLimitBitsPerSecond;

    MemberFeatures(String groupName, GroupHost host, NodeServices services, SessionSource source, GroupMail control) {
        GroupSettings settings = host.settings();
        this.self = host.self().name();
        int valueBytesMax = settings.state().valueBytesMax();
        this.groupName = groupName;
        this.services = services;
        this.events = new GroupEvents(self, settings.eventBuffer());
        this.receiveDirectory = settings.receiveDirectory();
        this.memberLifecycle = new MemberLifecycle(this, host);
        this.history = new Lazy<>(() -> new TransferHistory(self, groupName, settings, host.nanoClock()));
        this.storage = new Lazy<>(() -> services.transfers().get().storage(this::receiveDirectory));
        this.state = new StateBinding(
                this, groupName, valueBytesMax, new QuerySignatures(host.signatures(), groupName, self));
        SignedStreams streams = signedStreams(host);
        // Create this before the sessions, so that there are none to stop if the store cannot be opened.
        this.durableTopics = new DurableTopics(new DurableTopics.Wiring(
                self,
                groupName,
                services.stateDirectory()
                        .map(directory -> directory.resolve("topics").resolve(groupName)),
                services.topic().durable(),
                services.topic().permissions(),
                host.signatures(),
                services.budget(),
                streams,
                streams.verifier(),
                new CurrentPackets(this::session, settings.controlBytesMax() / 2),
                state.tables(),
                state.queries(),
                settings.state().messageBytesMax() / 2,
                host.nanoClock(),
                memberLifecycle::awaitsContact));
        this.releases = new Lazy<>(() -> new Releases(
                self, state.queries(), valueBytesMax, storage.get(), this::sender, this::resolveRecipients));
        this.sessions = new GroupLifecycle<>(
                new GroupLifecycle.Wiring<>(groupName, control, source, events, this::createFeatures, memberLifecycle),
                host);
        this.members = new MemberList(state.tables(), () -> session().knownMembers());
        this.unreachable = new UnreachableMembers(
                groupName, members, state.tables(), host.self().isEdge(), services);
        this.labels = new MemberLabels(state.tables());
        labels.write(settings.labels());
        this.addressees = new GroupAddressees(
                self,
                labels,
                members::names,
                memberLifecycle::contact,
                recipients -> unreachable.selectedBy(recipients, host.links()::revocationsOf, false));
        this.roundTrips = new RoundTrips(state.queries(), this::context);
        this.surveys = new Surveys(state.queries(), members, this::session);
        this.sites = new MemberSites(state.tables(), settings.siteLabel());
        this.traffic = new Lazy<>(() -> new TrafficSurvey(
                state.queries(),
                history.get(),
                () -> members.all().size(),
                () -> host.self().incarnation()));
        this.bottlenecks = new Lazy<>(() -> new BottleneckSurvey(
                host.self().name(),
                state.queries(),
                history.get(),
                members::names,
                id -> session().features().sample(id)));
        this.storageSurvey = new Lazy<>(() -> new StorageSurvey(state.queries(), services.usage()));
        this.pins = new Lazy<>(() -> new PinSurvey(
                state.queries(), () -> services.fetch().get().contentCache().map(cache -> cache.pins())));
        this.interruptions = new InterruptionWatch(streams);
        this.topics = new Topics(
                groupName, streams, services.topic(), host.nanoClock(), addressees, durableTopics, state.queries());
        this.topicSurvey = new Lazy<>(() -> new TopicSurvey(state.queries(), topics::known));
        this.deployments = new Lazy<>(this::startDeployments);
        events.addSynchronousListener(memberLifecycle::onEvent);
    }

    private SignedStreams signedStreams(GroupHost host) {
        TopicSettings topic = services.topic();
        if (host.signatures().canSign()) {
            state.queries().respondTo(SIGNED_TOPICS, patterns -> {
                services.signing().requireSigning(patterns);
                return CompletableFuture.completedFuture(new byte[0]);
            });
        }
        return new SignedStreams(
                () -> session().live(),
                new SignedStreams.Wiring(
                        groupName,
                        topic.permissions(),
                        host.signatures(),
                        services.signing(),
                        patterns -> state.queries()
                                .poll(SIGNED_TOPICS, _ -> patterns, ANNOUNCEMENT_TIMEOUT, Optional.empty(), _ -> {}),
                        stored -> durableTopics.isStored(stored),
                        2 * topic.unfinishedLimitBytes(),
                        topic.reassembledBytesMax(),
                        topic.lostLimit()));
    }

    /** Starts the first session. Call once. */
    void start() {
        startFeaturesOnDemand();
        sessions.start();
        durableTopics.start();
    }

    private DeploymentService startDeployments() {
        DeploymentService service = new DeploymentService(new DeploymentService.Wiring(
                new GroupDeployHost(this),
                services.deployments().records(),
                state.queries(),
                storage.get(),
                releases.get().supply(),
                services.stateDirectory(),
                services.transfers().get().patchMode() != PatchMode.NEVER));
        service.start(sessions.placed());
        return service;
    }

    /** Arranges for each lazy feature to start when a record or query for it arrives from another member. */
    private void startFeaturesOnDemand() {
        services.deployments().startOnRecord(deployments);
        QueryService queries = state.queries();
        queries.startOnQuery(QueryService.RESERVED_PREFIX + "deploy-", deployments);
        queries.startOnQuery(StateMessage.Asked.TO_ROOT_PREFIX + "deploy-", deployments);
        queries.startOnQuery(QueryService.RESERVED_PREFIX + "image-", deployments);
        queries.startOnQuery(QueryService.RESERVED_PREFIX + "release", releases);
        queries.startOnQuery(TrafficSurvey.TOPIC, traffic);
        queries.startOnQuery(StorageSurvey.TOPIC, storageSurvey);
        queries.startOnQuery(PinSurvey.PREFIX, pins);
        queries.startOnQuery(TopicSurvey.TOPIC, topicSurvey);
        queries.startOnQuery(BottleneckSurvey.TOPIC, bottlenecks);
        queries.respondTo(Patches.OFFER_TOPIC, query -> transfers().patches().answerOffer(query));
        queries.respondTo(
                Patches.REPEAT_OFFER_TOPIC, query -> transfers().patches().answerRepeatRequest(query));
    }

    private SessionFeatures createFeatures(GroupContext group, GroupFeatures.StateLinks links) {
        Lazy<SessionTransfers> transfers = new Lazy<>(() -> new SessionTransfers(group, this));
        return new SessionFeatures(
                group, transfers, new LazyTransfers(transfers), state.actions(group, links), durableTopics);
    }

    GroupSession<SessionFeatures> session() {
        return sessions.session();
    }

    GroupContext context() {
        return session();
    }

    FileSender sender() {
        return transfers().sender();
    }

    SessionTransfers transfers() {
        return session().features().sessionTransfers().get();
    }

    void applyLimits(long upBitsPerSecond, long crossSiteBitsPerSecond) {
        upLimitBitsPerSecond = upBitsPerSecond;
        crossSiteLimitBitsPerSecond = crossSiteBitsPerSecond;
        applyLimitsToSession();
    }

    void applyLimitsToSession() {
        session().features().applyLimits(() -> upLimitBitsPerSecond, () -> crossSiteLimitBitsPerSecond);
    }

    Optional<Path> receiveDirectory() {
        return receiveDirectory;
    }

    void receiveInto(Path directory) {
        receiveDirectory = Optional.of(directory);
        deployments.ifStarted().ifPresent(started -> started.memberChanged());
    }

    List<String> resolveRecipients(List<String> recipients) {
        return addressees.resolve(recipients);
    }

    /** See {@link UnreachableMembers#selectedBy}. Unknown labels match no selector, because it may be a grant's limit. */
    List<String> absentMembers(Optional<Selector> selector) {
        return unreachable.selectedBy(
                selector.map(one -> one.restrict(List.of())).orElse(List.of()),
                context().host().links()::revocationsOf,
                selector.isPresent());
    }
}
