package dev.banyan.server.daemon;

import dev.banyan.overlay.AckRequirement;
import dev.banyan.overlay.ClusterView;
import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.Deployments;
import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.FetchedContent;
import dev.banyan.overlay.GatheredAnswers;
import dev.banyan.overlay.ListenOptions;
import dev.banyan.overlay.MemberInfo;
import dev.banyan.overlay.NodeLimits;
import dev.banyan.overlay.NodeRole;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.Publisher;
import dev.banyan.overlay.PublisherOptions;
import dev.banyan.overlay.Questions;
import dev.banyan.overlay.Receipt;
import dev.banyan.overlay.ReleaseVersion;
import dev.banyan.overlay.RoundTrip;
import dev.banyan.overlay.Savings;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.StateTable;
import dev.banyan.overlay.Subscription;
import dev.banyan.overlay.Topic;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.TopicDelivery;
import dev.banyan.overlay.TransferStatus;
import dev.banyan.overlay.TreeSurvey;
import dev.banyan.overlay.bulk.transfer.TransferId;
import dev.banyan.overlay.listener.ListenerThreads;
import dev.banyan.overlay.member.GroupMember;
import dev.banyan.overlay.node.OverlayNode;
import dev.banyan.overlay.records.RecordCodec;
import dev.banyan.overlay.records.core.DurableRecord;
import dev.banyan.overlay.status.DurableReport;
import dev.banyan.overlay.status.JsonNumbers;
import dev.banyan.overlay.status.NodeStatus;
import dev.banyan.overlay.topic.TopicSettings;
import dev.banyan.server.admin.AdminBackend;
import dev.banyan.server.admin.ImageBackend;
import dev.banyan.server.admin.json.CrossSite;
import dev.banyan.server.admin.json.EdgeResetReport;
import dev.banyan.server.admin.json.Health;
import dev.banyan.server.admin.json.HookLine;
import dev.banyan.server.admin.json.JournalEntry;
import dev.banyan.server.admin.json.ReloadReport;
import dev.banyan.server.admin.json.RevocationLine;
import dev.banyan.server.admin.json.RevocationReport;
import dev.banyan.server.admin.json.SendReport;
import dev.banyan.server.admin.json.TopicReport;
import dev.banyan.server.admin.json.TransferLinks;
import dev.banyan.server.admin.json.TransferMembers;
import dev.banyan.server.admin.json.TransferReport;
import dev.banyan.server.admin.json.TreeReport;
import dev.banyan.server.admin.json.WhyReport;
import dev.banyan.tree.protocol.NodeId;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements the admin API's backend for a standalone node. Thread-safe. */
final class NodeAdmin implements AdminBackend {
    private static final Logger LOG = LoggerFactory.getLogger(NodeAdmin.class);
    private static final int WATCH_SECONDS = 2;

    private final OverlayNode node;
    private final GroupMember group;
    private final ImageBackend images;
    private final Supplier<ReloadReport> reload;
    private final SubmittedTransfers sent;
    private final Readiness readiness;
    /** Converted once, because each conversion is retained until the node stops. */
    private final CompletableFuture<?> ended;

    /** @param reload reloads the configuration; may block */
    NodeAdmin(OverlayNode node, GroupMember group, ImageBackend images, Supplier<ReloadReport> reload) {
        this.images = images;
        this.node = node;
        this.ended = node.ended().toCompletableFuture();
        this.group = group;
        this.reload = reload;
        this.readiness = new Readiness(node.settings().edge().isEdge());
        this.sent = new SubmittedTransfers(
                node.name(), group, node.settings().group().directory().endedMax());
        watchReadiness();
    }

    private void watchReadiness() {
        if (ended.isDone() || node.settings().edge().isEdge()) {
            return;
        }
        node.cluster().whenComplete((cluster, failure) -> {
            if (cluster != null) {
                if (!readiness.hasArrived() || cluster.state() != ClusterView.State.MEMBER) {
                    // The result of a health check must not depend on when the previous one was requested.
                    var unused = health();
                }
            }
            CompletableFuture.delayedExecutor(WATCH_SECONDS, TimeUnit.SECONDS).execute(this::watchReadiness);
        });
    }

