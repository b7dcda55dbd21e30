package dev.banyan.server.admin;

import dev.banyan.overlay.AckRequirement;
import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.ListenOptions;
import dev.banyan.overlay.Publisher;
import dev.banyan.overlay.PublisherOptions;
import dev.banyan.overlay.PurgeResult;
import dev.banyan.overlay.Receipt;
import dev.banyan.overlay.Subscription;
import dev.banyan.overlay.TopicDelivery;
import dev.banyan.overlay.base.storage.DurableBackup;
import dev.banyan.overlay.group.status.DurableReport;
import dev.banyan.overlay.topic.TopicSettings;
import dev.banyan.server.admin.json.TopicReport;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Source;

/** The topics behind the admin API. The threading rules of {@link AdminBackend} apply. */
public interface TopicBackend {
    /**
     * Returns a source that subscribes to the topic on each materialization. It must not read ahead, as the operator {@code
     * filter} does, because each subscriber would then retain its own copy of a message.
     *
     * @throws dev.banyan.overlay.OverlayException if the topic name is invalid
     */
    Source<Delivery<byte[]>, Subscription> subscribe(String topic, ListenOptions options);

    /** As {@link #subscribe}, for all topics that match a pattern. */
    Source<TopicDelivery<byte[]>, Subscription> subscribeMatching(String pattern, ListenOptions options);

    /** Returns this node's name, as it appears in the IDs of its publishers. */
    String nodeName();

    /** Returns how long the messages of a closed publisher are retained. */
    Duration topicRetention();

    /**
     * Returns when this node's subscriptions were last interrupted; {@link Instant#EPOCH} if not since the first call,
     * which starts the tracking.
     */
    Instant lastTopicInterruption();

    /** Opens a publisher; see {@link dev.banyan.overlay.Topic#publisher(PublisherOptions, AckRequirement)}. */
    Publisher<byte[]> publisher(String topic, PublisherOptions options, AckRequirement requirement);

    /** Returns whether this node's own {@code banyan.topic.from} lets it publish on a topic. */
    boolean mayPublish(String topic);

    /** Returns the settings of this node's publishers and subscriptions. */
    TopicSettings topicSettings();

    /**
     * Returns a flow that opens a publisher on each materialization and emits acknowledgements in order; see {@link
     * dev.banyan.overlay.Publisher#flow}. The flow waits for the required subscribers before it publishes.
     *
     * @throws dev.banyan.overlay.OverlayException if the topic name is invalid
     */
    Flow<byte[], Receipt, NotUsed> publish(String topic, PublisherOptions options, AckRequirement requirement);

    /** Returns the known topics, sorted by name. */
    CompletionStage<List<TopicReport>> list();

    /** Returns the stores and the durable subscribers of the group. */
    CompletionStage<DurableReport> durableTopics();

    /**
     * Purges a topic, or the topics that match a pattern.
     *
     * @throws dev.banyan.overlay.OverlayException if the name or pattern is invalid
     */
    CompletionStage<PurgeResult> purge(String topic, boolean isPattern);

    /** Returns the latest purges, newest first. */
    CompletionStage<List<PurgeResult>> purges();

    /** Returns whether a known node stores the topic. */
    CompletionStage<Boolean> isStored(String topic);

    /** Waits until {@code copies} stores have synced the messages from {@code first} to number {@code last}, and returns the number of stores. */
    CompletionStage<Integer> awaitStored(Receipt first, long last, int copies, Duration timeout);

    /** Claims an idempotency key before its messages are published; see {@link dev.banyan.overlay.topic.store.DurableTopics#claim}. */
    CompletionStage<List<Receipt>> claimKey(String topic, String key, int count, Duration timeout, Future<?> ended);

    /** Saves the read position of the durable subscriber with this name, including all its acknowledgements so far. */
    CompletionStage<Void> savePosition(String name);

    /** Starts measuring the lag of this node's durable subscribers for status reports, unless recently measured. */
    void measureLags();

    /** Copies this node's stored messages to a new file. */
    CompletionStage<DurableBackup> backUpStore(Path file);

    /** Deletes a durable subscriber of this node, and returns whether it existed. Fails while the name is in use. */
    CompletionStage<Boolean> deleteDurableName(String name);

    /** Returns the maximum size of a published message. */
    int messageBytesMax();
}
