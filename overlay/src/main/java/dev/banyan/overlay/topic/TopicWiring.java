package dev.banyan.overlay.topic;

import dev.banyan.overlay.live.LiveStreams;
import java.util.function.Consumer;

/**
 * What the publishers and subscriptions of a topic use.
 *
 * @param topic its name, or the text of a pattern
 * @param key what to subscribe to: the name, or the pattern's key
 * @param topicListener told the topic of the deliveries that a subscription reads next, on the reading thread
 */
record TopicWiring(
        String topic,
        LiveStreams streams,
        TopicSettings settings,
        TopicRuntime runtime,
        RecipientResolver addressees,
        String key,
        Consumer<String> topicListener) {
    TopicWiring(
            String topic,
            LiveStreams streams,
            TopicSettings settings,
            TopicRuntime runtime,
            RecipientResolver addressees) {
        this(topic, streams, settings, runtime, addressees, topic, name -> {});
    }

    TopicWiring withTopicListener(Consumer<String> listener) {
        return new TopicWiring(topic, streams, settings, runtime, addressees, key, listener);
    }
}