    @Override
    public CompletionStage<NodeStatus> status() {
        return node.status(group);
    }

    @Override
    public CompletionStage<TreeReport> tree() {
        group.unreachable().observeTable();
        return group.survey().thenApply(this::tree);
    }

    private TreeReport tree(TreeSurvey survey) {
        Map<String, TreeSurvey.Member> members = new TreeMap<>();
        survey.members().forEach(member -> members.put(member.name(), member));
        List<TreeReport.Node> nodes = new ArrayList<>();
        Map<String, NodeRole> roles = group.roles();
        Map<String, String> sites = group.sites();
        survey.members()
                .forEach(member -> nodes.add(nodeOf(
                        member,
                        depth(member, members),
                        roles.get(member.name()),
                        sites.getOrDefault(member.name(), ""))));
        nodes.sort(Comparator.comparing((TreeReport.Node n) -> n.depth() < 0)
                .thenComparing(TreeReport.Node::depth)
                .thenComparing(TreeReport.Node::name));
        List<TreeReport.Lost> gone = group.unreachable().all().stream()
                .filter(member -> !members.containsKey(member.name()))
                .filter(member -> !survey.silent().contains(member.name()))
                .map(member -> new TreeReport.Lost(member.name(), member.since()))
                .toList();
        return new TreeReport(survey.group(), survey.root().orElse(null), nodes, survey.silent(), gone);
    }

    /** Counts the links up to an attached root; -1 if the ancestors lead to none. */
    private static int depth(TreeSurvey.Member member, Map<String, TreeSurvey.Member> members) {
        TreeSurvey.Member at = member;
        for (int depth = 0; depth <= members.size(); depth++) {
            if (at.parent().isEmpty()) {
                return at.attached() ? depth : -1;
            }
            at = members.get(at.parent().get());
            if (at == null) {
                return -1;
            }
        }
        return -1;
    }

    private static TreeReport.Node nodeOf(TreeSurvey.Member member, int depth, @Nullable NodeRole role, String site) {
        List<TreeReport.Link> links = member.neighbours().stream()
                .map(n -> new TreeReport.Link(
                        n.name(),
                        n.child() ? "CHILD" : "PARENT",
                        JsonNumbers.millis(n.rtt()),
                        n.bytesSent(),
                        n.bytesReceived()))
                .toList();
        return new TreeReport.Node(
                member.name(),
                member.parent().orElse(null),
                member.neighbours().stream()
                        .filter(TreeSurvey.Neighbour::child)
                        .map(TreeSurvey.Neighbour::name)
                        .toList(),
                depth,
                member.neighbours().stream()
                        .filter(n -> !n.child())
                        .findFirst()
                        .map(n -> JsonNumbers.millis(n.rtt()))
                        .orElse(0.0),
                member.attached(),
                JsonNumbers.orNull(member.coordinateErrorP50()),
                member.fanOut(),
                links,
                role == null ? null : role.text(),
                site.isEmpty() ? null : site);
    }

    @Override
    public Optional<CompletionStage<WhyReport>> why(String member) {
        return group.why(member)
                .map(change -> change.thenApply(last ->
                        WhyReport.of(member, last.flatMap(JournalEntries::of).orElse(null), group.sites())));
    }

    @Override
    public NodeLimits limits() {
        return node.limits();
    }

    @Override
    public NodeLimits limits(UnaryOperator<NodeLimits> change) {
        return node.changeLimits(change);
    }

    @Override
    public long crossSiteLimit() {
        return node.crossSiteLimit();
    }

    @Override
    public void crossSiteLimit(long bitsPerSecond) {
        node.crossSiteLimit(bitsPerSecond);
    }

    @Override
    public Map<String, String> sites() {
        return group.sites();
    }

    @Override
    public CompletionStage<TransferLinks> links(String id) {
        return group.surveyTraffic(id).thenApply(survey -> TransferLinks.of(survey.traffic(), survey.sites()));
    }

    @Override
    public List<TransferReport> transfers() {
        return group.transfers().stream().map(this::transfer).toList();
    }

