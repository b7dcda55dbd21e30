package dev.banyan.server.admin;

import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.FetchedContent;
import dev.banyan.overlay.GatheredAnswers;
import dev.banyan.overlay.MemberInfo;
import dev.banyan.overlay.NodeLimits;
import dev.banyan.overlay.PublisherOptions;
import dev.banyan.overlay.Questions;
import dev.banyan.overlay.Receipt;
import dev.banyan.overlay.ReleaseVersion;
import dev.banyan.overlay.RoundTrip;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.StateTable;
import dev.banyan.overlay.SubscribeOptions;
import dev.banyan.overlay.Subscription;
import dev.banyan.overlay.status.NodeStatus;
import dev.banyan.server.admin.json.Health;
import dev.banyan.server.admin.json.JournalEntry;
import dev.banyan.server.admin.json.ReloadReport;
import dev.banyan.server.admin.json.SendReport;
import dev.banyan.server.admin.json.TopicReport;
import dev.banyan.server.admin.json.TransferMembers;
import dev.banyan.server.admin.json.TransferReport;
import dev.banyan.server.admin.json.TreeReport;
import dev.banyan.server.admin.json.WhyReport;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** The node behind the admin interface. Called from any thread; no method blocks. */
public interface AdminBackend {
    /** How the node stands. */
    CompletionStage<NodeStatus> status();

    /** The whole tree of the node's group, asked from all its members. */
    CompletionStage<TreeReport> tree();

    /** Why a member of the node's group has its place in the tree, as it says itself; empty if nobody of that name is known. */
    Optional<CompletionStage<WhyReport>> why(String member);

    /** What the node may send and take of files now. */
    NodeLimits limits();

    /**
     * Changes some of the node's limits; returns what they are now.
     *
     * @param change of those that hold when it is called
     */
    NodeLimits limits(UnaryOperator<NodeLimits> change);

    /** Transfers that the node takes part in, oldest first. */
    List<TransferReport> transfers();

    /** What each member makes of a transfer, as far as this node knows; empty if it is not among {@link #transfers}. */
    Optional<TransferMembers> members(String id);

    /** A transfer that this node began; empty if there is none of that id. */
    Optional<SendReport> sent(String id);

    /**
     * Sends a file to all other members of the group.
     *
     * @param file absolute
     * @param name under which the recipients store it; empty for its own
     * @throws dev.banyan.overlay.OverlayException if it cannot be sent; the message says why
     */
    SendReport send(Path file, Optional<String> name, SendOptions options);

    /**
     * Sends the content that comes in as a file to all other members of the group, once all of it is there; see {@link
     * dev.banyan.overlay.Group#send(String, Source, SendOptions)}. The report of its beginning is the only element that goes out.
     */
    Flow<ByteString, SendReport, NotUsed> send(String fileName, SendOptions options);

    /**
     * Fetches what a server has, once for the whole group; see {@link dev.banyan.overlay.Group#fetch}.
     *
     * @throws dev.banyan.overlay.OverlayException if this node cannot
     */
    CompletionStage<FetchedContent> fetch(URI uri, FetchOptions options);

    /**
     * Brings what a server has to other members before anybody asks for it there; see {@link dev.banyan.overlay.Group#preload}.
     *
     * @param members how many get it, whichever; 0 for those that the options name
     * @return the report of its beginning
     * @throws dev.banyan.overlay.OverlayException if this node cannot
     */
    CompletionStage<SendReport> preload(URI uri, FetchOptions options, SendOptions to, int members);

    /** The versions of received directories at all members; see {@link dev.banyan.overlay.Group#releases}. */
    CompletionStage<GatheredAnswers<List<ReleaseVersion>>> releases(Optional<String> directory);

    /**
     * Has members go back to a version of a directory; see {@link dev.banyan.overlay.Group#rollback}.
     *
     * @return the report of its beginning
     */
    CompletionStage<SendReport> rollback(String directory, Optional<String> version, SendOptions options);

    /**
     * Bounds what each node sends of a transfer that this node began; empty if there is none of that id.
     *
     * @param bitsPerSecond 0 for no limit
     * @throws dev.banyan.overlay.OverlayException if it has ended
     */
    Optional<SendReport> limit(String id, long bitsPerSecond);

    /**
     * Ends a transfer that this node began, for the whole group; empty if there is none of that id.
     *
     * @throws dev.banyan.overlay.OverlayException if it has ended
     */
    Optional<SendReport> cancel(String id);

    /** The newest lines of the node's journal, oldest first; at most so many. */
    List<JournalEntry> journal(int limit);

    /**
     * Subscribes to a topic of the group with each materialization.
     *
     * @throws dev.banyan.overlay.OverlayException if that is no name of a topic
     */
    Source<Delivery<byte[]>, Subscription> subscribe(String topic, SubscribeOptions options);

    /**
     * Publishes on a topic of the group, with a publisher of its own for each materialization. The receipts come in
     * order; see {@link dev.banyan.overlay.Publisher#flow}.
     *
     * @throws dev.banyan.overlay.OverlayException if that is no name of a topic
     */
    Flow<byte[], Receipt, NotUsed> publish(String topic, PublisherOptions options);

    /** The topics that the node knows, by name. */
    CompletionStage<List<TopicReport>> topics();

    /** Most bytes of a message that is published here. */
    int messageBytesMax();

    /** The members of the node's group, by their names. */
    List<MemberInfo> groupMembers();

    /** The live members whose labels the node has received. */
    Set<String> membersWithKnownLabels();

    /** Round trips to the others; see {@link dev.banyan.overlay.Group#roundTrips}. */
    CompletionStage<SortedMap<String, RoundTrip>> roundTrips();

    /** Names of the tables in which some member has a value. */
    List<String> tables();

    /**
     * A table of the group.
     *
     * @throws dev.banyan.overlay.OverlayException if that is no name of a table
     */
    StateTable<byte[]> state(String table);

    /**
     * Questions of one kind to the members of the group.
     *
     * @throws dev.banyan.overlay.OverlayException if they cannot have this name
     */
    Questions<byte[], byte[]> questions(String topic);

    /** Completes when the node has left its group. */
    CompletionStage<?> left();

    /** Whether the node does its work. */
    CompletionStage<Health> health();

    /**
     * Reads the node's configuration again and takes over what it can while it runs. Fails with an {@link
     * dev.banyan.overlay.OverlayException} if the configuration has a mistake; then nothing has changed.
     */
    CompletionStage<ReloadReport> reload();

    /** Begins to leave gracefully, after which the process ends; returns at once. A second call does nothing. */
    void leave();
}
