package dev.banyan.server.admin.backend;

import dev.banyan.overlay.NodeLimits;
import dev.banyan.overlay.NodeRole;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.Questions;
import dev.banyan.overlay.RoundTrip;
import dev.banyan.overlay.StateTable;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.deploy.ClientDeployments;
import dev.banyan.overlay.group.records.RecordCodec;
import dev.banyan.overlay.group.records.core.DurableRecord;
import dev.banyan.overlay.group.status.NodeStatus;
import dev.banyan.overlay.node.OverlayNode;
import dev.banyan.overlay.node.member.GroupMember;
import dev.banyan.server.admin.image.NodeImages;
import dev.banyan.server.admin.json.Health;
import dev.banyan.server.admin.json.JournalEntry;
import dev.banyan.server.admin.json.MemberLine;
import dev.banyan.server.admin.json.Reachability;
import dev.banyan.server.admin.json.ReloadReport;
import dev.banyan.server.admin.json.RevocationLine;
import dev.banyan.server.admin.json.RevocationReport;
import dev.banyan.server.admin.json.TreeReport;
import dev.banyan.server.admin.json.WhyReport;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The node behind the admin API. Thread-safe. The routes call it on Pekko's dispatcher, so methods must not wait for
 * the network or for long disk operations. Tests of the routes replace it and its parts by subclasses.
 */
public class AdminBackend {
    private static final Logger LOG = LoggerFactory.getLogger(AdminBackend.class);

    private final OverlayNode node;
    private final GroupMember group;
    private final NodeImages images;
    private final Supplier<ReloadReport> reload;
    private final TransferBackend transfers;
    private final TopicBackend topics;
    private final HealthProbe health;

    /** @param reload reloads the configuration; may block */
    public AdminBackend(
            OverlayNode node, GroupMember group, NodeImages images, HealthProbe health, Supplier<ReloadReport> reload) {
        this.node = node;
        this.group = group;
        this.images = images;
        this.health = health;
        this.reload = reload;
        this.transfers = new TransferBackend(node, group);
        this.topics = new TopicBackend(node, group);
    }

    public CompletionStage<NodeStatus> status() {
        return node.status(group);
    }

    /** Queries all members and returns the group's tree. */
    public CompletionStage<TreeReport> tree() {
        return TreeReports.survey(group);
    }

    /** Asks a member why it chose its parent; empty if the member is unknown. */
    public Optional<CompletionStage<WhyReport>> explainParent(String member) {
        return group.askLastChange(member)
                .map(change -> change.thenApply(last ->
                        WhyReport.of(member, last.flatMap(JournalEntries::of).orElse(null), group.sites())));
    }

    public NodeLimits limits() {
        return node.limits();
    }

    /** Changes the node's bandwidth limits atomically, and returns the new ones. */
    public NodeLimits limits(UnaryOperator<NodeLimits> change) {
        return node.changeLimits(change);
    }

    /** Returns the limit on transfers into and out of the node's site, in bits per second; 0 for none. */
    public long crossSiteLimit() {
        return node.crossSiteLimit();
    }

    /** Sets the limit that {@link #crossSiteLimit()} returns. */
    public void crossSiteLimit(long bitsPerSecond) {
        node.crossSiteLimit(bitsPerSecond);
    }

    /** Returns the last {@code limit} entries of the event log, oldest first. */
    public List<JournalEntry> journal(int limit) {
        List<JournalEntry> entries = JournalEntries.of(group.journal(), group.takeovers());
        return entries.subList(Math.max(0, entries.size() - limit), entries.size());
    }

    /** Returns the group's members, sorted by name. */
    public CompletionStage<List<MemberLine>> members() {
        // A node that has left the group cannot measure round trips, but can still list the members.
        return group.roundTrips()
                .exceptionally(_ -> new TreeMap<>())
                .thenApplyAsync(this::memberLines, node.system().executionContext());
    }

