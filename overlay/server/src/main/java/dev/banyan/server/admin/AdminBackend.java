package dev.banyan.server.admin;

import dev.banyan.overlay.MemberInfo;
import dev.banyan.overlay.NodeLimits;
import dev.banyan.overlay.NodeRole;
import dev.banyan.overlay.Questions;
import dev.banyan.overlay.RoundTrip;
import dev.banyan.overlay.StateTable;
import dev.banyan.overlay.deploy.ClientDeployments;
import dev.banyan.overlay.group.status.NodeStatus;
import dev.banyan.server.admin.json.Health;
import dev.banyan.server.admin.json.JournalEntry;
import dev.banyan.server.admin.json.Reachability;
import dev.banyan.server.admin.json.ReloadReport;
import dev.banyan.server.admin.json.RevocationLine;
import dev.banyan.server.admin.json.RevocationReport;
import dev.banyan.server.admin.json.TreeReport;
import dev.banyan.server.admin.json.WhyReport;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/**
 * The node behind the admin API. Thread-safe. The routes call it on Pekko's dispatcher, so methods must not wait for
 * the network or for long disk operations.
 */
public interface AdminBackend {
    CompletionStage<NodeStatus> status();

    /** Queries all members and returns the group's tree. */
    CompletionStage<TreeReport> tree();

    /** Asks a member why it chose its parent; empty if the member is unknown. */
    Optional<CompletionStage<WhyReport>> explainParent(String member);

    NodeLimits limits();

    /** Changes the node's bandwidth limits atomically, and returns the new ones. */
    NodeLimits limits(UnaryOperator<NodeLimits> change);

    /** Returns the last {@code limit} entries of the event log, oldest first. */
    List<JournalEntry> journal(int limit);

    /** Returns the group's members, sorted by name. */
    List<MemberInfo> groupMembers();

    /** Returns the roles of the group's members, by name. */
    Map<String, NodeRole> roles();

    /** Returns the sites of the group's members, by name; an empty string for a member without a site. */
    Map<String, String> sites();

    /** Returns how each member can be reached, by name. The names of the members' relay nodes are not filled in. */
    Map<String, Reachability> reachability();

    /** Returns the limit on transfers into and out of the node's site, in bits per second; 0 for none. */
    long crossSiteLimit();

    /** Sets the limit that {@link #crossSiteLimit()} returns. */
    void crossSiteLimit(long bitsPerSecond);

    /** Returns the live members whose labels the node has received. */
    Set<String> membersWithKnownLabels();

    /** Returns each member's Banyan version, by name. Omits members whose member table entry has not arrived. */
    Map<String, String> memberVersions();

    /** Returns the round-trip times to other members; see {@link dev.banyan.overlay.Group#roundTrips}. */
    CompletionStage<SortedMap<String, RoundTrip>> roundTrips();

    /** Returns the names of the state tables that are not empty. */
    List<String> tables();

    /**
     * Returns a state table.
     *
     * @throws dev.banyan.overlay.OverlayException if the table name is invalid
     */
    StateTable<byte[]> stateTable(String table);

    /**
     * Returns the interface for asking and answering queries on a topic.
     *
     * @throws dev.banyan.overlay.OverlayException if the topic name is invalid
     */
    Questions<byte[], byte[]> questions(String topic);

    /** Completes when the node has left its group. */
    CompletionStage<?> whenLeft();

    CompletionStage<Health> health();

    /** Completes when the node's actors have responded, whether or not the node is in its cluster. */
    CompletionStage<Health> liveness();

    /**
     * Reloads the configuration and applies the settings that need no restart. If the configuration is invalid, nothing
     * changes and the stage fails with an {@link dev.banyan.overlay.OverlayException}.
     */
    CompletionStage<ReloadReport> reload();

    /** Returns the revocations that the node knows, oldest first. */
    List<RevocationLine> revocations();

    /**
     * Enforces a revocation, sends it to the nodes that have not confirmed it, and reports the progress. Idempotent.
     *
     * @param record the revocation as {@code banyan revoke} writes it; the stage fails with an {@link
     *     dev.banyan.overlay.OverlayException} if it is invalid
     */
    CompletionStage<RevocationReport> revoke(String record);

    /** Starts a graceful shutdown and returns immediately. Idempotent. */
    void leave();

    TransferBackend transfers();

    TopicBackend topics();

    ClientDeployments deployments();

    ImageBackend images();

    StorageBackend storage();
}
