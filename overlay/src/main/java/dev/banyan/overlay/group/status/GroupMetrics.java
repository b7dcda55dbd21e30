package dev.banyan.overlay.group.status;

import dev.banyan.overlay.TopicStats;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/** Adds a node's metrics for one group to a {@link MetricList}: tree, transfers, topics and deployments. */
record GroupMetrics(MetricList metrics) {
    private static final double MILLIS_PER_SECOND = 1e3;

    void add(NodeStatus status) {
        metrics.info(
                "banyan_node",
                "Names of the node, its cluster and its group.",
                Map.of("name", status.name(), "cluster", status.cluster(), "group", status.group()));
        metrics.gauges(
                "banyan_group_members",
                "Members of the group known to the node, including itself, by role (core, edge).",
                "role",
                status.groupMembers());
        add(status.place());
        add(status.topics());
        addSlowReceivers(status.slow());
        addTransfers(status);
        addDeployments(status.deployments());
        add(status.durable());
        add(status.progress());
        metrics.counters(
                "banyan_transfer_cross_site_bytes",
                "File bytes exchanged with members in other sites, by direction (sent, received).",
                "direction",
                Map.of(
                        "sent",
                        status.site().crossSiteBytesSent(),
                        "received",
                        status.site().crossSiteBytesReceived()));
    }

    private void add(NodeStatus.Place place) {
        metrics.gauge(
                "banyan_tree_attached",
                "1 if the node has received a recent root heartbeat, else 0.",
                place.attached() ? 1 : 0);
        metrics.gauge(
                "banyan_tree_children",
                "Number of the node's children.",
                place.children().size());
        metrics.gauge("banyan_tree_fan_out", "Maximum number of children that the node accepts.", place.fanOut());
        metrics.gauge(
                "banyan_tree_subtree_members",
                "Descendants of the node. On the root, this counts all other members of the group.",
                place.subtreeMembers());
        metrics.gauge(
                "banyan_tree_parent_rtt_seconds",
                "Round-trip time to the parent; 0 on the root.",
                place.parentRttMillis() / MILLIS_PER_SECOND);
        metrics.gauge(
                "banyan_tree_delay_to_root_seconds",
                "Estimated one-way delay from the root along the tree.",
                place.delayToRootMillis() / MILLIS_PER_SECOND);
    }

    private void addSlowReceivers(List<NodeStatus.Slow> receivers) {
        Map<Map<String, String>, Long> slow = new LinkedHashMap<>();
        receivers.forEach(
                s -> slow.put(Map.of("topic", s.topic(), "receiver", s.receiver(), "policy", s.policy()), s.count()));
        metrics.counters(
                "banyan_slow_receivers",
                "Times that a tree neighbour or a local subscriber was too slow for a topic, by slow-subscriber policy: DEMOTE, BLOCK or DISCONNECT.",
                slow);
    }

    private void addTransfers(NodeStatus status) {
        metrics.gauge("banyan_transfers_running", "Transfers in progress on the node.", status.transfersRunning());
        metrics.gauge(
                "banyan_transfers_kept",
                "Completed transfers that the node still serves to members that join late.",
                status.transfersKept());
        NodeStatus.TransferEnds ends = status.transferEnds();
        Map<Map<String, String>, Long> counts = new LinkedHashMap<>();
        ends.sent().forEach((outcome, count) -> counts.put(outcomeLabels("source", outcome), count));
        ends.received().forEach((outcome, count) -> counts.put(outcomeLabels("receiver", outcome), count));
        metrics.counters(
                "banyan_transfers_ended",
                "Finished transfers, by role (source, receiver) and outcome: complete, partial (some"
                        + " recipients did not receive the file), nobody (no recipients), cancelled or failed.",
                counts);
    }

    private void addDeployments(List<NodeStatus.Deployment> deployments) {
        metrics.gauges(
                "banyan_deployment_generation",
                "Generation of a deployment that the node follows.",
                "deployment",
                byName(deployments, NodeStatus.Deployment::generation));
        metrics.gauges(
                "banyan_deployment_behind",
                "1 if the node neither runs the desired version of a deployment nor waits for its wave, or has drifted, else 0.",
                "deployment",
                byName(deployments, one -> one.behind() ? 1 : 0));
        metrics.gauges(
                "banyan_deployment_unhealthy",
                "1 if the node runs the desired version of a deployment, but its health check fails, else 0.",
                "deployment",
                byName(deployments, one -> one.unhealthy() ? 1 : 0));
        metrics.gauges(
                "banyan_deployment_rollout_unfinished",
                "1 while the rollout of a deployment is running or paused, else 0.",
                "deployment",
                byName(deployments, one -> one.unfinished() ? 1 : 0));
    }

