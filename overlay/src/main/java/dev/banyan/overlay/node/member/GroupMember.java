package dev.banyan.overlay.node.member;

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
import dev.banyan.overlay.RolloutTakeover;
import dev.banyan.overlay.RoundTrip;
import dev.banyan.overlay.Savings;
import dev.banyan.overlay.Selector;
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
import dev.banyan.overlay.deploy.DeploymentService;
import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.live.core.TopicStatistics;
import dev.banyan.overlay.engine.state.QueryService;
import dev.banyan.overlay.files.fetch.FetchRequests;
import dev.banyan.overlay.files.fetch.Fetches;
import dev.banyan.overlay.files.transfers.FileSender;
import dev.banyan.overlay.files.transfers.TransferHistory;
import dev.banyan.overlay.group.Callbacks;
import dev.banyan.overlay.group.GroupContext;
import dev.banyan.overlay.group.GroupHost;
import dev.banyan.overlay.group.GroupLifecycle;
import dev.banyan.overlay.group.Recipients;
import dev.banyan.overlay.group.SessionSource;
import dev.banyan.overlay.group.events.GroupEvents;
import dev.banyan.overlay.group.membership.GroupMail;
import dev.banyan.overlay.group.status.Bottleneck;
import dev.banyan.overlay.group.status.NodeStatus;
import dev.banyan.overlay.topic.store.DurableTopics;
import dev.banyan.tree.config.NonBlockingThread;
import dev.banyan.tree.protocol.Connectivity;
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
import java.util.stream.Collectors;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** A node's membership of one group: a facade over {@link MemberFeatures} for the application, the node and its admin API. Thread-safe. */
public final class GroupMember implements Group {
    private final MemberFeatures features;
    private final CompletionStage<Group> joined;

    private GroupMember(MemberFeatures features) {
        this.features = features;
        this.joined =
                Callbacks.onCallbackThread(features.memberLifecycle.joined().thenApply(_ -> this));
    }

    /**
     * Joins a group, without waiting for a position in its tree.
     *
     * @param host the identity and resources of the first session
     * @param sessions supplies the host of each new session that replaces one after an internal error
     */
    public static GroupMember join(
            String name, GroupHost host, NodeServices services, SessionSource sessions, GroupMail control) {
        GroupMember member = new GroupMember(new MemberFeatures(name, host, services, sessions, control));
        member.features.start();
        return member;
    }

    /** Call before the node leaves. Completes when the node has left and the topic listeners have handled all received messages. */
    public CompletableFuture<?> finishListeners() {
        return features.topics.finishListeners();
    }

    GroupContext context() {
        return features.context();
    }

    QueryService queries() {
        return features.state.queries();
    }

    public List<NodeId> memberIds() {
        return features.members.all();
    }

    /** The names of the known members, sorted. */
    public Set<String> memberNames() {
        return features.members.names();
    }

    // ---- for the node and its admin API

    public GroupLifecycle<?> lifecycle() {
        return features.sessions;
    }

    public GroupEvents eventLog() {
        return features.events;
    }

    public TransferHistory history() {
        return features.history.get();
    }

    /** The sender of the current session. A new session begins when the node rejoins after an internal error. */
    public FileSender sender() {
        return features.sender();
    }

    /** The downloads of the current session. */
    public Fetches fetches() {
        return features.transfers().fetches();
    }

    /** Completes when this node has a position in the tree. */
    public CompletionStage<Group> joined() {
        return joined;
    }

    /** Stops without notifying any peer, as if the process had crashed. */
    public void stopAbruptly() {
        features.sessions.cut();
        features.memberLifecycle.stopFeatures();
    }

    /** Passes the node's upload limit and cross-site limit to the {@code GroupCore}; 0 for no limit. */
    public void applyLimits(long upBitsPerSecond, long crossSiteBitsPerSecond) {
        features.applyLimits(upBitsPerSecond, crossSiteBitsPerSecond);
    }

    /** The directory for received files; empty if this node only relays. */
    public Optional<Path> receiveDirectory() {
        return features.receiveDirectory();
    }

