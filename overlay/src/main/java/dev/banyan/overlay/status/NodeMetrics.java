package dev.banyan.overlay.status;

import dev.banyan.overlay.Metric;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** What a node tells of itself in figures, with the names and units that are usual with Prometheus. Names and labels never change. */
public final class NodeMetrics {
    private final MetricList all = new MetricList();

    private NodeMetrics() {}

    /** Of a node that is in one group. */
    public static List<Metric> of(NodeStatus status) {
        NodeMetrics metrics = new NodeMetrics();
        metrics.addUptime(status.uptimeSeconds());
        metrics.addNode(status);
        new GroupMetrics(metrics.all).add(status);
        return metrics.all.all();
    }

    /**
     * Of a node that may be in several groups or none. What concerns one of them has the label {@code group}.
     *
     * @param groups how the node stands, as each of its groups tells it; without any, only its uptime is told
     */
    public static List<Metric> of(double uptimeSeconds, List<NodeStatus> groups) {
        NodeMetrics metrics = new NodeMetrics();
        metrics.addUptime(uptimeSeconds);
        groups.stream().findFirst().ifPresent(metrics::addNode);
        groups.forEach(status -> {
            metrics.all.label("group", status.group());
            new GroupMetrics(metrics.all).add(status);
        });
        return metrics.all.all();
    }

    private void addUptime(double seconds) {
        all.gauge("banyan_uptime_seconds", "Time since the node started.", seconds);
    }

    private void addNode(NodeStatus status) {
        all.counter(
                "banyan_pauses",
                "How often the whole process stood still, as in a garbage collection.",
                status.pauses().count());
        all.counter(
                "banyan_pause_seconds",
                "Time that the whole process stood still.",
                status.pauses().seconds());
        add(status.membership());
        add(status.traffic());
        if (status.fetched() != null) {
            add(status.fetched());
        }
        if (status.resources() != null) {
            add(status.resources());
        }
    }

    private void add(NodeStatus.Membership membership) {
        all.gauge(
                "banyan_cluster_joined",
                "1 if the node is a member of its cluster, else 0.",
                membership.state().equals("MEMBER") ? 1 : 0);
        all.gauges(
                "banyan_cluster_members",
                "Members of the cluster that the node knows, itself included.",
                "status",
                membership.members().stream()
                        .collect(
                                Collectors.groupingBy(NodeStatus.Member::status, TreeMap::new, Collectors.counting())));
        all.gauge(
                "banyan_cluster_members_unreachable",
                "Members of the cluster that do not answer the node.",
                membership.members().stream().filter(m -> !m.reachable()).count());
    }

    private void add(NodeStatus.Traffic traffic) {
        all.counters(
                "banyan_link_sent_bytes",
                "Bytes sent over links, headers included.",
                "kind",
                Map.of("tree", traffic.treeBytesSent(), "bulk", traffic.bulkBytesSent()));
        all.counter(
                "banyan_link_received_bytes", "Bytes received over links, headers included.", traffic.bytesReceived());
        all.counters(
                "banyan_link_ends",
                "Links of the node that ended or were refused, by reason.",
                "reason",
                traffic.linkEnds());
        all.counter(
                "banyan_link_protocol_errors",
                "Links that the node ended because the other end broke the protocol.",
                traffic.protocolErrors());
        all.counter(
                "banyan_link_distrusted",
                "Connections that ended because one end did not trust the other's certificate, or had none.",
                traffic.distrusted());
        all.counter(
                "banyan_messages_ignored",
                "Messages of other nodes that the node does not know, since they are of a later version.",
                traffic.messagesIgnored());
        all.gauges(
                "banyan_limit_bits_per_second",
                "Most that the node may send (up), take (down) and send as a source of files; 0 for no limit.",
                "of",
                Map.of(
                        "up", traffic.upLimitBitsPerSecond(),
                        "down", traffic.downLimitBitsPerSecond(),
                        "source", traffic.sourceLimitBitsPerSecond()));
    }

    private void add(NodeStatus.Fetched fetched) {
        all.counters(
                "banyan_fetched_bytes",
                "Bytes that clients of the node got of content from outside the group, by where the node had them from: its store,"
                        + " other members of the group, or the origin itself.",
                "from",
                Map.of(
                        "store", fetched.fromStore(),
                        "group", fetched.fromGroup(),
                        "origin", fetched.fromOrigin()));
    }

    private void add(NodeStatus.Resources resources) {
        Map<Map<String, String>, Long> free = new LinkedHashMap<>();
        Map<Map<String, String>, Long> size = new LinkedHashMap<>();
        resources.disks().forEach(disk -> {
            Map<String, String> labels = Map.of("use", disk.use(), "directory", disk.directory());
            free.put(labels, disk.freeBytes());
            size.put(labels, disk.sizeBytes());
        });
        all.gauges(
                "banyan_disk_free_bytes",
                "Bytes that the node may still write to the file system of a directory, by what it keeps there.",
                free);
        all.gauges("banyan_disk_size_bytes", "Size of the file system of a directory of the node.", size);
        all.gauge(
                "banyan_disk_tasks",
                "Reads, writes and checks of files that the node has begun or that wait for the disk.",
                resources.diskTasks());
        if (resources.bufferBytes() >= 0) {
            all.gauge(
                    "banyan_buffer_memory_bytes",
                    "Memory outside the heap that buffers of links and files take.",
                    resources.bufferBytes());
            all.gauge(
                    "banyan_buffer_memory_limit_bytes",
                    "Most memory outside the heap that buffers may take; beyond it links fail.",
                    resources.bufferLimitBytes());
        }
        all.counter(
                "banyan_event_loop_stalls",
                "How often an event loop of the node was too busy for what was due, for 0.1 s or more.",
                resources.loopStalls());
        all.counter(
                "banyan_event_loop_stall_seconds",
                "Time for which event loops of the node were too busy for what was due, where that took 0.1 s or more.",
                resources.loopStallSeconds());
        all.gauges(
                "banyan_certificate_end_timestamp_seconds",
                "When certificates end, in seconds since the Unix epoch: that of the node, and that of the authority that issued it.",
                "of",
                resources.certificateEnds());
        all.gauges(
                "banyan_certificate_start_timestamp_seconds",
                "When the same certificates became valid, in seconds since the Unix epoch.",
                "of",
                Objects.requireNonNullElseGet(resources.certificateStarts(), TreeMap::new));
    }
}
