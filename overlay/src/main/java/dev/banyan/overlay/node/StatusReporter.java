package dev.banyan.overlay.node;

import dev.banyan.overlay.ClusterView;
import dev.banyan.overlay.FetchedContent.From;
import dev.banyan.overlay.Metric;
import dev.banyan.overlay.NodeLimits;
import dev.banyan.overlay.NodeRole;
import dev.banyan.overlay.TopicStats;
import dev.banyan.overlay.TransferStatus;
import dev.banyan.overlay.TreeSnapshot;
import dev.banyan.overlay.files.fetch.ServedBytes;
import dev.banyan.overlay.files.transfers.TransferActivity;
import dev.banyan.overlay.group.status.JsonNumbers;
import dev.banyan.overlay.group.status.NodeMetrics;
import dev.banyan.overlay.group.status.NodeStatus;
import dev.banyan.overlay.net.link.LinkCounters;
import dev.banyan.overlay.net.link.LoopStalls;
import dev.banyan.overlay.net.security.CertificateWatch;
import dev.banyan.overlay.net.security.Expiry;
import dev.banyan.overlay.net.security.MessageSignatures;
import dev.banyan.overlay.net.security.NodeTls;
import dev.banyan.overlay.node.config.NodeSettings;
import dev.banyan.overlay.node.member.GroupMember;
import dev.banyan.overlay.node.time.RunningClock;
import dev.banyan.tree.protocol.NodeId;
import io.netty.util.internal.PlatformDependent;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Assembles a node's status and metrics. Thread-safe. */
final class StatusReporter {
    private static final double NANOS_PER_SECOND = 1e9;

    private final OverlayNode node;
    private final Collection<GroupMember> groups;
    private final DiskSpace disks;

    /** @param groups a live view of the node's groups */
    StatusReporter(OverlayNode node, Collection<GroupMember> groups) {
        this.node = node;
        this.groups = groups;
        this.disks = new DiskSpace(this::directories, () -> node.settings().storage());
    }

    /** Returns the directories that the node writes to, mapped to their purposes. */
    private SortedMap<Path, String> directories() {
        NodeSettings settings = node.settings();
        SortedMap<Path, String> directories = new TreeMap<>();
        settings.stateDirectory().ifPresent(path -> directories.put(path, "state"));
        settings.origin().directory().ifPresent(path -> directories.put(path, "fetched"));
        settings.send().spool().directory().ifPresent(path -> directories.put(path, "spool"));
        groups.forEach(group -> group.receiveDirectory().ifPresent(path -> directories.put(path, "received")));
        return directories;
    }

    /** See {@link dev.banyan.overlay.Overlay#metrics}. */
    CompletionStage<List<Metric>> metrics() {
        groups.forEach(group -> group.durableTopics().measureLags());
        List<CompletableFuture<NodeStatus>> reports = groups.stream()
                .sorted(Comparator.comparing(GroupMember::name))
                .map(group -> status(group).toCompletableFuture())
                .toList();
        return CompletableFuture.allOf(reports.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> NodeMetrics.of(
                        uptimeSeconds(),
                        reports.stream().map(CompletableFuture::join).toList()));
    }

    private double uptimeSeconds() {
        return node.uptime().toNanos() / NANOS_PER_SECOND;
    }

    CompletionStage<NodeStatus> status(GroupMember group) {
        CompletableFuture<ClusterView> cluster = node.cluster().toCompletableFuture();
        CompletableFuture<TreeSnapshot> tree = group.tree().toCompletableFuture();
        CompletableFuture<TopicStats> topics = group.topicStats().toCompletableFuture();
        CompletableFuture<List<NodeStatus.Disk>> diskSpace = disks.measure().toCompletableFuture();
        CompletableFuture<SortedMap<String, Long>> storageUsage = node.storage().recentUsage();
        CompletableFuture<List<String>> unreachablePeers =
                group.unreachablePeers().toCompletableFuture();
        return CompletableFuture.allOf(cluster, tree, topics, diskSpace, unreachablePeers, storageUsage)
                .thenApply(_ -> status(
                        group,
                        cluster.join(),
                        tree.join(),
                        topics.join(),
                        resources(diskSpace.join(), storageUsage.join()),
                        unreachablePeers.join()));
    }

