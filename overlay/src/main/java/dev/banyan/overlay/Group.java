package dev.banyan.overlay;

import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * This node's membership of a group. Thread-safe.
 *
 * <p>If an internal error terminates the group on this node, the node rejoins it automatically and this object remains
 * valid. Outgoing transfers, publishers and subscriptions fail with an {@link OverlayException} and must be started
 * again.
 */
public interface Group {
    /** Returns the group's name. */
    String name();

    /**
     * Waits until the group has at least {@code count} members, including this node. A transfer that starts afterwards
     * is addressed to all of them.
     *
     * @param atMost the timeout
     * @return a stage that fails on timeout with an {@link OverlayException} that states the current number of members
     */
    CompletionStage<Done> awaitMembers(int count, Duration atMost);

    /**
     * Blocks until the group has at least {@code count} members, including this node; see {@link #awaitMembers}.
     *
     * @throws OverlayException on timeout, with the current number of members; see {@link Await#result}
     */
    default void waitForMembers(int count, Duration timeout) {
        Await.callPassingTimeout("Group.waitForMembers", timeout, atMost -> awaitMembers(count, atMost));
    }

    /** Returns the members that this node currently knows, including itself, sorted by name. */
    List<MemberInfo> members();

    /**
     * Calls a listener with the current {@link #members}, and again whenever a member joins, leaves, fails, restarts or
     * changes its labels. A slow listener receives only the latest list. The members do not agree on one sequence of lists,
     * but converge on the same list. Threads and errors are as for {@link #onReceived}.
     */
    Subscription onMembers(Consumer<? super List<MemberInfo>> listener);

    /** Returns the roles of the members that this node currently knows, by member name. */
    SortedMap<String, NodeRole> roles();

    /**
     * Returns the sites of the members, by member name: the value of the label that {@code banyan.site-label} names, a name such as
     * {@code near-web-1} for a site that was inferred from round-trip times, or an empty string. Omits a member until its site is known.
     */
    SortedMap<String, String> sites();

    /**
     * Asks each member which peers have sent it the content of a transfer. Works on any member, during and after the
     * transfer. The stage completes when all have responded, or after 2 to 8 s, depending on the size of the group.
     *
     * @param transferId as in {@link Transfer#id}; if no member knows the transfer, the result has no links
     * @throws OverlayException if the ID is malformed, or this node has left the group
     */
    CompletionStage<TransferTraffic> traffic(String transferId);

    /**
     * Returns the bytes that compression, reuse and patches have saved in a transfer. The source reports the total of all recipients that
     * have the file, and any other member reports its own savings. Empty if {@link #transfers} does not list the transfer.
     *
     * @throws OverlayException if the ID is malformed
     */
    Optional<Savings> savings(String transferId);

    /**
     * Returns the round-trip times from this node to the other members, by member name. Members whose time is unknown
     * are omitted. This queries all members for their network coordinates.
     *
     * @return a stage that completes within about 1 s (1.5 s if this node is short of CPU time), or fails with an
     *     {@link OverlayException} if this node has left the group
     */
    CompletionStage<SortedMap<String, RoundTrip>> roundTrips();

    /**
     * Sends a file or directory to all other members with the default options; see {@link #send(Path, SendOptions)}.
     */
    default Transfer send(Path file) {
        return send(file, SendOptions.defaults());
    }

    /**
     * Sends a file or directory to all other members, or to the recipients that the options select. The content must not be modified
     * during the transfer. Use {@link #awaitMembers} to wait for the recipients to join first.
     *
     * <p>A transfer supersedes earlier ones of the same name on its recipients, whichever node has sent them and whichever finishes
     * first. If it addresses all recipients of an earlier transfer, the earlier transfer is cancelled and no longer offered to members
     * that join late.
     *
     * <p>For a directory, this method blocks while it lists the entries: about ten seconds per million. While
     * this node is attaching to the group's tree, any send blocks for up to 2 s to learn of earlier transfers.
     *
     * @throws OverlayException if the file or directory cannot be read
     */
    Transfer send(Path file, SendOptions options);

    /**
     * Sends a file or directory under another name; otherwise like {@link #send(Path, SendOptions)}.
     *
     * @param name the name under which the recipients store it, without a directory; at most 255 bytes of UTF-8
     * @throws OverlayException if the file or directory cannot be read, or the name is invalid
     */
    Transfer send(Path file, String name, SendOptions options);

