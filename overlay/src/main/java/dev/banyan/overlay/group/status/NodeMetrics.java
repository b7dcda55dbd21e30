package dev.banyan.overlay.group.status;

import dev.banyan.overlay.Metric;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Derives a node's metrics from its status. Names and units follow the Prometheus conventions; names and labels are
 * a public interface and never change.
 */
public final class NodeMetrics {
    private final MetricList list = new MetricList();

    private NodeMetrics() {}

    /** Returns the metrics of a standalone node, which is in exactly one group. */
    public static List<Metric> of(NodeStatus status) {
        NodeMetrics metrics = new NodeMetrics();
        metrics.addUptime(status.uptimeSeconds());
        metrics.addNode(status);
        new GroupMetrics(metrics.list).add(status);
        return metrics.list.all();
    }

    /**
     * Returns the metrics of a node in any number of groups. Per-group metrics have the label "group".
     *
     * @param groups the status of the node in each of its groups; if empty, only the uptime is returned
     */
    public static List<Metric> of(double uptimeSeconds, List<NodeStatus> groups) {
        NodeMetrics metrics = new NodeMetrics();
        metrics.addUptime(uptimeSeconds);
        groups.stream().findFirst().ifPresent(metrics::addNode);
        groups.forEach(status -> {
            metrics.list.setCommonLabel("group", status.group());
            new GroupMetrics(metrics.list).add(status);
        });
        return metrics.list.all();
    }

    private void addUptime(double seconds) {
        list.gauge("banyan_uptime_seconds", "Time since the node started.", seconds);
    }

    private void addNode(NodeStatus status) {
        list.counter(
                "banyan_pauses",
                "Process pauses longer than banyan.local-pause (250 ms by default), for example for garbage"
                        + " collection.",
                status.pauses().count());
        list.counter(
                "banyan_pause_seconds",
                "Total duration of process pauses.",
                status.pauses().seconds());
        add(status.membership());
        add(status.traffic());
        list.gauge(
                "banyan_cross_site_limit_bits_per_second",
                "Limit on file data into and out of the node's site. 0 means no limit.",
                status.site().limitBitsPerSecond());
        if (status.certificate() != null) {
            add(status.certificate());
        }
        if (status.signatures() != null) {
            list.counters(
                    "banyan_signatures_rejected",
                    "Messages that the node rejected because they were forged, altered, replayed, unsigned or from a node that is"
                            + " not permitted, by kind: state, query, response, report, topic or store.",
                    "kind",
                    status.signatures().rejected());
        }
        add(status.fetched());
        add(status.resources());
    }

    private void add(NodeStatus.Certificate certificate) {
        list.gauge(
                "banyan_revoked_names",
                "Node names for which the node knows a revocation.",
                certificate.revokedNames());
        NodeStatus.Renewal renewal = certificate.renewal();
        list.gauge(
                "banyan_certificate_renewal_overdue_seconds",
                "Time for which the node's certificate has been due for renewal by the issuer. 0 if it is not due, or there is no issuer.",
                renewal == null ? 0 : renewal.overdueSeconds());
    }

    private void add(NodeStatus.Membership membership) {
        list.gauge(
                "banyan_cluster_joined",
                "1 if the node is a member of its cluster or, as an edge node, has been admitted, else 0.",
                membership.state().equals("MEMBER") ? 1 : 0);
        list.gauges(
                "banyan_cluster_members",
                "Cluster members known to the node, including itself, by Pekko Cluster status (Joining,"
                        + " WeaklyUp, Up, Leaving, Exiting, Down). An edge node reports only itself, as Edge.",
                "status",
                membership.members().stream()
                        .collect(
                                Collectors.groupingBy(NodeStatus.Member::status, TreeMap::new, Collectors.counting())));
        list.gauge(
                "banyan_cluster_members_unreachable",
                "Cluster members that are unreachable.",
                membership.members().stream().filter(m -> !m.reachable()).count());
    }