    private NodeStatus status(
            GroupMember group,
            ClusterView cluster,
            TreeSnapshot tree,
            TopicStats topics,
            NodeStatus.Resources resources,
            List<String> unreachablePeers) {
        List<TransferStatus> transfers = group.transfers();
        List<TransferStatus.State> states =
                transfers.stream().map(TransferStatus::state).toList();
        long running = states.stream()
                .filter(state -> state != TransferStatus.State.COMPLETE && state != TransferStatus.State.ENDED)
                .count();
        return new NodeStatus(
                node.name(),
                node.settings().cluster(),
                group.name(),
                ProcessHandle.current().pid(),
                node.id().incarnation(),
                node.controlAddress(),
                node.dataAddress(),
                uptimeSeconds(),
                pauses(node.pauses()),
                membership(group.name(), cluster, tree),
                treePosition(tree),
                traffic(),
                topics,
                group.slowReceivers().stream()
                        .map(s -> new NodeStatus.Slow(
                                s.topic(), s.receiver(), s.policy().name(), s.count()))
                        .toList(),
                (int) running,
                Collections.frequency(states, TransferStatus.State.COMPLETE),
                group.history().outcomeCounts(),
                fetched(node.servedBytes()),
                progress(transfers, group.history().activity()),
                resources,
                certificate().orElse(null),
                (node.id().isEdge() ? NodeRole.EDGE : NodeRole.CORE).text(),
                countByRole(group.roles().values()),
                site(group),
                group.deploymentSummary(),
                unreachablePeers,
                group.durableTopics().status(),
                node.signatures().canSign() ? signatures(group) : null);
    }

    private NodeStatus.Signatures signatures(GroupMember group) {
        MessageSignatures signatures = node.signatures();
        SortedMap<String, Long> rejected = new TreeMap<>();
        for (MessageSignatures.Kind kind : MessageSignatures.Kind.values()) {
            rejected.put(kind.label(), signatures.rejections(kind));
        }
        return new NodeStatus.Signatures(
                true,
                rejected,
                group.unsignedMembers(),
                group.durableTopics().storedPatterns(),
                node.settings()
                        .topic()
                        .permissions()
                        .unknownNames(
                                group.memberIds().stream().map(NodeId::name).toList()),
                group.topicsRestrictedElsewhere());
    }

    private NodeStatus.SiteStatus site(GroupMember group) {
        TransferActivity.Metrics activity = group.history().activity();
        return new NodeStatus.SiteStatus(
                group.sites().getOrDefault(node.name(), ""),
                node.crossSiteLimit(),
                activity.crossSiteSentBytes(),
                activity.crossSiteReceivedBytes());
    }

    private static SortedMap<String, Integer> countByRole(Collection<NodeRole> roles) {
        SortedMap<String, Integer> counts = new TreeMap<>();
        for (NodeRole role : NodeRole.values()) {
            counts.put(role.text(), Collections.frequency(roles, role));
        }
        return counts;
    }

    Optional<NodeStatus.Certificate> certificate() {
        return node.certificateWatch()
                .map(watch -> certificate(watch, node.trust().tls().orElseThrow()));
    }

    private NodeStatus.Certificate certificate(CertificateWatch watch, NodeTls tls) {
        Expiry expiry = watch.expiry();
        Instant now = Instant.now();
        return new NodeStatus.Certificate(
                expiry.subject(),
                expiry.at().toString(),
                expiry.daysLeft(now),
                expiry.needsRenewal(now),
                watch.loadError().orElse(null),
                tls.signer().certificate().getSerialNumber().toString(16),
                node.trust()
                        .renewalStatus()
                        .map(status -> new NodeStatus.Renewal(
                                status.issuer(),
                                status.due().truncatedTo(ChronoUnit.SECONDS).toString(),
                                Math.max(0, Duration.between(status.due(), now).toSeconds()),
                                status.problem().orElse(null)))
                        .orElse(null),
                tls.trust().revokedNameCount(),
                node.trust().revocationMessage().orElse(null));
    }

    private static NodeStatus.Fetched fetched(ServedBytes served) {
        return new NodeStatus.Fetched(served.total(From.STORE), served.total(From.GROUP), served.total(From.ORIGIN));
    }

    private static SortedMap<String, Long> byName(Map<? extends Enum<?>, Long> counts) {
        SortedMap<String, Long> named = new TreeMap<>();
        counts.forEach((constant, count) -> named.put(constant.name(), count));
        return named;
    }