    public void relabel(SortedMap<String, String> labels) {
        features.labels.write(labels);
        features.deployments.ifStarted().ifPresent(started -> started.memberChanged());
    }

    /** The live members whose labels this node has received. */
    public Set<String> membersWithKnownLabels() {
        return features.labels.byMember().keySet();
    }

    /** The link address of the given incarnation of a member, according to the member table. */
    public Optional<String> linkAddressOf(NodeId member) {
        return features.members.linkAddressOf(member);
    }

    /** How the given incarnation of a member is connected, according to the member table. */
    public Connectivity connectivityOf(NodeId member) {
        return features.members.connectivityOf(member);
    }

    /** The link address of a member, unless the member only dials out or is behind NAT. */
    public Optional<String> publicLinkAddressOf(NodeId member) {
        return linkAddressOf(member)
                .filter(_ -> member.isDialable() && !connectivityOf(member).isBehindNat());
    }

    /** The names of the members behind NAT in this node's site, including this node; empty unless this node is behind NAT. */
    public Set<String> natSiteMembers() {
        if (memberIds().stream()
                .noneMatch(member -> member.name().equals(features.self)
                        && connectivityOf(member).isBehindNat())) {
            return Set.of();
        }
        SortedMap<String, String> sites = sites();
        String site = sites.getOrDefault(features.self, "");
        return memberIds().stream()
                .filter(member -> site.equals(sites.getOrDefault(member.name(), ""))
                        && connectivityOf(member).isBehindNat())
                .map(NodeId::name)
                .collect(Collectors.toSet());
    }

    /** The sorted names of the members whose state reaches this node without a signature, or not at all. */
    public List<String> unsignedMembers() {
        return features.state.unsignedMembers();
    }

    /** The sorted patterns that another member has in {@code banyan.topic.from}, and none of this node's covers. */
    public List<String> topicsRestrictedElsewhere() {
        return features.services.signing().restrictedOnlyBy(features.members.names());
    }

    /** The sorted names of the current members that this node could not dial for a transfer in the last hour. */
    public CompletionStage<List<String>> unreachablePeers() {
        return Callbacks.onCallbackThread(features.session().unreachablePeers())
                .thenApply(peers -> peers.stream()
                        .filter(peer -> memberIds().contains(peer))
                        // A peer behind the NAT of another network is not expected to be dialable.
                        .filter(peer -> !connectivityOf(peer).isBehindNat()
                                || natSiteMembers().contains(peer.name()))
                        .map(NodeId::name)
                        .sorted()
                        .toList());
    }

    /** The version of Banyan that each member runs, by name; see {@link MemberList#versions}. */
    public Map<String, String> memberVersions() {
        return features.members.versions();
    }

    /** The members that have failed without leaving, as opposed to the live {@link #unreachablePeers}. */
    public UnreachableMembers unreachableMembers() {
        return features.unreachable;
    }

    /** The sorted names of the members that have recently failed or stopped, and whose last labels match the selector. */
    public List<String> absentMembers(Optional<Selector> selector) {
        return features.absentMembers(selector);
    }

    /** Resolves names, labels and a selector; see {@link Recipients#resolve}. */
    public List<String> resolve(List<String> recipients) {
        return features.resolveRecipients(recipients);
    }

    /** The topics that this node knows, sorted by name. */
    public CompletionStage<List<TopicStatistics>> topics() {
        return Callbacks.onCallbackThread(features.topics.known());
    }

    /** The topics that the root knows, whose figures cover all members; empty if they cannot be obtained. */
    public CompletionStage<Optional<List<TopicStatistics>>> topicsAtRoot() {
        return Callbacks.onCallbackThread(new GroupDeployHost(features).root())
                .thenCompose(root -> root.orElseThrow().equals(features.self)
                        ? topics().thenApply(Optional::of)
                        : features.topicSurvey.get().ask(root.orElseThrow()))
                .exceptionally(_ -> Optional.empty());
    }

    public DurableTopics durableTopics() {
        return features.durableTopics;
    }

    /** The names of the tables in which some member has a value. */
    public List<String> tables() {
        return features.state.tables().names();
    }