    /**
     * Sends the bytes of a stream of unknown length as a file. The transfer starts with the first chunk. The bytes are
     * also spooled to {@code banyan.bulk.spool.directory}, for members that need them later. If the stream fails, the
     * transfer fails and no member stores a file.
     *
     * <p>The first chunk cancels any transfer of the same name that this node is still sending. If the stream then fails, members that
     * lacked the earlier file receive neither file.
     *
     * @param fileName the name under which the recipients store it, without a directory; at most 255 bytes of UTF-8
     * @return a stage that completes when the whole stream has been read. It fails with an {@link OverlayException} if
     *     the stream fails, exceeds {@code banyan.bulk.spool.limit} or cannot be spooled
     * @throws OverlayException if the name is invalid, or this node has left the group
     */
    CompletionStage<Transfer> send(String fileName, Source<ByteString, ?> content, SendOptions options);

    /**
     * Sends the bytes of an input stream as a file; otherwise like {@link #send(String, Source, SendOptions)}. This method reads the
     * stream on the calling thread, at the speed of the spool's disk, and returns at the end of the stream. It does not close the
     * stream.
     *
     * @return the transfer, which is usually still running
     * @throws OverlayException if the stream fails, exceeds {@code banyan.bulk.spool.limit} or cannot be spooled, in which case no
     *     member stores a file; if the name is invalid; or if this node has left the group
     */
    Transfer send(String fileName, InputStream content, SendOptions options);

    /**
     * Queries all members for the versions of their received directories. A member whose list does not fit into one
     * response reports its newest versions.
     *
     * @param directory the name of one directory; empty for all
     * @return a stage that completes within 2 s
     */
    CompletionStage<GatheredAnswers<List<ReleaseVersion>>> releases(Optional<String> directory);

    /**
     * Rolls a directory back on the selected members, including this node. A member that lacks the directory appears in
     * the result only if it downloads the version. A member whose retained copy of the version was modified still
     * switches to that copy, but counts as failed.
     *
     * @param directory the directory's name
     * @param version a prefix of a version ID that {@link #releases} reports; empty to undo the newest of the versions
     *     that are current on the selected members
     * @return a stage that completes when the rollback has started, or fails with an {@link OverlayException} if no
     *     member has such a version
     */
    CompletionStage<Transfer> rollback(String directory, Optional<String> version, SendOptions options);

    /** Returns the group's deployments. */
    Deployments deployments();

    /**
     * Downloads an HTTP or HTTPS URL through the group's shared pull-through cache. One member downloads the content
     * from the origin, and members that request it too receive it from each other while it arrives. The content remains
     * in {@code banyan.origin.directory} until it is evicted.
     *
     * <p>This node first checks with the origin which version is current and whether the request's headers authorize
     * access. The check is skipped only if the options have both a digest and {@link FetchOptions#onlyFromGroup}.
     *
     * @return a stage that completes when the length is known, before the first byte has arrived. It fails with an
     *     {@link OverlayException} if the origin refuses the request or the content cannot be obtained
     * @throws OverlayException if this node has no cache directory
     */
    CompletionStage<FetchedContent> fetch(URI uri, FetchOptions options);

    /**
     * Loads the content of a URL into the caches of other members, where a later {@link #fetch} finds it.
     *
     * @param to the recipients and the rate limit
     * @return a stage that completes when the transfer to the recipients has started, and fails like that of
     *     {@link #fetch}
     * @throws OverlayException if this node has no cache directory
     */
    CompletionStage<Transfer> preload(URI uri, FetchOptions options, SendOptions to);

    /**
     * Stores in a directory the transfers that are announced from now on, each under the name that its source gave it.
     * An existing file of that name is replaced when the new one is complete, unless its content is identical. A node
     * that has neither called this method nor set {@code banyan.bulk.receive-directory} only relays files.
     *
     * <p>A transfer that is already running when this node joins is usually announced before {@link Overlay#join}
     * completes, and is then relayed but not stored. Set {@code banyan.bulk.receive-directory} to receive such
     * transfers too.
     *
     * <p>This method does not check that the directory is writable. If it is not, each transfer fails on this node
     * only, and its source is given the reason.
     */
    void receiveInto(Path directory);

    /**
     * Returns a source of the files and directories that are received and verified after it is materialized. If a slow
     * consumer has {@code banyan.event-buffer} elements pending, new ones are dropped and logged. {@link #transfers}
     * lists all transfers, including earlier ones.
     *
     * <p>A file that is still offered when this node restarts or rejoins the group (even automatically, after an error)
     * can be emitted again with the same {@link ReceivedFile#transfer}.
     */
    Source<ReceivedFile, NotUsed> received();