    private static Map<String, Number> byName(
            List<NodeStatus.Deployment> deployments, Function<NodeStatus.Deployment, Number> value) {
        Map<String, Number> values = new LinkedHashMap<>();
        deployments.forEach(one -> values.put(one.name(), value.apply(one)));
        return values;
    }

    private static Map<String, String> outcomeLabels(String role, String outcome) {
        return Map.of("role", role, "outcome", outcome.toLowerCase(Locale.ROOT));
    }

    private void add(NodeStatus.Progress progress) {
        metrics.counters(
                "banyan_transfer_saved_bytes",
                "File bytes that the node did not have to receive, by cause (compression, reuse, patch).",
                "cause",
                progress.savedBytes());
        metrics.counters(
                "banyan_transfer_unpatched",
                "Transfers that the node received without a patch, by reason.",
                "reason",
                progress.notPatched());
        metrics.gauge(
                "banyan_transfer_missing_bytes",
                "Bytes that remain to be received in incoming transfers.",
                progress.missingBytes());
        metrics.gauge(
                "banyan_transfer_waiting_receivers",
                "Unfinished recipients, summed over the transfers of which the node is the source.",
                progress.waitingReceivers());
        metrics.gauge(
                "banyan_transfer_idle_seconds",
                "Longest time since a running transfer made progress on this node or, if the node is its"
                        + " source, on any recipient.",
                progress.idleSeconds());
        metrics.counter(
                "banyan_transfer_received_bytes",
                "File bytes received, including duplicates.",
                progress.receivedBytes());
        metrics.counter(
                "banyan_transfer_duplicate_bytes", "File bytes received more than once.", progress.duplicateBytes());
        metrics.counter(
                "banyan_transfer_rejected_chunks",
                "Chunks that failed verification and were requested again.",
                progress.rejectedChunks());
    }

    private void add(DurableStatus durable) {
        DurableStatus.Store store = durable.store();
        if (store != null) {
            metrics.gauge(
                    "banyan_durable_store_failing",
                    "1 while the node's store of durable topics cannot be opened, written or read, else 0.",
                    store.failure().isEmpty() ? 0 : 1);
            metrics.counter(
                    "banyan_durable_store_failures", "Failed reads and writes of the node's store.", store.failures());
            metrics.gauge(
                    "banyan_durable_store_damaged",
                    "1 while the node keeps a damaged database that it has replaced, else 0.",
                    store.damagedCopy().isEmpty() ? 0 : 1);
        }
        if (!durable.lags().isEmpty()) {
            metrics.gauges(
                    "banyan_durable_lag_messages",
                    "Messages that a durable name of the node has not processed. A scrape starts a measurement, at most once a minute, and later scrapes show the result.",
                    "name",
                    durable.lags());
        }
    }

    private void add(TopicStats topics) {
        metrics.gauge("banyan_topics", "Topics known to the node.", topics.topics());
        metrics.gauge("banyan_streams", "Topic streams known to the node, one per publisher.", topics.streams());
        metrics.gauge("banyan_publishers", "Open publishers on the node.", topics.publishers());
        metrics.gauge("banyan_subscriptions", "Open subscriptions on the node.", topics.subscriptions());
        metrics.gauge(
                "banyan_stream_memory_bytes", "Memory used or reserved for topic messages.", topics.memoryBytes());
        metrics.gauge(
                "banyan_stream_memory_limit_bytes",
                "Maximum memory for topic messages (banyan.live.memory).",
                topics.memoryLimitBytes());
        metrics.counter(
                "banyan_demotions",
                "Times that the node demoted a slow child or subscriber, so that it no longer applies back-pressure.",
                topics.demotions());
        metrics.counter(
                "banyan_stream_refusals",
                "Streams, topics and subscriptions rejected because a limit was reached.",
                topics.refused());
        metrics.counter(
                "banyan_stream_duplicate_bytes", "Topic bytes received more than once.", topics.duplicateBytes());
        metrics.counter(
                "banyan_stream_stray_bytes",
                "Topic bytes received and discarded because the node did not need them.",
                topics.strayBytes());
        metrics.counter(
                "banyan_stream_protocol_errors",
                "Links that the node closed because the peer violated the topic protocol.",
                topics.protocolErrors());
        metrics.counter(
                "banyan_stream_upstream_changes",
                "Times that the node switched a topic stream to another upstream neighbour.",
                topics.upstreamChanges());
    }
}
