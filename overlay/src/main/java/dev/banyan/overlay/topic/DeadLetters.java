package dev.banyan.overlay.topic;

import dev.banyan.overlay.AckRequirement;
import dev.banyan.overlay.DeliveryLimit;
import dev.banyan.overlay.Headers;
import dev.banyan.overlay.Publisher;
import dev.banyan.overlay.PublisherId;
import dev.banyan.overlay.PublisherOptions;
import dev.banyan.overlay.Receipt;
import dev.banyan.overlay.TopicCodec;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Publishes the messages that a durable name has given up. Any thread. */
final class DeadLetters {
    /** A message as it was published. */
    @SuppressWarnings("ArrayRecordComponent") // never compared or changed
    record Original(String topic, PublisherId publisher, long number, Headers headers, byte[] body) {
        @Override
        public String toString() {
            return "message " + number + " of publisher " + publisher + " on topic " + topic;
        }
    }

    private final LiveTopic<byte[]> topic;
    private final String durableName;

    DeadLetters(TopicWiring source, String name, String durableName) {
        this.durableName = durableName;
        this.topic = new LiveTopic<>(
                new TopicWiring(
                        name,
                        source.streams(),
                        source.settings(),
                        source.runtime(),
                        source.addressees(),
                        source.listeners(),
                        name,
                        source.durable()),
                TopicCodec.bytes());
    }

    /** Completes when a store has synced the dead letter. Each has its own publisher, so that an idle name holds none. */
    CompletionStage<Receipt> publish(Original original, int attempts) {
        try {
            Headers headers = original.headers()
                    .with(DeliveryLimit.TOPIC, original.topic())
                    .with(DeliveryLimit.PUBLISHER, original.publisher().toString())
                    .with(DeliveryLimit.NUMBER, Long.toString(original.number()))
                    .with(DeliveryLimit.ATTEMPTS, Integer.toString(attempts))
                    .with(DeliveryLimit.NAME, durableName);
            Publisher<byte[]> publisher = topic.publisher(PublisherOptions.defaults(), AckRequirement.stored(1));
            return CompletableFuture.completedFuture(publisher)
                    .thenCompose(open -> open.publish(original.body(), headers))
                    .whenComplete((receipt, failure) -> publisher.close());
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
