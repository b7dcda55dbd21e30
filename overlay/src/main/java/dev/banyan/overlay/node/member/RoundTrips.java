package dev.banyan.overlay.node.member;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.Questions;
import dev.banyan.overlay.RoundTrip;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.engine.state.QueryService;
import dev.banyan.overlay.group.GroupContext;
import dev.banyan.tree.attach.Attachment;
import dev.banyan.tree.latency.Coordinate;
import dev.banyan.tree.protocol.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The round-trip times from this node to the members of a group: measured where possible, otherwise predicted from network coordinates,
 * which are queried on demand. Any thread.
 */
final class RoundTrips {
    private static final String TOPIC = QueryService.RESERVED_PREFIX + "coordinate";
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(1);
    /**
     * The wall-clock limit for the query, whose own timer runs late on a node that is short of CPU time. After this
     * limit, only the measured times are returned.
     */
    private static final Duration REAL_TIME_MAX = Duration.ofMillis(1500);

    private final Questions<String, Coordinate> coordinates;
    private final Supplier<GroupContext> group;

    /** @param group returns the group's current context */
    RoundTrips(QueryService queries, Supplier<GroupContext> group) {
        queries.leaveUnsigned(TOPIC);
        this.coordinates = queries.reservedQuestions(TOPIC, TopicCodec.text(), TopicCodec.cbor(Coordinate.class));
        this.group = group;
        coordinates.answerLater(_ -> group.get().readTree(Attachment::coordinate));
    }

    /**
     * The times by member name, omitting this node and members without a measurement or coordinate.
     *
     * @return fails with an {@link OverlayException} if this node has left the group
     */
    CompletionStage<SortedMap<String, RoundTrip>> to(List<NodeId> members) {
        try {
            // Read the measured times before sending the query, so that the read does not queue behind the responses.
            CompletableFuture<SortedMap<String, RoundTrip>> measured =
                    group.get().readTree(attachment -> to(members, Map.of(), attachment));
            CompletableFuture<SortedMap<String, RoundTrip>> all = coordinates
                    .ask("", QUERY_TIMEOUT)
                    .thenCompose(
                            answers -> group.get().readTree(attachment -> to(members, answers.byMember(), attachment)))
                    .toCompletableFuture();
            return measured.thenCompose(
                    known -> all.completeOnTimeout(known, REAL_TIME_MAX.toNanos(), TimeUnit.NANOSECONDS));
        } catch (OverlayException e) {
            return CompletableFuture.failedStage(e);
        }
    }

    private static SortedMap<String, RoundTrip> to(
            List<NodeId> members, Map<String, Coordinate> coordinates, Attachment attachment) {
        SortedMap<String, RoundTrip> all = new TreeMap<>();
        for (NodeId member : members) {
            OptionalLong measured = attachment.measuredRttNanos(member);
            Coordinate theirs = coordinates.get(member.name());
            OptionalLong nanos =
                    measured.isPresent() || theirs == null ? measured : attachment.predictedRttNanos(theirs);
            nanos.ifPresent(time -> all.put(member.name(), new RoundTrip(Duration.ofNanos(time), measured.isEmpty())));
        }
        return all;
    }
}
