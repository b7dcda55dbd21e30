package dev.banyan.overlay.topic;

import dev.banyan.overlay.PurgeResult;
import dev.banyan.overlay.engine.live.LiveStreams;
import dev.banyan.overlay.topic.store.DurableTopics;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * The dependencies of a topic's publishers and subscriptions.
 *
 * @param topic the topic's name, or the text of a pattern
 * @param listenerSubscriptions the group's open subscriptions whose listeners run on pooled threads
 * @param durable the group's durable topics; empty if messages can only be delivered live
 * @param key the topic's name, or the {@code TopicFilter.key} of the pattern
 */
record TopicWiring(
        String topic,
        LiveStreams streams,
        TopicSettings settings,
        TopicRuntime runtime,
        RecipientResolver resolver,
        Set<ListenerSubscription<?>> listenerSubscriptions,
        SharedPublishers sharedPublishers,
        UnusedPublishers unusedPublishers,
        SubscriberSurvey survey,
        String key,
        Optional<DurableTopics> durable) {
    CompletionStage<PurgeResult> purge() {
        return durable.orElseThrow().purge(key).whenCompleteAsync((_, _) -> {}, runtime.callbacks());
    }

    TopicWiring forTopic(String otherTopic, String otherKey) {
        return new TopicWiring(
                otherTopic,
                streams,
                settings,
                runtime,
                resolver,
                listenerSubscriptions,
                sharedPublishers,
                unusedPublishers,
                survey,
                otherKey,
                durable);
    }
}
