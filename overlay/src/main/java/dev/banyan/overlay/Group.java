package dev.banyan.overlay;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * A group that this node is a member of. All methods may be called from any thread.
 *
 * <p>If an error in this program interrupts the group at this node, the node joins it again by itself. This object goes on to work. Transfers
 * that this node had begun, publishers and subscriptions fail with an {@link OverlayException}: begin them anew.
 */
public interface Group {
    /** The group's name. */
    String name();

    /**
     * Waits until the group has so many members, this one included, that what is sent then is for all of them.
     *
     * @return fails with an {@link OverlayException} that names how many there are, if they do not come within that time
     */
    CompletionStage<Done> awaitMembers(int count, Duration atMost);

    /** All members that this node knows of now, itself included, by their names. */
    default List<MemberInfo> members() {
        throw new UnsupportedOperationException("this group does not tell its members");
    }

    /**
     * Round trips between this node and the other members, by their names; without those that are not known yet. Asks all members for their
     * coordinates, and completes within 1 s.
     *
     * @return fails with an {@link OverlayException} if this node has left the group
     */
    default CompletionStage<SortedMap<String, RoundTrip>> roundTrips() {
        throw new UnsupportedOperationException("this group does not tell round trips");
    }

    /** Sends a file to all other members, as fast as it goes; see {@link #awaitMembers}. */
    default Transfer send(Path file) {
        return send(file, SendOptions.defaults());
    }

    /**
     * Sends a file or a directory to all other members. It must not change meanwhile. This node stops what it still sends under the same name: it
     * reports members that lack the old file as cancelled, and they get the new one. Where two nodes send files of one name at the same time, each
     * member keeps the one that it has later; one that all have is not offered to late members any more when another node sends a file of its name.
     *
     * <p>The names of a directory are read before this returns: a million of them takes some ten seconds.
     *
     * @throws OverlayException if the file or directory cannot be read
     */
    Transfer send(Path file, SendOptions options);

    /**
     * Sends a file or a directory under another name; otherwise as {@link #send(Path, SendOptions)}.
     *
     * @param name under which the recipients store it; a plain name, at most 255 bytes of UTF-8
     * @throws OverlayException if it cannot be read, or the name is invalid
     */
    default Transfer send(Path file, String name, SendOptions options) {
        throw new UnsupportedOperationException("this group cannot rename what it sends");
    }

    /**
     * Sends what a stream brings, of any length, as a file. It leaves while the rest still comes, and is written to a file of
     * {@code banyan.bulk.spool.directory} for those that take it later. If the stream fails, its transfer does too, and no member gets a file.
     * With the first chunk of the stream this node stops what it still sends under the same name, so members that lack that file then get
     * neither.
     *
     * @param fileName under which the others receive it; a plain name, at most 255 bytes of UTF-8
     * @return completes when all of the content was read; fails with an {@link OverlayException} if the stream fails, is longer than
     *     {@code banyan.bulk.spool.limit} or cannot be written
     * @throws OverlayException if this is no name for a file, or this node has left the group
     */
    CompletionStage<Transfer> send(String fileName, Source<ByteString, ?> content, SendOptions options);

    /**
     * The versions of received directories at all members, asked from them; completes within 2 s. Of a member that has more than fit into an answer the newest.
     *
     * @param directory name of one of them; empty: all
     */
    default CompletionStage<GatheredAnswers<List<ReleaseVersion>>> releases(Optional<String> directory) {
        throw new UnsupportedOperationException("this group does not tell its releases");
    }

    /**
     * Rolls a directory back on the selected members, including this node. Members that do not have the directory are not in the result
     * unless they download it. A member whose copy was modified switches to it and counts as failed.
     *
     * @param directory its name
     * @param version its leading digits, as {@link #releases} reports them; empty to undo the latest release that a selected member runs
     * @return completes when the rollback has begun; fails with an {@link OverlayException} if no member has such a version
     */
    default CompletionStage<Transfer> rollback(String directory, Optional<String> version, SendOptions options) {
        throw new UnsupportedOperationException("this group has no releases");
    }