    private static NodeStatus.Progress progress(List<TransferStatus> transfers, TransferActivity.Metrics activity) {
        long missingBytes = transfers.stream()
                .filter(t -> t.state() == TransferStatus.State.RECEIVING)
                .mapToLong(t -> t.fileBytes() - t.verifiedBytes())
                .sum();
        int unfinishedRecipients = transfers.stream()
                .filter(t -> t.state() == TransferStatus.State.SENDING)
                .flatMap(t -> t.receivers().stream())
                .mapToInt(r -> r.members() - r.verified() - r.failed())
                .sum();
        return new NodeStatus.Progress(
                missingBytes,
                unfinishedRecipients,
                activity.idle().toNanos() / NANOS_PER_SECOND,
                activity.receivedBytes(),
                activity.duplicateBytes(),
                activity.rejectedChunks(),
                activity.savedBytes(),
                activity.notPatched());
    }

    private NodeStatus.Resources resources(List<NodeStatus.Disk> diskSpace, SortedMap<String, Long> storageUsage) {
        LoopStalls stalls = node.linkCounters().stalls();
        SortedMap<String, Expiry> certificates = new TreeMap<>();
        node.trust().tls().map(NodeTls::expiries).ifPresent(expiries -> {
            certificates.put("node", expiries.own());
            expiries.authority().ifPresent(expiry -> certificates.put("authority", expiry));
        });
        return new NodeStatus.Resources(
                diskSpace,
                node.diskTaskCount(),
                PlatformDependent.usedDirectMemory(),
                PlatformDependent.maxDirectMemory(),
                stalls.count(),
                stalls.nanos() / NANOS_PER_SECOND,
                epochSeconds(certificates, Expiry::at),
                epochSeconds(certificates, Expiry::since),
                storageUsage);
    }

    private static SortedMap<String, Long> epochSeconds(
            SortedMap<String, Expiry> certificates, Function<Expiry, Instant> time) {
        SortedMap<String, Long> seconds = new TreeMap<>();
        certificates.forEach((certificateKind, expiry) ->
                seconds.put(certificateKind, time.apply(expiry).getEpochSecond()));
        return seconds;
    }

    private static NodeStatus.Pauses pauses(RunningClock.Pauses pauses) {
        return new NodeStatus.Pauses(pauses.count(), pauses.nanos() / NANOS_PER_SECOND);
    }

    private static NodeStatus.Membership membership(String group, ClusterView view, TreeSnapshot tree) {
        boolean alone = tree.parent().isEmpty() && tree.children().isEmpty();
        boolean othersAreInOtherGroups =
                !view.otherGroups().isEmpty() && !view.otherGroups().contains(group);
        return new NodeStatus.Membership(
                view.state().name(),
                alone && othersAreInOtherGroups
                        ? "no other node is in group " + group + " (known groups: "
                                + String.join(", ", view.otherGroups()) + "); check banyan.group"
                        : view.detail(),
                view.seeds(),
                view.members().stream()
                        .map(m -> new NodeStatus.Member(m.name(), m.address(), m.status(), m.reachable(), m.version()))
                        .toList());
    }

    private static NodeStatus.Place treePosition(TreeSnapshot tree) {
        return new NodeStatus.Place(
                tree.root().orElse(null),
                tree.parent().orElse(null),
                tree.attached(),
                JsonNumbers.millis(tree.parentRtt()),
                JsonNumbers.millis(tree.delayToRoot()),
                JsonNumbers.orNull(tree.coordinateErrorP50()),
                tree.fanOut(),
                tree.children().stream().map(TreeSnapshot.Child::name).toList(),
                tree.subtree().size());
    }

    private NodeStatus.Traffic traffic() {
        LinkCounters counters = node.linkCounters();
        NodeLimits limits = node.limits();
        return new NodeStatus.Traffic(
                counters.treeBytesSent(),
                counters.bulkBytesSent(),
                counters.bytesReceived(),
                limits.upBitsPerSecond(),
                limits.downBitsPerSecond(),
                limits.sourceBitsPerSecond(),
                byName(counters.ended()),
                counters.messagesIgnored() + node.unknownMessageCount(),
                counters.protocolErrors(),
                counters.distrusted());
    }
}
