package dev.banyan.server.admin.backend;

import dev.banyan.overlay.AckRequirement;
import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.ListenOptions;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.Publisher;
import dev.banyan.overlay.PublisherId;
import dev.banyan.overlay.PublisherOptions;
import dev.banyan.overlay.PurgeResult;
import dev.banyan.overlay.Receipt;
import dev.banyan.overlay.Subscription;
import dev.banyan.overlay.Topic;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.TopicDelivery;
import dev.banyan.overlay.base.storage.DurableBackup;
import dev.banyan.overlay.group.status.DurableReport;
import dev.banyan.overlay.node.OverlayNode;
import dev.banyan.overlay.node.member.GroupMember;
import dev.banyan.overlay.topic.TopicSettings;
import dev.banyan.overlay.topic.store.DurableTopics;
import dev.banyan.server.admin.json.TopicReport;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;

/** The topics behind the admin API. The threading rules of {@link AdminBackend} apply. */
public class TopicBackend {
    private final OverlayNode node;
    private final GroupMember group;

    protected TopicBackend(OverlayNode node, GroupMember group) {
        this.node = node;
        this.group = group;
    }

    /**
     * Returns a source that subscribes to the topic on each materialization. It must not read ahead, as the operator {@code
     * filter} does, because each subscriber would then retain its own copy of a message.
     *
     * @throws dev.banyan.overlay.OverlayException if the topic name is invalid
     */
    public Source<Delivery<byte[]>, Subscription> subscribe(String topic, ListenOptions options) {
        return group.topic(topic, TopicCodec.bytes())
                .subscribe(options)
                .mapOption(next -> Optional.of(next).filter(_ -> !announcesLostPublisher(next)));
    }

    /** As {@link #subscribe}, for all topics that match a pattern. */
    public Source<TopicDelivery<byte[]>, Subscription> subscribeMatching(String pattern, ListenOptions options) {
        return group.topics(pattern, TopicCodec.bytes())
                .subscribe(options)
                .mapOption(next -> Optional.of(next).filter(_ -> !announcesLostPublisher(next.delivery())));
    }

    /** The admin API reports a lost publisher only by the cause of its end, which follows this notice. */
    private static boolean announcesLostPublisher(Delivery<?> delivery) {
        return delivery.marksInterruption() && !delivery.publisher().equals(PublisherId.NONE);
    }

    /** Returns this node's name, as it appears in the IDs of its publishers. */
    public String nodeName() {
        return node.settings().name();
    }

    /** Returns how long the messages of a closed publisher are retained. */
    public Duration topicRetention() {
        return node.settings().group().live().retain();
    }

    /**
     * Returns when this node's subscriptions were last interrupted; {@link Instant#EPOCH} if not since the first call,
     * which starts the tracking.
     */
    public Instant lastTopicInterruption() {
        return group.lastTopicInterruption();
    }

    /** Opens a publisher; see {@link dev.banyan.overlay.Topic#publisher(PublisherOptions, AckRequirement)}. */
    public Publisher<byte[]> publisher(String topic, PublisherOptions options, AckRequirement requirement) {
        return group.topic(topic, TopicCodec.bytes()).publisher(options, requirement);
    }

    /** Returns whether this node's own {@code banyan.topic.from} lets it publish on a topic. */
    public boolean mayPublish(String topic) {
        return topicSettings().permissions().publishers().permits(topic, nodeName());
    }

    /** Returns the settings of this node's publishers and subscriptions. */
    public TopicSettings topicSettings() {
        return node.settings().topic();
    }

    /**
     * Returns a flow that opens a publisher on each materialization and emits acknowledgements in order; see {@link
     * dev.banyan.overlay.Publisher#flow}. The flow waits for the required subscribers before it publishes.
     *
     * @throws dev.banyan.overlay.OverlayException if the topic name is invalid
     */
    public Flow<byte[], Receipt, NotUsed> publish(String topic, PublisherOptions options, AckRequirement requirement) {
        Topic<byte[]> bytesTopic = group.topic(topic, TopicCodec.bytes());
        return Flow.<byte[], Receipt, NotUsed>fromMaterializer(
                        (_, _) -> publishingFlow(bytesTopic, options, requirement))
                .mapMaterializedValue(_ -> NotUsed.getInstance());
    }

    private Flow<byte[], Receipt, NotUsed> publishingFlow(
            Topic<byte[]> topic, PublisherOptions options, AckRequirement requirement) {
        try {
            Publisher<byte[]> publisher = topic.publisher(options, requirement);
            CompletionStage<?> subscribed = publisher.awaitSubscribers(
                    requirement.minMembers(),
                    options.timeout().orElse(topicSettings().receiptTimeout()));
            return requirement.minMembers() == 0
                    ? publisher.flow()
                    : Flow.<byte[]>create()
                            .mapAsync(1, value -> subscribed.thenApply(_ -> value))
                            .via(publisher.flow());
        } catch (OverlayException e) {
            return Flow.fromSinkAndSource(Sink.cancelled(), Source.failed(e));
        }
    }

    /** Returns the stores and the durable subscribers of the group. */
    public CompletionStage<DurableReport> durableTopics() {
        return group.durableTopics().report(group.memberNames());
    }

    /**
     * Purges a topic, or the topics that match a pattern.
     *
     * @throws dev.banyan.overlay.OverlayException if the name or pattern is invalid
     */
    public CompletionStage<PurgeResult> purge(String topic, boolean isPattern) {
        return isPattern
                ? group.topics(topic, TopicCodec.bytes()).purge()
                : group.topic(topic, TopicCodec.bytes()).purge();
    }

    /** Returns the latest purges, newest first. */
    public CompletionStage<List<PurgeResult>> purges() {
        return group.durableTopics().purges();
    }

    /** Returns the client of the nodes that record durable topics. */
    public DurableTopics stores() {
        return group.durableTopics();
    }

    /** Starts measuring the lag of this node's durable subscribers for status reports, unless recently measured. */
    public void measureLags() {
        group.durableTopics().measureLags();
    }

    /** Copies this node's stored messages to a new file. */
    public CompletionStage<DurableBackup> backUpStore(Path file) {
        return group.durableTopics().backUp(file);
    }

    /** Deletes a durable subscriber of this node, and returns whether it existed. Fails while the name is in use. */
    public CompletionStage<Boolean> deleteDurableName(String name) {
        return group.deleteDurableName(name);
    }

    /** Returns the known topics, sorted by name. */
    public CompletionStage<List<TopicReport>> list() {
        return group.topicsAtRoot()
                .thenCombine(
                        group.topics(),
                        (atRoot, local) -> atRoot.orElse(local).stream()
                                .map(t -> new TopicReport(
                                        t.topic(),
                                        t.publishers(),
                                        t.subscribers(),
                                        t.messages(),
                                        t.behindBytes(),
                                        atRoot.isPresent()))
                                .toList());
    }

    /** Returns the maximum size of a published message. */
    public int messageBytesMax() {
        return node.settings().topic().messageBytesMax();
    }
}