    /** Asks a member for the last change of its position in the tree; see {@link Surveys#askLastChange}. Empty if the member is unknown. */
    public Optional<CompletionStage<Optional<OverlayEvent>>> askLastChange(String member) {
        return features.surveys.askLastChange(member).map(Callbacks::onCallbackThread);
    }

    /** Returns the handler of download requests, for the servers of a standalone node. */
    public FetchRequests fetchRequests() {
        return fetches().requests();
    }

    /** Sends piped input, and calls {@code started} on the stream's thread when the transfer starts, possibly before the input ends. */
    public CompletionStage<Transfer> send(
            String fileName, Source<ByteString, ?> content, SendOptions options, Consumer<Transfer> started) {
        return Callbacks.onCallbackThread(
                sender().send(fileName, content, options, context().host().actors(), started));
    }

    // ---- Group

    @Override
    public String name() {
        return features.groupName;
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
        return send(fileName, content, options, _ -> {});
    }

    @Override
    public Transfer send(String fileName, InputStream content, SendOptions options) {
        NonBlockingThread.rejectBlocking("Group.send");
        return sender().send(fileName, content, options);
    }

    @Override
    public CompletionStage<FetchedContent> fetch(URI uri, FetchOptions options) {
        return Callbacks.onCallbackThread(fetches().requests().fetch(uri, options));
    }

    @Override
    public CompletionStage<Transfer> preload(URI uri, FetchOptions options, SendOptions to) {
        FileSender sender = sender();
        RecipientSet recipients = sender.recipients(uri.getPath(), to);
        return Callbacks.onCallbackThread(fetches()
                .preloads()
                .preload(uri, options, recipients, to.limitBitsPerSecond())
                .thenApply(transfer -> {
                    sender.warnOfUnreachable(transfer, to);
                    return transfer;
                }));
    }

    @Override
    public CompletionStage<GatheredAnswers<List<ReleaseVersion>>> releases(Optional<String> directory) {
        return Callbacks.onCallbackThread(features.releases.get().listVersions(directory));
    }

    @Override
    public CompletionStage<Transfer> rollback(String directory, Optional<String> version, SendOptions options) {
        return Callbacks.onCallbackThread(features.releases.get().rollback(directory, version, options));
    }

    @Override
    public Deployments deployments() {
        return features.deployments.get().api();
    }

    public StorageSurvey storageSurvey() {
        return features.storageSurvey.get();
    }

    public PinSurvey pinSurvey() {
        return features.pins.get();
    }

    public DeploymentService deploymentService() {
        return features.deployments.get();
    }

    /** This member's state in each deployment that it follows. */
    public List<NodeStatus.Deployment> deploymentSummary() {
        return features.deployments
                .ifStarted()
                .map(started -> started.summary())
                .orElse(List.of());
    }

    /** See {@link DeploymentService#stop}. */
    public void stopDeployments() {
        features.memberLifecycle.stopDeployments();
    }

    /** See {@link DeploymentService#awaitStop}. */
    public void awaitDeploymentsStopped() {
        features.deployments.ifStarted().ifPresent(started -> started.awaitStop());
    }

    @Override
    public void receiveInto(Path directory) {
        features.receiveInto(directory);
    }

    @Override
    public Source<ReceivedFile, NotUsed> received() {
        return features.history.get().received();
    }

    @Override
    public Subscription onReceived(Consumer<? super ReceivedFile> listener) {
        return features.history.get().listen(features.groupName, listener);
    }

    @Override
    public List<TransferStatus> transfers() {
        return features.history.get().transfers();
    }

    @Override
    public List<SlowReceiver> slowReceivers() {
        return features.events.slowReceivers();
    }

    @Override
    public Source<OverlayEvent, NotUsed> events() {
        return features.events.source();
    }

    @Override
    public Subscription onEvent(Consumer<? super OverlayEvent> listener) {
        return features.events.listen(features.groupName, listener);
    }

    @Override
    public List<OverlayEvent> journal() {
        return features.events.journal();
    }

    @Override
    public List<RolloutTakeover> takeovers() {
        return features.deployments
                .ifStarted()
                .map(started -> started.takeovers())
                .orElse(List.of());
    }