    private void add(NodeStatus.Traffic traffic) {
        list.counters(
                "banyan_link_sent_bytes",
                "Bytes sent over links, including headers, by kind of link: tree (topics, state and"
                        + " announcements) or bulk (file data).",
                "kind",
                Map.of("tree", traffic.treeBytesSent(), "bulk", traffic.bulkBytesSent()));
        list.counter(
                "banyan_link_received_bytes", "Bytes received over links, including headers.", traffic.bytesReceived());
        list.counters(
                "banyan_link_ends",
                "Links that were closed or rejected, by reason, such as CLOSED_BY_PEER, CONNECTION_LOST,"
                        + " SILENT or TLS_FAILED.",
                "reason",
                traffic.linkEnds());
        list.counter(
                "banyan_link_protocol_errors",
                "Links that the node closed because the peer violated the protocol.",
                traffic.protocolErrors());
        list.counter(
                "banyan_link_distrusted",
                "Connections that failed because a certificate was rejected or only one side uses TLS.",
                traffic.distrusted());
        list.counter(
                "banyan_messages_ignored",
                "Messages that the node ignored because their type belongs to a later version.",
                traffic.messagesIgnored());
        list.gauges(
                "banyan_limit_bits_per_second",
                "Bandwidth limits for transfers: up (all sending), down (all receiving) and source (sending"
                        + " as a source). 0 means no limit.",
                "of",
                Map.of(
                        "up", traffic.upLimitBitsPerSecond(),
                        "down", traffic.downLimitBitsPerSecond(),
                        "source", traffic.sourceLimitBitsPerSecond()));
    }

    private void add(NodeStatus.Fetched fetched) {
        list.counters(
                "banyan_fetched_bytes",
                "Downloaded bytes served to the node's clients, by where they came from: store (the local"
                        + " cache), group (other members) or origin. Excludes responses that the registry mirror only"
                        + " relays.",
                "from",
                Map.of(
                        "store", fetched.fromStore(),
                        "group", fetched.fromGroup(),
                        "origin", fetched.fromOrigin()));
    }

    private void add(NodeStatus.Resources resources) {
        Map<Map<String, String>, Long> free = new LinkedHashMap<>();
        Map<Map<String, String>, Long> size = new LinkedHashMap<>();
        Map<Map<String, String>, Long> reserve = new LinkedHashMap<>();
        resources.disks().forEach(disk -> {
            Map<String, String> labels = Map.of("use", disk.use(), "directory", disk.directory());
            free.put(labels, disk.freeBytes());
            size.put(labels, disk.sizeBytes());
            reserve.put(labels, disk.reserveBytes());
        });
        list.gauges(
                "banyan_disk_free_bytes",
                "Usable space on the file system of a directory, by the directory's use: received, state,"
                        + " fetched or spool.",
                free);
        list.gauges("banyan_disk_size_bytes", "Size of the file system of a directory.", size);
        list.gauges(
                "banyan_disk_reserve_bytes",
                "Free space that the node leaves on the file system of a directory.",
                reserve);
        list.gauges(
                "banyan_stored_bytes",
                "Disk space that the node uses, by kind. It is measured at most once a minute.",
                "kind",
                resources.storedBytes());
        list.gauge(
                "banyan_disk_tasks",
                "Disk reads, writes and verifications that are queued or running.",
                resources.diskTasks());
        if (resources.bufferBytes() >= 0) {
            list.gauge(
                    "banyan_buffer_memory_bytes",
                    "Direct memory used by network and file buffers.",
                    resources.bufferBytes());
            list.gauge(
                    "banyan_buffer_memory_limit_bytes",
                    "Maximum direct memory for buffers. Links fail when it is exhausted.",
                    resources.bufferLimitBytes());
        }
        list.counter(
                "banyan_event_loop_stalls",
                "Times that an event loop was late by 0.1 s or more.",
                resources.loopStalls());
        list.counter(
                "banyan_event_loop_stall_seconds",
                "Total duration of event loop stalls of 0.1 s or more.",
                resources.loopStallSeconds());
        list.gauges(
                "banyan_certificate_end_timestamp_seconds",
                "Expiry time, in seconds since the Unix epoch, of the node's certificate (node) and of its"
                        + " CA's (authority).",
                "of",
                resources.certificateEnds());
        list.gauges(
                "banyan_certificate_start_timestamp_seconds",
                "Start of validity, in seconds since the Unix epoch, of the node's certificate (node) and of"
                        + " its CA's (authority). The lifetime is the expiry time minus this value.",
                "of",
                resources.certificateStarts());
    }
}