    /**
     * Calls a listener for each file or directory that is received and verified after this method returns. The notes on {@link #received} about slow consumers and repetitions apply.
     *
     * <p>The listener is called for one file at a time, on a thread where it may block, with the caller's context class
     * loader. If it throws an exception, that is logged and the subscription continues. The subscription ends when this
     * node leaves the group.
     */
    Subscription onReceived(Consumer<? super ReceivedFile> listener);

    /** Returns the current status of all transfers in which this node takes part, oldest first. */
    List<TransferStatus> transfers();

    /**
     * Returns a handle for a topic. It uses no resources until a publisher or subscription is opened.
     *
     * @param name 1 to 200 characters, not blank
     * @throws OverlayException if the name is invalid
     */
    <T> Topic<T> topic(String name, TopicCodec<T> codec);

    /**
     * Returns a handle for subscribing to all topics whose names match a pattern, including topics that are created
     * later. Names are split into tokens at dots. The token {@code *} matches exactly one token, and a final {@code >}
     * matches one or more: {@code prices.*} matches {@code prices.eur}, and {@code prices.>} also matches
     * {@code prices.eur.usd}. In {@link #topic}, these characters have no special meaning.
     *
     * @param codec the codec of all matching topics
     * @throws OverlayException if the pattern is invalid
     */
    <T> TopicPattern<T> topics(String pattern, TopicCodec<T> codec);

    /**
     * Returns a handle for a replicated table with one value per member. It uses no resources until a value is written.
     *
     * @param name 1 to 200 characters, not blank; the prefix {@code banyan.} is reserved
     * @throws OverlayException if the name is invalid
     */
    <T> StateTable<T> state(String name, TopicCodec<T> codec);

    /**
     * Returns a handle for sending and responding to queries of one kind.
     *
     * @param name the name of this kind of query; 1 to 200 characters, not blank; the prefix {@code banyan.} is
     *     reserved
     * @param questions the codec of the queries
     * @param answers the codec of the responses
     * @throws OverlayException if the name is invalid
     */
    <Q, A> Questions<Q, A> questions(String name, TopicCodec<Q> questions, TopicCodec<A> answers);

    /** Returns the resource use and counters of the group's topics on this node. */
    CompletionStage<TopicStats> topicStats();

    /**
     * Returns this node's neighbours and subscriptions that were too slow for a topic, in order of first occurrence.
     * The first 100 are listed by name, and the rest as {@link SlowReceiver#OTHERS}.
     */
    List<SlowReceiver> slowReceivers();

    /** Returns this node's view of the tree: its own position and its subtree. On the root, that is the whole tree. */
    CompletionStage<TreeSnapshot> tree();

    /**
     * Queries all members for their positions in the tree. The stage completes within
     * {@code banyan.membership.survey-timeout}, 2 s by default.
     */
    CompletionStage<TreeSurvey> survey();

    /**
     * Returns a source of the events that occur on this node after it is materialized. A slow consumer receives
     * {@link OverlayEvent.Missed} in place of dropped events.
     */
    Source<OverlayEvent, NotUsed> events();

    /**
     * Calls a listener for each event that occurs on this node after this method returns. If {@code banyan.event-buffer} events are
     * pending, the listener receives {@link OverlayEvent.Missed} in place of further ones. Threads and errors are as for
     * {@link #onReceived}.
     */
    Subscription onEvent(Consumer<? super OverlayEvent> listener);

    /** Returns the event log: the last 500 events, oldest first. */
    List<OverlayEvent> journal();

    /**
     * Returns the last 64 rollouts, oldest first, that this node has resumed or taken over, or that another deployer
     * took over while this node was disconnected.
     */
    default List<RolloutTakeover> takeovers() {
        return List.of();
    }

    /**
     * Leaves the group gracefully. The node first reports its completed transfers to their sources and lets its
     * children move to other parents. Partial files are deleted. {@link Overlay#join} can join the group again.
     *
     * @return a stage that completes when all activity of the group has stopped on this node
     */
    CompletionStage<Done> leave();

    /**
     * Deletes the position of a durable subscriber on this node; see {@link ListenOptions#withDurableName}. Stored messages are not affected.
     *
     * @return a stage with whether the name existed; it fails with an {@link OverlayException} while a subscription uses the name
     */
    CompletionStage<Boolean> deleteDurableName(String durableName);
}
