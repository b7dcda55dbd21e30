package dev.banyan.bench.chaos.workload;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.bench.chaos.cluster.Cluster;
import dev.banyan.bench.chaos.cluster.Node;
import dev.banyan.bench.chaos.cluster.Period;
import dev.banyan.bench.chaos.cluster.Reply;
import dev.banyan.bench.chaos.history.Fact;
import dev.banyan.bench.chaos.history.Recorder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;

/**
 * The context of one workload, with helpers for running commands, recording events and making random choices.
 *
 * @param faultPeriod the phase in which faults are injected
 * @param random not shared with other workloads
 */
record WorkloadContext(Cluster cluster, Recorder recorder, ReceivedFiles files, Period faultPeriod, Random random) {
    /** The timeout of a command until the faults end. It models an operator who gives up. */
    private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(45);

    /** The timeout after the faults. It is long, because a command must then succeed even on a busy machine. */
    private static final Duration COMMAND_TIMEOUT_AFTER_FAULTS = Duration.ofMinutes(3);

    List<Node> nodes() {
        return cluster.nodes();
    }

    /** Returns the nodes that send files, deploy, push images and store the durable topics. */
    List<Node> writers() {
        return cluster.writers();
    }

    long now() {
        return recorder.now();
    }

    /** Records an event on a node. The event began at {@code start} and ends now. */
    void record(long start, Node node, Fact fact) {
        recorder.add(start, node.name(), fact);
    }

    Reply runCommand(Node node, String... arguments) {
        return node.command(faultPeriod.ended() ? COMMAND_TIMEOUT_AFTER_FAULTS : COMMAND_TIMEOUT, arguments);
    }

    /** Returns a random running node. The node may be paused or cut off, which a client cannot know. */
    Optional<Node> anyServing(List<Node> nodes) {
        List<Node> serving = nodes.stream().filter(Node::serving).toList();
        return serving.isEmpty() ? Optional.empty() : Optional.of(oneOf(serving));
    }

    <T> T oneOf(List<T> items) {
        return items.get(random.nextInt(items.size()));
    }

    boolean oneIn(int count) {
        return random.nextInt(count) == 0;
    }

    static Stream<JsonNode> membersInState(Reply report, String state) {
        return report.json()
                .path("members")
                .valueStream()
                .filter(member -> member.path("state").asText().equals(state));
    }
}