    /**
     * Fetches what a server has at an address of HTTP, once for the whole group: members that want the same take it from each other while it
     * comes. It stays in {@code banyan.origin.directory} for the next one that asks, as long as there is room.
     *
     * <p>This node always asks the server first what it has there now, and whether it gives it to who shows these headers.
     *
     * @return completes when the length is known, before the first byte is there; fails with an {@link OverlayException} if the server does
     *     not give it, or this node has no room for it
     * @throws OverlayException if no directory is set
     */
    default CompletionStage<FetchedContent> fetch(URI uri, FetchOptions options) {
        throw new UnsupportedOperationException("this group fetches nothing");
    }

    /**
     * Brings what a server has to other members before anybody asks for it there. Each keeps it in its {@code banyan.origin.directory},
     * where {@link #fetch} finds it.
     *
     * @param to which members, and how fast
     * @return completes when it is on its way to them; fails as {@link #fetch} does
     * @throws OverlayException if no directory is set
     */
    default CompletionStage<Transfer> preload(URI uri, FetchOptions options, SendOptions to) {
        throw new UnsupportedOperationException("this group fetches nothing");
    }

    /**
     * Receives what is announced from now on into a directory, one file per transfer under the name its sender gives it; a file of
     * that name is replaced when the new one is complete, unless it has the same content. Without this call (and without
     * {@code banyan.bulk.receive-directory}) this node takes no file, and its children in the tree get theirs elsewhere.
     *
     * <p>A file that is under way when this node joins is mostly announced before this call, even before {@link Overlay#join} completes, and
     * then passed on but not taken: set {@code banyan.bulk.receive-directory} to take it too.
     *
     * <p>A directory that cannot be written does not fail here: the transfer fails at this node alone, and its sender is told
     * why.
     */
    void receiveInto(Path directory);

    /**
     * Files that arrive complete and verified from the moment of materialization on. A consumer that is slower than the files
     * loses the newest beyond {@code banyan.event-buffer}; each loss is logged. {@link #transfers} has them all, earlier ones too.
     *
     * <p>A file that is still on offer when this node is started again, or joins the group anew, also by itself after an error, comes once
     * more, with the same {@link ReceivedFile#transfer}.
     */
    Source<ReceivedFile, NotUsed> received();

    /** All transfers this node takes part in, as they stand now; oldest first. */
    List<TransferStatus> transfers();

    /**
     * A topic of this group. Costs nothing until it is published or subscribed to.
     *
     * @param name 1 to 200 characters, not blank
     * @throws OverlayException if this is no name for a topic, or this node has left the group
     */
    <T> Topic<T> topic(String name, TopicCodec<T> codec);

    /**
     * A table with one value of each member, which all members know. Costs nothing until a value is written.
     *
     * @param name 1 to 200 characters, not blank
     * @throws OverlayException if this is no name for a table
     */
    default <T> StateTable<T> state(String name, TopicCodec<T> codec) {
        throw new UnsupportedOperationException("this group has no tables");
    }

    /**
     * Questions to all members, and their answers.
     *
     * @param name of this kind of questions, 1 to 200 characters, not blank
     * @throws OverlayException if they cannot have this name
     */
    default <Q, A> Questions<Q, A> questions(String name, TopicCodec<Q> questions, TopicCodec<A> answers) {
        throw new UnsupportedOperationException("this group takes no questions");
    }

    /** What the group's topics take at this node now, and what was counted of them. */
    CompletionStage<TopicStats> topicStats();

    /**
     * Neighbours and subscriptions of this node that were too slow for a topic, in the order in which they first were.
     * The first 100 are kept by name.
     */
    List<SlowReceiver> slowReceivers();

    /** This node's view of the tree now: its own place and its subtree; at the root the whole tree. */
    CompletionStage<TreeSnapshot> tree();

    /** The whole tree, asked from all members; completes within 2 s. */
    CompletionStage<TreeSurvey> survey();

    /** What happens to this node's place in the tree, from the moment of materialization on. */
    Source<OverlayEvent, NotUsed> events();

    /** The newest of those events, oldest first; 500 of them ({@code banyan.journal-size}) are kept. */
    List<OverlayEvent> journal();

    /**
     * Leaves the group gracefully: who sent the files that are here whole hears of that, and children move away first. Unfinished files are
     * removed. Completes when nothing of the group runs at this node any more; {@link Overlay#join} joins it anew.
     */
    CompletionStage<Done> leave();
}