    private TransferReport transfer(TransferStatus t) {
        return new TransferReport(
                t.id(),
                t.source(),
                t.fileName(),
                t.fileBytes(),
                t.verifiedBytes(),
                t.resumedBytes(),
                t.state().name(),
                t.bytesReceived(),
                t.duplicateBytes(),
                t.rejectedChunks(),
                t.bytesSent(),
                t.limitBitsPerSecond(),
                t.links(),
                JsonNumbers.millis(t.longestStall()),
                t.detail(),
                t.outcome().map(Enum::name).orElse(null),
                t.receivers()
                        .map(r -> new TransferReport.Receivers(
                                r.members(),
                                r.verified(),
                                r.failed(),
                                r.verifiedBytes(),
                                r.hooks().running(),
                                r.hooks().failed()))
                        .orElse(null),
                t.isDirectory(),
                t.growing(),
                // The table of a directory that is sent is never empty.
                t.isDirectory() && t.fileBytes() == 0,
                t.hook().map(HookLine::of).orElse(null),
                group.savings(t.id()).orElse(Savings.NONE));
    }

    @Override
    public Optional<TransferMembers> members(String id) {
        TransferId transfer = TransferId.parse(id);
        return group.history()
                .transfer(transfer)
                .map(status -> new TransferMembers(
                        transfer(status),
                        status.source().equals(node.name())
                                ? group.history().recipients(transfer).stream()
                                        .map(r -> new TransferMembers.Member(
                                                r.member(),
                                                r.state().name(),
                                                r.verifiedBytes(),
                                                r.detail(),
                                                r.hook().map(HookLine::of).orElse(null)))
                                        .toList()
                                : List.of(self(status)),
                        CrossSite.ifSeveral(group.sites())));
    }

    private TransferMembers.Member self(TransferStatus status) {
        String state = status.outcome()
                .map(outcome -> outcome == TransferStatus.Outcome.COMPLETE ? "VERIFIED" : outcome.name())
                .orElse("RECEIVING");
        return new TransferMembers.Member(
                node.name(),
                state,
                status.verifiedBytes(),
                status.detail(),
                status.hook().map(HookLine::of).orElse(null));
    }

    @Override
    public SendReport send(Path file, Optional<String> name, SendOptions options) {
        return sent.remember(
                group.sender().sendWithWarnings(file, name, options),
                file.toString(),
                name.orElse(String.valueOf(file.getFileName())),
                options);
    }

    @Override
    public Flow<ByteString, SendReport, NotUsed> send(String fileName, SendOptions options) {
        return Flow.<ByteString>create()
                .prefixAndTail(0)
                .mapAsync(
                        1,
                        // The call can wait for the node to attach, which needs the stream's dispatcher too.
                        all -> CompletableFuture.completedFuture(all.second())
                                .thenComposeAsync(
                                        content -> group.send(
                                                fileName,
                                                content,
                                                options,
                                                started ->
                                                        sent.remember(started, "uploaded content", fileName, options)),
                                        ListenerThreads.POOL)
                                .thenApply(whole -> sent.report(whole.id()).orElseThrow()));
    }

    @Override
    public CompletionStage<GatheredAnswers<List<ReleaseVersion>>> releases(Optional<String> directory) {
        return group.releases(directory);
    }

    @Override
    public CompletionStage<SendReport> rollback(String directory, Optional<String> version, SendOptions options) {
        return group.rollback(directory, version, options)
                .thenApply(transfer -> sent.remember(transfer, "a rollback of " + directory, directory, options));
    }

    @Override
    public CompletionStage<FetchedContent> fetch(URI uri, FetchOptions options, Optional<Path> output) {
        return group.downloads().fetch(uri, options, output);
    }

    @Override
    public CompletionStage<SendReport> preload(URI uri, FetchOptions options, SendOptions to, int members) {
        return (members == 0 ? CompletableFuture.completedFuture(to) : toAny(to, members))
                .thenCompose(chosen -> group.preload(uri, options, chosen))
                .thenApply(transfer -> {
                    String name = group.history()
                            .transfer(TransferId.parse(transfer.id()))
                            .map(TransferStatus::fileName)
                            .orElse(String.valueOf(uri.getHost()));
                    return sent.remember(transfer, name + " from " + uri.getHost(), name, to);
                });
    }

