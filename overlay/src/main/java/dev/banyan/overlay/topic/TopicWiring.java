package dev.banyan.overlay.topic;

import dev.banyan.overlay.live.LiveStreams;

/**
 * What the publishers and subscriptions of a topic use.
 *
 * @param topic its name, or the text of a pattern
 * @param key what to subscribe to: the name, or the pattern's key
 */
record TopicWiring(
        String topic,
        LiveStreams streams,
        TopicSettings settings,
        TopicRuntime runtime,
        RecipientResolver addressees,
        String key) {
    TopicWiring(
            String topic,
            LiveStreams streams,
            TopicSettings settings,
            TopicRuntime runtime,
            RecipientResolver addressees) {
        this(topic, streams, settings, runtime, addressees, topic);
    }
}
