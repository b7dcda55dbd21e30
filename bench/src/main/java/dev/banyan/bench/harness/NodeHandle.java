package dev.banyan.bench.harness;

import dev.banyan.overlay.DeployOptions;
import dev.banyan.server.admin.json.DeploymentReport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The operations of a node, whether embedded or standalone. Any method may block. */
public interface NodeHandle {
    /** The name of the state table, the deployment, the durable subscription, and the topic unless one is passed. */
    String FLEET_NAME = "fleet";

    /**
     * A node's position in the tree.
     *
     * @param root the root's name; empty while the node knows no root
     * @param descendants the number of members below the node
     * @param roster on a root, the names of its descendants if they are known; otherwise null
     */
    record Position(
            boolean attached,
            String root,
            int descendants,
            @Nullable List<String> roster) {
        /** The position of a node that has not started or does not respond. */
        public static final Position UNKNOWN = new Position(false, "", 0, null);
    }

    /** The number of sockets that a node has open, and the highest number since it started. */
    record Sockets(int open, int peak) {
        public static final Sockets NONE = new Sockets(0, 0);
    }

    /**
     * The result of {@code banyan member list}.
     *
     * @param roundTrips the number of members for which the list shows a round-trip time
     */
    record Members(List<String> names, int roundTrips) {}

    /**
     * The state of the latest transfer, as its source reports it.
     *
     * @param verified the number of recipients that have verified the file
     * @param missing once the transfer is done, the recipients that lack the file, each with the reason
     */
    record Sending(boolean done, int verified, long verifiedBytes, long bytesSent, Map<String, String> missing) {}

    /**
     * The acknowledgement of the last message published.
     *
     * @param members the number of subscribers that have the message
     * @param departed the members that were not waited for
     */
    record Acknowledged(long number, int members, List<String> departed) {}

    /** Returns the settings of an edge node, given the link address of a core node. */
    static Map<String, Object> edgeSettings(String seed) {
        return Map.of("banyan.role", "edge", "banyan.edge-seeds", List.of(seed));
    }

    CompletableFuture<Position> position();

    Sockets sockets();

    Members members();

    /** Returns the names of the members, if possible without contacting the members. */
    List<String> names();

    /** Whether the node knows a member that stores durable topics. */
    boolean knowsStore();

    /** Sends a survey (a status request) to all members, and returns the names of those that responded. */
    List<String> surveyedNames();

    /** Starts to send a file to all members. A limit of 0 means none. */
    void send(Path file, long limitBitsPerSecond);

    /** Removes the rate limit of the latest transfer. */
    void removeLimit();

    Sending transferStatus();

    /** Subscribes to new messages, or resumes the named durable subscription. Completes when it is ready. */
    CompletableFuture<?> subscribe(String topic, Optional<String> durableName, MessageCheck check);

    /**
     * Publishes the {@link MessageCheck} message for each number, and waits until {@code copies} (0 or more) nodes have
     * stored each message.
     */
    void publish(String topic, IntStream numbers, int copies, Duration timeout);

    /**
     * Waits for this many subscribers, publishes the messages of {@link MessageCheck}, and waits until all are
     * acknowledged. A {@link StandaloneNode} ignores both parameters, so it does not wait for subscribers.
     */
    Acknowledged publish(int subscribers, Duration timeout);

    /** Sets this node's value in the state table. */
    void putState(String value);

    /** Returns a member's value in this node's replica of the state table; empty if there is none. */
    String stateOf(String member);

    /** Starts a deployment named {@link #FLEET_NAME}. */
    void deploy(Path directory, DeployOptions options);

    /** Queries all members about the deployment that {@link #deploy} started. */
    DeploymentReport deployment();
}