    private CompletionStage<SendOptions> toAny(SendOptions to, int members) {
        return group.survey().thenApply(survey -> {
            // A member that is too busy to answer can take content all the same.
            List<String> others = new ArrayList<>(survey.silent());
            survey.members().forEach(member -> others.add(member.name()));
            others.remove(node.name());
            if (others.isEmpty()) {
                throw new OverlayException("this node is the only known member of its group");
            }
            if (!to.receivers().isEmpty()) {
                others.retainAll(Set.copyOf(group.resolve(to.receivers())));
            }
            if (others.isEmpty()) {
                return to; // Only this node matches; the transfer is refused with that cause.
            }
            Collections.shuffle(others);
            return to.withReceivers(others.subList(0, Math.min(members, others.size())));
        });
    }

    @Override
    public Optional<SendReport> sent(String id) {
        return sent.report(id);
    }

    @Override
    public Optional<SendReport> limit(String id, long bitsPerSecond) {
        return sent.limit(id, bitsPerSecond);
    }

    @Override
    public Optional<SendReport> cancel(String id) {
        return sent.cancel(id);
    }

    @Override
    public List<JournalEntry> journal(int limit) {
        List<JournalEntry> entries = group.journal().stream()
                .map(JournalEntries::of)
                .flatMap(Optional::stream)
                .toList();
        return entries.subList(Math.max(0, entries.size() - limit), entries.size());
    }

    @Override
    public Source<Delivery<byte[]>, Subscription> subscribe(String topic, ListenOptions options) {
        return group.topic(topic, TopicCodec.bytes()).subscribe(options);
    }

    @Override
    public Source<TopicDelivery<byte[]>, Subscription> subscribeMatching(String pattern, ListenOptions options) {
        return group.topics(pattern, TopicCodec.bytes()).subscribe(options);
    }

    @Override
    public Duration topicRetention() {
        return node.settings().group().live().retain();
    }

    @Override
    public Instant lastTopicInterruption() {
        return group.lastTopicInterruption();
    }

    @Override
    public Publisher<byte[]> publisher(String topic, PublisherOptions options, AckRequirement requirement) {
        return group.topic(topic, TopicCodec.bytes()).publisher(options, requirement);
    }

    @Override
    public TopicSettings topicSettings() {
        return node.settings().group().topic();
    }

    @Override
    public Flow<byte[], Receipt, NotUsed> publish(String topic, PublisherOptions options, AckRequirement requirement) {
        Topic<byte[]> open = group.topic(topic, TopicCodec.bytes());
        return Flow.<byte[], Receipt, NotUsed>fromMaterializer(
                        (materializer, attributes) -> published(open, options, requirement))
                .mapMaterializedValue(opened -> NotUsed.getInstance());
    }

    private Flow<byte[], Receipt, NotUsed> published(
            Topic<byte[]> topic, PublisherOptions options, AckRequirement requirement) {
        try {
            Publisher<byte[]> publisher = topic.publisher(options, requirement);
            CompletionStage<?> subscribed = publisher.awaitSubscribers(
                    requirement.minMembers(),
                    options.timeout().orElse(topicSettings().receiptTimeout()));
            return requirement.minMembers() == 0
                    ? publisher.flow()
                    : Flow.<byte[]>create()
                            .mapAsync(1, value -> subscribed.thenApply(done -> value))
                            .via(publisher.flow());
        } catch (OverlayException e) {
            return Flow.fromSinkAndSource(Sink.cancelled(), Source.failed(e));
        }
    }

    @Override
    public CompletionStage<DurableReport> durableTopics() {
        return group.durableTopics().report(group.memberNames());
    }

    @Override
    public CompletionStage<Boolean> deleteDurableName(String name) {
        return group.deleteDurableName(name);
    }