    private List<MemberLine> memberLines(Map<String, RoundTrip> roundTrips) {
        Instant now = Instant.now();
        Set<String> withKnownLabels = group.membersWithKnownLabels();
        Map<String, NodeRole> roles = group.roles();
        Map<String, String> sites = group.sites();
        Map<String, String> versions = group.memberVersions();
        Map<String, Reachability> reachability = TreeReports.reachability(group);
        return group.members().stream()
                .map(member -> MemberLine.of(
                        member,
                        now,
                        roundTrips.get(member.name()),
                        withKnownLabels.contains(member.name()),
                        roles.get(member.name()),
                        sites.get(member.name()),
                        versions.get(member.name()),
                        reachability.get(member.name())))
                .toList();
    }

    public GroupMember group() {
        return group;
    }

    /** Returns the names of the state tables that are not empty. */
    public List<String> tables() {
        return group.tables();
    }

    /**
     * Returns a state table.
     *
     * @throws dev.banyan.overlay.OverlayException if the table name is invalid
     */
    public StateTable<byte[]> stateTable(String table) {
        return group.state(table, TopicCodec.bytes());
    }

    /**
     * Returns the interface for asking and answering queries on a topic.
     *
     * @throws dev.banyan.overlay.OverlayException if the topic name is invalid
     */
    public Questions<byte[], byte[]> questions(String topic) {
        return group.questions(topic, TopicCodec.bytes(), TopicCodec.bytes());
    }

    /** Completes when the node has left its group. */
    public CompletionStage<?> whenLeft() {
        return group.lifecycle().stopped();
    }

    public CompletionStage<Health> health() {
        return health.check();
    }

    /** Completes when the node's actors have responded, whether or not the node is in its cluster. */
    public CompletionStage<Health> liveness() {
        return node.cluster().thenApply(_ -> new Health(true, List.of()));
    }

    /**
     * Reloads the configuration and applies the settings that need no restart. If the configuration is invalid, nothing
     * changes and the stage fails with an {@link dev.banyan.overlay.OverlayException}.
     *
     * <p>Runs on a new thread, because reading files and testing certificates blocks.
     */
    public CompletionStage<ReloadReport> reload() {
        return CompletableFuture.supplyAsync(reload, task -> startThread("reload", task));
    }

    /** Returns the revocations that the node knows, oldest first. */
    public List<RevocationLine> revocations() {
        return node.trust().tls().stream()
                .flatMap(tls -> tls.trust().revocations().stream())
                .map(one -> new RevocationLine(
                        one.name(), one.at().truncatedTo(ChronoUnit.SECONDS).toString(), one.replaced()))
                .toList();
    }

    /**
     * Enforces a revocation, sends it to the nodes that have not confirmed it, and reports the progress. Idempotent.
     *
     * @param record the revocation as {@code banyan revoke} writes it; the stage fails with an {@link
     *     dev.banyan.overlay.OverlayException} if it is invalid
     */
    public CompletionStage<RevocationReport> revoke(String record) {
        DurableRecord parsed;
        try {
            parsed = RecordCodec.fromText(record);
        } catch (IllegalArgumentException e) {
            return CompletableFuture.failedStage(
                    new OverlayException("the record is not one that 'banyan revoke' has written: " + e.getMessage()));
        }
        return node.trust()
                .revocations()
                .revoke(parsed)
                .thenApply(result -> new RevocationReport(
                        result.revocation().name(),
                        result.revocation().at().truncatedTo(ChronoUnit.SECONDS).toString(),
                        result.progress().attempted(),
                        result.progress().confirmed(),
                        result.progress().unconfirmed(),
                        result.progress().unreachable(),
                        List.of()));
    }

    /** Starts a graceful shutdown and returns immediately. Idempotent. */
    public void leave() {
        LOG.info("leaving gracefully, as requested through the admin API ('banyan leave')");
        startThread("leave", node::close);
    }

    private void startThread(String purpose, Runnable task) {
        Thread.ofPlatform()
                .name("banyan-" + node.name() + "-" + purpose)
                .daemon()
                .start(task);
    }

    public TransferBackend transfers() {
        return transfers;
    }

    public TopicBackend topics() {
        return topics;
    }

    public ClientDeployments deployments() {
        return group.deploymentService().api();
    }

    public NodeImages images() {
        return images;
    }

    public StorageBackend storage() {
        return new StorageBackend(node, group);
    }
}
