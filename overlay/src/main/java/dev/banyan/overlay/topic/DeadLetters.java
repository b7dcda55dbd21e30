package dev.banyan.overlay.topic;

import dev.banyan.overlay.AckRequirement;
import dev.banyan.overlay.DeliveryLimit;
import dev.banyan.overlay.Headers;
import dev.banyan.overlay.Publisher;
import dev.banyan.overlay.PublisherId;
import dev.banyan.overlay.PublisherOptions;
import dev.banyan.overlay.Receipt;
import dev.banyan.overlay.TopicCodec;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Publishes undecodable messages, and those that exceed a {@link DeliveryLimit}, to a dead-letter topic. Any thread.
 */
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
    private final int messageBytesMax;

    DeadLetters(TopicWiring sourceWiring, String name, String durableName) {
        this.durableName = durableName;
        this.messageBytesMax = sourceWiring.settings().messageBytesMax();
        this.topic = new LiveTopic<>(sourceWiring.forTopic(name, name), TopicCodec.bytes());
    }

    /** Completes once a store has synced the message. Opens a publisher per call, so an idle subscription has none. */
    CompletionStage<Receipt> publish(Original original, int attempts) {
        try {
            Headers headers = headers(original, attempts);
            Publisher<byte[]> publisher = topic.publisher(PublisherOptions.defaults(), AckRequirement.stored(1));
            return CompletableFuture.completedFuture(publisher)
                    .thenCompose(openPublisher -> openPublisher.publish(original.body(), headers))
                    .whenComplete((_, _) -> publisher.closeAsync());
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Adds provenance headers only if they fit: a dead letter too large to publish would block the subscription. */
    private Headers headers(Original original, int attempts) {
        Headers provenance = Headers.of(DeliveryLimit.TOPIC, original.topic())
                .with(DeliveryLimit.PUBLISHER, original.publisher().toString())
                .with(DeliveryLimit.NUMBER, Long.toString(original.number()))
                .with(DeliveryLimit.ATTEMPTS, Integer.toString(attempts))
                .with(DeliveryLimit.NAME, durableName);
        Map<String, byte[]> values = new LinkedHashMap<>();
        copy(original.headers(), values);
        values.keySet().removeAll(provenance.names());
        Headers originalHeaders = Headers.of(values);
        copy(provenance, values);
        try {
            Headers all = Headers.of(values);
            long bytes = (long) HeaderBlock.encode(all).length + original.body().length;
            return bytes <= messageBytesMax ? all : originalHeaders;
        } catch (IllegalArgumentException beyondLimit) {
            return originalHeaders;
        }
    }

    private static void copy(Headers headers, Map<String, byte[]> into) {
        headers.names().forEach(name -> into.put(name, headers.bytes(name).orElseThrow()));
    }
}