    @Override
    public CompletionStage<List<TopicReport>> topics() {
        return group.topics()
                .thenApply(topics -> topics.stream()
                        .map(t -> new TopicReport(
                                t.topic(), t.publishers(), t.subscribers(), t.messages(), t.behindBytes()))
                        .toList());
    }

    @Override
    public Map<String, String> memberVersions() {
        return group.memberVersions();
    }

    @Override
    public Set<String> membersWithKnownLabels() {
        return group.membersWithKnownLabels();
    }

    @Override
    public List<MemberInfo> groupMembers() {
        return group.members();
    }

    @Override
    public Map<String, NodeRole> roles() {
        return group.roles();
    }

    @Override
    public CompletionStage<SortedMap<String, RoundTrip>> roundTrips() {
        return group.roundTrips();
    }

    @Override
    public List<String> tables() {
        return group.tables();
    }

    @Override
    public StateTable<byte[]> state(String table) {
        return group.state(table, TopicCodec.bytes());
    }

    @Override
    public Questions<byte[], byte[]> questions(String topic) {
        return group.questions(topic, TopicCodec.bytes(), TopicCodec.bytes());
    }

    @Override
    public CompletionStage<?> left() {
        return group.lifecycle().stopped();
    }

    @Override
    public CompletionStage<Boolean> isPartitioned() {
        return group.isPartitioned();
    }

    @Override
    public int messageBytesMax() {
        return node.settings().group().topic().messageBytesMax();
    }

    @Override
    public CompletionStage<Health> health() {
        // In this order, so that the other facts are no older than the admission.
        return node.cluster()
                .thenCompose(cluster -> group.tree().thenCombine(node.hasResponses(), (tree, responses) -> {
                    List<String> listed = group.lifecycle().session().known().stream()
                            .map(NodeId::name)
                            .toList();
                    return readiness.judge(System.nanoTime(), new Readiness.Facts(cluster, tree, listed, responses));
                }));
    }

    @Override
    public CompletionStage<Health> liveness() {
        return node.cluster().thenApply(any -> new Health(true, List.of()));
    }

    /** Runs on its own thread, because it reads files and tests certificates. */
    @Override
    public CompletionStage<ReloadReport> reload() {
        return CompletableFuture.supplyAsync(reload, task -> startThread("reload", task));
    }

    @Override
    public CompletionStage<EdgeResetReport> resetEdges() {
        return node.resetEdges().thenApply(EdgeResetReport::new);
    }

    @Override
    public List<RevocationLine> revocations() {
        return node.trust().tls().stream()
                .flatMap(tls -> tls.trust().revocations().stream())
                .map(one -> new RevocationLine(
                        one.name(), one.at().truncatedTo(ChronoUnit.SECONDS).toString(), one.replaced()))
                .toList();
    }

    @Override
    public CompletionStage<RevocationReport> revoke(String record) {
        DurableRecord parsed;
        try {
            parsed = RecordCodec.fromText(record);
        } catch (IllegalArgumentException e) {
            return CompletableFuture.failedStage(
                    new OverlayException("the record is not one that 'banyan revoke' has written: " + e.getMessage()));
        }
        return node.trust()
                .revoke(parsed)
                .thenApply(spread -> new RevocationReport(
                        spread.revocation().name(),
                        spread.revocation().at().truncatedTo(ChronoUnit.SECONDS).toString(),
                        spread.progress().attempted(),
                        spread.progress().confirmed(),
                        spread.progress().unconfirmed().stream()
                                .filter(name -> !spread.unsupported().contains(name))
                                .toList(),
                        spread.progress().unreachable().stream()
                                .filter(name -> !spread.unsupported().contains(name))
                                .toList(),
                        spread.unsupported()));
    }

    @Override
    public void leave() {
        LOG.info("leaving gracefully, as requested through the admin API ('banyan leave')");
        startThread("leave", node::close);
    }

    private void startThread(String what, Runnable task) {
        Thread thread = new Thread(task, "banyan-" + node.name() + "-" + what);
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public Deployments deployments() {
        return group.deployments();
    }

    @Override
    public ImageBackend images() {
        return images;
    }
}
