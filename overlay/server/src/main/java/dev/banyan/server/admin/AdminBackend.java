package dev.banyan.server.admin;

import dev.banyan.overlay.AckRequirement;
import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.Deployments;
import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.FetchedContent;
import dev.banyan.overlay.GatheredAnswers;
import dev.banyan.overlay.ListenOptions;
import dev.banyan.overlay.MemberInfo;
import dev.banyan.overlay.NodeLimits;
import dev.banyan.overlay.NodeRole;
import dev.banyan.overlay.Publisher;
import dev.banyan.overlay.PublisherOptions;
import dev.banyan.overlay.Questions;
import dev.banyan.overlay.Receipt;
import dev.banyan.overlay.ReleaseVersion;
import dev.banyan.overlay.RoundTrip;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.StateTable;
import dev.banyan.overlay.Subscription;
import dev.banyan.overlay.TopicDelivery;
import dev.banyan.overlay.status.DurableReport;
import dev.banyan.overlay.status.NodeStatus;
import dev.banyan.overlay.topic.TopicSettings;
import dev.banyan.server.admin.json.EdgeResetReport;
import dev.banyan.server.admin.json.Health;
import dev.banyan.server.admin.json.JournalEntry;
import dev.banyan.server.admin.json.ReloadReport;
import dev.banyan.server.admin.json.RevocationLine;
import dev.banyan.server.admin.json.RevocationReport;
import dev.banyan.server.admin.json.SendReport;
import dev.banyan.server.admin.json.TopicReport;
import dev.banyan.server.admin.json.TransferLinks;
import dev.banyan.server.admin.json.TransferMembers;
import dev.banyan.server.admin.json.TransferReport;
import dev.banyan.server.admin.json.TreeReport;
import dev.banyan.server.admin.json.WhyReport;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * The node behind the admin API. Thread-safe. The routes call it on Pekko's dispatcher, so methods must not wait for
 * the network or for long disk operations. The exception is {@link #send(Path, Optional, SendOptions)}.
 */
public interface AdminBackend {
    /** Returns the node's status. */
    CompletionStage<NodeStatus> status();

    /** Queries all members and returns the group's tree. */
    CompletionStage<TreeReport> tree();

    /** Asks a member why it chose its parent; empty if the member is unknown. */
    Optional<CompletionStage<WhyReport>> why(String member);

    /** Returns the node's bandwidth limits. */
    NodeLimits limits();

    /** Changes the node's bandwidth limits atomically, and returns the new ones. */
    NodeLimits limits(UnaryOperator<NodeLimits> change);

    /** Returns the running and recently finished transfers, oldest first. */
    List<TransferReport> transfers();

    /**
     * Returns each recipient's progress as far as this node knows it; empty if the transfer is not in {@link
     * #transfers}.
     */
    Optional<TransferMembers> members(String id);

    /** Returns the progress of a transfer that was started through this API; empty if the ID is unknown. */
    Optional<SendReport> sent(String id);

    /**
     * Starts sending a file or directory. Blocks while it scans a directory, so call it on a dispatcher for blocking
     * work in that case.
     *
     * @param file an absolute path
     * @param name the name under which recipients store it; empty to use the file name
     * @throws dev.banyan.overlay.OverlayException if the transfer cannot start
     */
    SendReport send(Path file, Optional<String> name, SendOptions options);

    /**
     * Sends the incoming bytes as a file; see {@link dev.banyan.overlay.Group#send(String, Source, SendOptions)}. The
     * flow emits one report, after the input has ended.
     */
    Flow<ByteString, SendReport, NotUsed> send(String fileName, SendOptions options);

    /**
     * Downloads a URL through the group's cache; see {@link dev.banyan.overlay.Group#fetch}.
     *
     * @throws dev.banyan.overlay.OverlayException if the download cannot start
     */
    CompletionStage<FetchedContent> fetch(URI uri, FetchOptions options, Optional<Path> output);

    /**
     * Preloads a URL into other members' caches; see {@link dev.banyan.overlay.Group#preload}.
     *
     * @param members the number of recipients to choose at random; 0 for all that {@code to} selects
     * @return the initial progress of the transfer
     * @throws dev.banyan.overlay.OverlayException if the download cannot start
     */
    CompletionStage<SendReport> preload(URI uri, FetchOptions options, SendOptions to, int members);

    /**
     * Queries all members for their versions of received directories; see {@link dev.banyan.overlay.Group#releases}.
     */
    CompletionStage<GatheredAnswers<List<ReleaseVersion>>> releases(Optional<String> directory);

    /**
     * Rolls a directory back; see {@link dev.banyan.overlay.Group#rollback}.
     *
     * @return the initial progress of the rollback
     */
    CompletionStage<SendReport> rollback(String directory, Optional<String> version, SendOptions options);

    /**
     * Limits each node's send rate for a transfer that this node started; empty if the ID is unknown.
     *
     * @param bitsPerSecond 0 for no limit
     * @throws dev.banyan.overlay.OverlayException if the transfer has ended
     */
    Optional<SendReport> limit(String id, long bitsPerSecond);

    /**
     * Cancels a transfer that this node started, on all members; empty if the ID is unknown.
     *
     * @throws dev.banyan.overlay.OverlayException if the transfer has ended
     */
    Optional<SendReport> cancel(String id);

    /** Returns the last {@code limit} entries of the event log, oldest first. */
    List<JournalEntry> journal(int limit);

    /**
     * Returns a source that subscribes to the topic on each materialization.
     *
     * @throws dev.banyan.overlay.OverlayException if the topic name is invalid
     */
    Source<Delivery<byte[]>, Subscription> subscribe(String topic, ListenOptions options);

    /** As {@link #subscribe}, for all topics that match a pattern. */
    Source<TopicDelivery<byte[]>, Subscription> subscribeMatching(String pattern, ListenOptions options);

    /** Returns how long the messages of a closed publisher are retained. */
    Duration topicRetention();

    /** Returns when this node's subscriptions were last interrupted, since the first call; {@link Instant#EPOCH} for never. */
    Instant lastTopicInterruption();

    /** Opens a publisher; see {@link dev.banyan.overlay.Topic#publisher(PublisherOptions, AckRequirement)}. */
    Publisher<byte[]> publisher(String topic, PublisherOptions options, AckRequirement requirement);

    /** Returns the settings of this node's publishers and subscriptions. */
    TopicSettings topicSettings();

    /**
     * Returns a flow that opens a publisher on each materialization and emits acknowledgements in order; see {@link
     * dev.banyan.overlay.Publisher#flow}. It first waits for the required subscribers.
     *
     * @throws dev.banyan.overlay.OverlayException if the topic name is invalid
     */
    Flow<byte[], Receipt, NotUsed> publish(String topic, PublisherOptions options, AckRequirement requirement);

    /** Returns the known topics, sorted by name. */
    CompletionStage<List<TopicReport>> topics();

    /** Returns the stores and the durable subscribers of the group. */
    CompletionStage<DurableReport> durableTopics();

    /** Deletes a durable name of this node, and returns whether it existed. */
    CompletionStage<Boolean> deleteDurableName(String name);

    /** Whether members are cut off from the tree, so that acknowledgements omit them; fails if the node has stopped. */
    CompletionStage<Boolean> isPartitioned();

    /** Returns the maximum size of a published message. */
    int messageBytesMax();

    /** Returns the group's members, sorted by name. */
    List<MemberInfo> groupMembers();

    /** Returns the roles of the group's members, by name. */
    Map<String, NodeRole> roles();

    /** Returns the sites of the group's members, by name; an empty string for none. */
    Map<String, String> sites();

    /** Asks the members from whom they have received a transfer's content. */
    CompletionStage<TransferLinks> links(String id);

    /** Returns the limit on transfers into and out of the node's site, in bits per second; 0 for none. */
    long crossSiteLimit();

    /** Changes that limit. */
    void crossSiteLimit(long bitsPerSecond);

    /** Returns the live members whose labels the node has received. */
    Set<String> membersWithKnownLabels();

    /** Returns the version of Banyan of each member whose entry in the member table the node has received. */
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
    StateTable<byte[]> state(String table);

    /**
     * Returns the queries of a topic.
     *
     * @throws dev.banyan.overlay.OverlayException if the topic name is invalid
     */
    Questions<byte[], byte[]> questions(String topic);

    /** Completes when the node has left its group. */
    CompletionStage<?> left();

    /** Returns the result of the health check. */
    CompletionStage<Health> health();

    /** Completes when the node's actors have responded, whether or not the node is in its cluster. */
    CompletionStage<Health> liveness();

    /**
     * Reloads the configuration and applies the settings that need no restart. If the configuration is invalid, nothing
     * changes and the stage fails with an {@link dev.banyan.overlay.OverlayException}.
     */
    CompletionStage<ReloadReport> reload();

    /** Lets the cluster accept nodes of earlier releases again; fails on an edge node and while edge nodes are running. */
    CompletionStage<EdgeResetReport> resetEdges();

    /** Returns the revocations that the node knows, oldest first. */
    List<RevocationLine> revocations();

    /**
     * Enforces a revocation, takes it to the nodes that have not confirmed it, and reports the progress. Idempotent.
     *
     * @param record the content of a record file; the stage fails with an {@link dev.banyan.overlay.OverlayException} if it is invalid
     */
    CompletionStage<RevocationReport> revoke(String record);

    /** Starts a graceful shutdown and returns immediately. Idempotent. */
    void leave();

    /** The deployments of the node's group. */
    Deployments deployments();

    /** The pushed images of the node's group. */
    ImageBackend images();
}
