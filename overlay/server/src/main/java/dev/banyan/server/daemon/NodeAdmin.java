package dev.banyan.server.daemon;

import dev.banyan.overlay.MemberInfo;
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
import dev.banyan.server.admin.AdminBackend;
import dev.banyan.server.admin.StorageBackend;
import dev.banyan.server.admin.TopicBackend;
import dev.banyan.server.admin.image.NodeImages;
import dev.banyan.server.admin.json.Health;
import dev.banyan.server.admin.json.JournalEntry;
import dev.banyan.server.admin.json.Reachability;
import dev.banyan.server.admin.json.ReloadReport;
import dev.banyan.server.admin.json.RevocationLine;
import dev.banyan.server.admin.json.RevocationReport;
import dev.banyan.server.admin.json.TreeReport;
import dev.banyan.server.admin.json.WhyReport;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements the admin API's backend for a standalone node. Thread-safe. */
final class NodeAdmin implements AdminBackend {
    private static final Logger LOG = LoggerFactory.getLogger(NodeAdmin.class);

    private final OverlayNode node;
    private final GroupMember group;
    private final NodeImages images;
    private final Supplier<ReloadReport> reload;
    private final NodeTransfers transfers;
    private final TopicBackend topics;
    private final HealthProbe health;

    /** @param reload reloads the configuration; may block */
    NodeAdmin(OverlayNode node, GroupMember group, NodeImages images, Supplier<ReloadReport> reload) {
        this.node = node;
        this.group = group;
        this.images = images;
        this.reload = reload;
        this.transfers = new NodeTransfers(node, group);
        this.topics = new NodeTopics(node.settings(), group);
        this.health = new HealthProbe(node, group);
        health.pollUntilStopped();
    }

    @Override
    public CompletionStage<NodeStatus> status() {
        return node.status(group);
    }

    @Override
    public CompletionStage<TreeReport> tree() {
        return TreeReports.survey(group);
    }

    @Override
    public Optional<CompletionStage<WhyReport>> explainParent(String member) {
        return group.askLastChange(member)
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
    public Map<String, Reachability> reachability() {
        return TreeReports.reachability(group);
    }

    @Override
    public Map<String, String> sites() {
        return group.sites();
    }

    @Override
    public List<JournalEntry> journal(int limit) {
        List<JournalEntry> entries = JournalEntries.of(group.journal(), group.takeovers());
        return entries.subList(Math.max(0, entries.size() - limit), entries.size());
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
    public StateTable<byte[]> stateTable(String table) {
        return group.state(table, TopicCodec.bytes());
    }

    @Override
    public Questions<byte[], byte[]> questions(String topic) {
        return group.questions(topic, TopicCodec.bytes(), TopicCodec.bytes());
    }

    @Override
    public CompletionStage<?> whenLeft() {
        return group.lifecycle().stopped();
    }

    @Override
    public CompletionStage<Health> health() {
        return health.check();
    }

    @Override
    public CompletionStage<Health> liveness() {
        return node.cluster().thenApply(_ -> new Health(true, List.of()));
    }

    /** Reloads the configuration on a new thread, because reading files and testing certificates blocks. */
    @Override
    public CompletionStage<ReloadReport> reload() {
        return CompletableFuture.supplyAsync(reload, task -> startThread("reload", task));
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

    @Override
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

    @Override
    public NodeTransfers transfers() {
        return transfers;
    }

    @Override
    public TopicBackend topics() {
        return topics;
    }

    @Override
    public ClientDeployments deployments() {
        return group.deploymentService().api();
    }

    @Override
    public NodeImages images() {
        return images;
    }

    @Override
    public StorageBackend storage() {
        return new NodeDisks(node, group);
    }
}
