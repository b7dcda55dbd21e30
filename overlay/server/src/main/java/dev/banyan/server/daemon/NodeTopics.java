package dev.banyan.server.daemon;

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
import dev.banyan.overlay.node.config.NodeSettings;
import dev.banyan.overlay.node.member.GroupMember;
import dev.banyan.overlay.topic.TopicSettings;
import dev.banyan.server.admin.TopicBackend;
import dev.banyan.server.admin.json.TopicReport;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;

/** Executes the admin API's requests about topics. Thread-safe. */
record NodeTopics(NodeSettings settings, GroupMember group) implements TopicBackend {

    @Override
    public Source<Delivery<byte[]>, Subscription> subscribe(String topic, ListenOptions options) {
        return group.topic(topic, TopicCodec.bytes())
                .subscribe(options)
                .mapOption(next -> Optional.of(next).filter(_ -> !announcesLostPublisher(next)));
    }

    @Override
    public Source<TopicDelivery<byte[]>, Subscription> subscribeMatching(String pattern, ListenOptions options) {
        return group.topics(pattern, TopicCodec.bytes())
                .subscribe(options)
                .mapOption(next -> Optional.of(next).filter(_ -> !announcesLostPublisher(next.delivery())));
    }

    /** The admin API reports a lost publisher only by the cause of its end, which follows this notice. */
    private static boolean announcesLostPublisher(Delivery<?> delivery) {
        return delivery.marksInterruption() && !delivery.publisher().equals(PublisherId.NONE);
    }

    @Override
    public String nodeName() {
        return settings.name();
    }

    @Override
    public Duration topicRetention() {
        return settings.group().live().retain();
    }

    @Override
    public Instant lastTopicInterruption() {
        return group.lastTopicInterruption();
    }

    @Override
    public Publisher<byte[]> publisher(String topic, PublisherOptions options, AckRequirement requirement) {
        return group.topic(topic, TopicCodec.bytes()).publisher(options, requirement);
    }

    @Override
    public boolean mayPublish(String topic) {
        return topicSettings().permissions().publishers().permits(topic, nodeName());
    }

    @Override
    public TopicSettings topicSettings() {
        return settings.topic();
    }

    @Override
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

    @Override
    public CompletionStage<DurableReport> durableTopics() {
        return group.durableTopics().report(group.memberNames());
    }

    @Override
    public CompletionStage<PurgeResult> purge(String topic, boolean isPattern) {
        return isPattern
                ? group.topics(topic, TopicCodec.bytes()).purge()
                : group.topic(topic, TopicCodec.bytes()).purge();
    }

    @Override
    public CompletionStage<List<PurgeResult>> purges() {
        return group.durableTopics().purges();
    }

    @Override
    public CompletionStage<Boolean> isStored(String topic) {
        return group.durableTopics().isStored(topic);
    }

    @Override
    public CompletionStage<List<Receipt>> claimKey(
            String topic, String key, int count, Duration timeout, Future<?> ended) {
        return group.durableTopics().claim(topic, key, count, timeout, ended);
    }

    @Override
    public CompletionStage<Integer> awaitStored(Receipt first, long last, int copies, Duration timeout) {
        return group.durableTopics().awaitStored(first, last, copies, timeout);
    }

    @Override
    public CompletionStage<Void> savePosition(String name) {
        return group.durableTopics().savePosition(name);
    }

    @Override
    public void measureLags() {
        group.durableTopics().measureLags();
    }

    @Override
    public CompletionStage<DurableBackup> backUpStore(Path file) {
        return group.durableTopics().backUp(file);
    }

    @Override
    public CompletionStage<Boolean> deleteDurableName(String name) {
        return group.deleteDurableName(name);
    }

    @Override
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

    @Override
    public int messageBytesMax() {
        return settings.topic().messageBytesMax();
    }
}