    @Override
    public CompletionStage<TopicStats> topicStats() {
        return Callbacks.onCallbackThread(
                features.topics.stats().thenApply(features.memberLifecycle::plusEarlierStats));
    }

    @Override
    public <T> Topic<T> topic(String topic, TopicCodec<T> codec) {
        return features.topics.topic(topic, codec);
    }

    /** Returns when this node's subscriptions were last interrupted. The first call starts the observation, and returns {@link Instant#EPOCH}. */
    public Instant lastTopicInterruption() {
        return features.interruptions.watchAndGetLastInterruption();
    }

    @Override
    public <T> TopicPattern<T> topics(String pattern, TopicCodec<T> codec) {
        return features.topics.matching(pattern, codec);
    }

    @Override
    public CompletionStage<Boolean> deleteDurableName(String durableName) {
        return Callbacks.onCallbackThread(features.durableTopics.deleteName(durableName));
    }

    @Override
    public <T> StateTable<T> state(String table, TopicCodec<T> codec) {
        return features.state.tables().table(table, codec);
    }

    @Override
    public <Q, A> Questions<Q, A> questions(String topic, TopicCodec<Q> codec, TopicCodec<A> answers) {
        return features.state.queries().questions(topic, codec, answers);
    }

    @Override
    public List<MemberInfo> members() {
        return features.members.all().stream()
                .map(member -> new MemberInfo(
                        member.name(),
                        member.displayAddress(),
                        Instant.ofEpochMilli(member.incarnation()),
                        features.labels.of(member.name())))
                .toList();
    }

    @Override
    public Subscription onMembers(Consumer<? super List<MemberInfo>> listener) {
        return features.memberListeners.listen(features.groupName, this::members, listener);
    }

    @Override
    public SortedMap<String, NodeRole> roles() {
        SortedMap<String, NodeRole> roles = new TreeMap<>();
        // The list is sorted, so a node that is listed twice while it changes its role gets its newer role.
        features.members
                .all()
                .forEach(member -> roles.put(member.name(), member.isEdge() ? NodeRole.EDGE : NodeRole.CORE));
        return roles;
    }

    @Override
    public SortedMap<String, String> sites() {
        return features.sites.sitesOfLiveMembers();
    }

    @Override
    public CompletionStage<TransferTraffic> traffic(String transferId) {
        return Callbacks.onCallbackThread(
                features.traffic.get().ask(transferId, sites()).thenApply(SurveyedTraffic::traffic));
    }

    /** Finds, in 1 to 9 s, the bottleneck of this node or else of the slowest recipient; empty if none is receiving. */
    public CompletionStage<Optional<Bottleneck>> bottleneck(String transferId) {
        return Callbacks.onCallbackThread(features.bottlenecks.get().find(TrafficSurvey.parse(transferId)));
    }

    /** As {@link #traffic}, with the sites of the live members and of the failed recipients. */
    public CompletionStage<SurveyedTraffic> surveyTraffic(String transferId) {
        return Callbacks.onCallbackThread(features.traffic.get().ask(transferId, sites()));
    }

    @Override
    public Optional<Savings> savings(String transferId) {
        return features.history.get().savings(TrafficSurvey.parse(transferId));
    }

    @Override
    public CompletionStage<SortedMap<String, RoundTrip>> roundTrips() {
        return Callbacks.onCallbackThread(features.roundTrips.to(features.members.all()));
    }

    @Override
    public CompletionStage<TreeSnapshot> tree() {
        return Callbacks.onCallbackThread(features.session().tree());
    }

    @Override
    public CompletionStage<TreeSurvey> survey() {
        return Callbacks.onCallbackThread(features.surveys.survey());
    }

    @Override
    public CompletionStage<Done> awaitMembers(int count, Duration atMost) {
        MemberCountWait wait = new MemberCountWait(
                features.groupName,
                count,
                () -> features.members.all().size(),
                features.surveys::memberCount,
                features.sessions::hasLeft);
        return Callbacks.onCallbackThread(wait.await(atMost));
    }

    @Override
    public CompletionStage<Done> leave() {
        return features.sessions.leave();
    }
}
