package dev.banyan.overlay.status;

import dev.banyan.overlay.TopicStats;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** What a node tells in figures of one of its groups: its place in the tree, transfers and topics. */
final class GroupMetrics {
    private static final double MILLIS = 1e3;

    private final MetricList all;

    GroupMetrics(MetricList all) {
        this.all = all;
    }

    void add(NodeStatus status) {
        all.info(
                "banyan_node",
                "The name of the node, its cluster and its group.",
                Map.of("name", status.name(), "cluster", status.cluster(), "group", status.group()));
        add(status.place());
        add(status.topics());
        addSlow(status.slow());
        addTransfers(status);
        if (status.progress() != null) {
            add(status.progress());
        }
    }

    private void add(NodeStatus.Place place) {
        all.gauge(
                "banyan_tree_attached",
                "1 if the node has heard from the root of its tree lately, else 0.",
                place.attached() ? 1 : 0);
        all.gauge(
                "banyan_tree_children",
                "Children of the node in the tree.",
                place.children().size());
        all.gauge("banyan_tree_fan_out", "Most children that the node takes in the tree.", place.fanOut());
        all.gauge(
                "banyan_tree_subtree_members",
                "Members below the node in the tree; at the root all others.",
                place.subtreeMembers());
        all.gauge(
                "banyan_tree_parent_rtt_seconds",
                "Round trip from the node to its parent in the tree; 0 at the root.",
                place.parentRttMillis() / MILLIS);
        all.gauge(
                "banyan_tree_delay_to_root_seconds",
                "Estimated delay of one way from the root to the node along the tree.",
                place.delayToRootMillis() / MILLIS);
    }

    private void addSlow(List<NodeStatus.Slow> receivers) {
        Map<Map<String, String>, Long> slow = new LinkedHashMap<>();
        receivers.forEach(
                s -> slow.put(Map.of("topic", s.topic(), "receiver", s.receiver(), "policy", s.policy()), s.count()));
        all.counters("banyan_slow_receivers", "How often a receiver was too slow for a topic.", slow);
    }

    private void addTransfers(NodeStatus status) {
        all.gauge(
                "banyan_transfers_running",
                "File transfers that are under way at the node.",
                status.transfersRunning());
        all.gauge(
                "banyan_transfers_kept",
                "File transfers that are complete at the node, which offers the file to members that come late.",
                status.transfersKept());
        NodeStatus.TransferEnds ends = status.transferEnds();
        if (ends != null) {
            Map<Map<String, String>, Long> counts = new LinkedHashMap<>();
            ends.sent().forEach((how, count) -> counts.put(ended("source", how), count));
            ends.received().forEach((how, count) -> counts.put(ended("receiver", how), count));
            all.counters(
                    "banyan_transfers_ended",
                    "File transfers that ended at the node, by its role in them and by outcome: complete, partial (some receivers do"
                            + " not have the file), nobody (there was no receiver), cancelled or failed.",
                    counts);
        }
    }

    private static Map<String, String> ended(String role, String how) {
        return Map.of("role", role, "outcome", how.toLowerCase(Locale.ROOT));
    }

    private void add(NodeStatus.Progress progress) {
        all.gauge(
                "banyan_transfer_missing_bytes",
                "Bytes that the node yet lacks of the files that others send to it.",
                progress.missingBytes());
        all.gauge(
                "banyan_transfer_waiting_receivers",
                "Receivers that do not have yet what the node sends, over all its transfers.",
                progress.waitingReceivers());
        all.gauge(
                "banyan_transfer_idle_seconds",
                "Longest time for which a transfer under way has brought nothing new to the node or, if the node sends the file, to any"
                        + " receiver.",
                progress.idleSeconds());
        all.counter(
                "banyan_transfer_received_bytes",
                "Bytes of files that the node received, duplicates included.",
                progress.receivedBytes());
        all.counter(
                "banyan_transfer_duplicate_bytes",
                "Bytes of files that the node received although it had them.",
                progress.duplicateBytes());
        all.counter(
                "banyan_transfer_rejected_chunks",
                "Pieces of files that came damaged and that the node fetched again.",
                progress.rejectedChunks());
    }

    private void add(TopicStats topics) {
        all.gauge("banyan_topics", "Topics that the node knows.", topics.topics());
        all.gauge("banyan_streams", "Streams of topics that the node knows, one for each publisher.", topics.streams());
        all.gauge("banyan_publishers", "Publishers of topics that are open at the node.", topics.publishers());
        all.gauge("banyan_subscriptions", "Subscriptions to topics that are open at the node.", topics.subscriptions());
        all.gauge(
                "banyan_stream_memory_bytes",
                "Memory that messages of topics take at the node, or that was promised for them.",
                topics.memoryBytes());
        all.gauge(
                "banyan_stream_memory_limit_bytes",
                "Most memory that messages of topics may take at the node.",
                topics.memoryLimitBytes());
        all.counter(
                "banyan_demotions",
                "How often the node stopped waiting for a receiver that was too slow for a topic.",
                topics.demotions());
        all.counter(
                "banyan_stream_refusals",
                "Streams, topics and subscriptions that the node refused for want of room.",
                topics.refused());
        all.counter(
                "banyan_stream_duplicate_bytes",
                "Bytes of topics that the node received although it had them.",
                topics.duplicateBytes());
        all.counter(
                "banyan_stream_stray_bytes",
                "Bytes of topics that the node received although nobody there wanted them.",
                topics.strayBytes());
        all.counter(
                "banyan_stream_protocol_errors",
                "Links that the node closed because the other end broke the protocol of topics.",
                topics.protocolErrors());
        all.counter(
                "banyan_stream_upstream_changes",
                "How often the node began to take a stream of a topic from another neighbour.",
                topics.upstreamChanges());
    }
}
