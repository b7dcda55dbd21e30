package dev.banyan.overlay.topic;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.Topic;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.TopicPattern;
import dev.banyan.overlay.TopicStats;
import dev.banyan.overlay.engine.live.LiveStreams;
import dev.banyan.overlay.engine.live.core.StreamId;
import dev.banyan.overlay.engine.live.core.TopicFilter;
import dev.banyan.overlay.engine.live.core.TopicStatistics;
import dev.banyan.overlay.engine.state.QueryService;
import dev.banyan.overlay.topic.store.DurableTopics;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/** Creates the handles for a group's topics and patterns, and reports their statistics. Any thread. */
public final class Topics {
    private final String group;
    /** The template for the wiring of each topic; its topic name and key are empty. */
    private final TopicWiring wiring;

    /**
     * @param nanoClock monotonic
     * @param queries carries the {@link SubscriberSurvey}
     */
    public Topics(
            String group,
            LiveStreams streams,
            TopicSettings settings,
            LongSupplier nanoClock,
            RecipientResolver resolver,
            DurableTopics durable,
            QueryService queries) {
        this(group, streams, settings, TopicRuntime.of(nanoClock), resolver, Optional.of(durable));
        wiring.survey().start(queries);
    }

    Topics(
            String group,
            LiveStreams streams,
            TopicSettings settings,
            TopicRuntime runtime,
            RecipientResolver resolver,
            Optional<DurableTopics> durable) {
        this.group = group;
        this.wiring = new TopicWiring(
                "",
                streams,
                settings,
                runtime,
                resolver,
                ConcurrentHashMap.newKeySet(),
                new SharedPublishers(),
                new UnusedPublishers(runtime),
                new SubscriberSurvey(),
                "",
                durable);
    }

    /**
     * Call before the node leaves. Completes when the listeners have finished. Durable subscriptions are cancelled; the
     * other listeners finish once the node has left and they have handled all received messages.
     */
    public CompletableFuture<?> finishListeners() {
        return CompletableFuture.allOf(wiring.listenerSubscriptions().stream()
                        .flatMap(listener -> listener.prepareShutdown().stream())
                        .toArray(CompletableFuture<?>[]::new))
                .handle((_, failure) -> failure == null);
    }

    /** Returns the resource usage and the counters of the group's topics on this node. */
    public CompletionStage<TopicStats> stats() {
        return wiring.streams()
                .resourceUsage()
                .thenApply(usage -> new TopicStats(
                        usage.topics(),
                        usage.streams(),
                        usage.publishers(),
                        usage.subscriptions(),
                        usage.sharedBytes(),
                        usage.sharedBytesMax(),
                        usage.totals().demotions(),
                        usage.totals().refused(),
                        usage.totals().duplicateBytes(),
                        usage.totals().strayBytes(),
                        usage.totals().protocolErrors(),
                        usage.totals().upstreamChanges()));
    }

    /** Returns the topics that this node knows, sorted by name, without the internal ones. */
    public CompletionStage<List<TopicStatistics>> known() {
        return wiring.streams()
                .topics()
                .thenApply(all -> all.stream()
                        .filter(statistics -> !TopicFilter.isInternal(statistics.topic()))
                        .toList());
    }

    /**
     * Returns a handle for a topic.
     *
     * @throws OverlayException if the name is invalid
     */
    public <T> Topic<T> topic(String name, TopicCodec<T> codec) {
        try {
            if (TopicFilter.isInternal(StreamId.requireValidTopic(name))) {
                throw new IllegalArgumentException("the prefix " + TopicFilter.INTERNAL_PREFIX + " is reserved");
            }
        } catch (IllegalArgumentException e) {
            throw new OverlayException(
                    "invalid topic name '" + name + "' in group " + group + ": " + e.getMessage(), e);
        }
        return new LiveTopic<>(wiring.forTopic(name, name), codec);
    }

    /**
     * Returns a handle for the topics whose names match a pattern.
     *
     * @throws OverlayException if the pattern is invalid
     */
    public <T> TopicPattern<T> matching(String pattern, TopicCodec<T> codec) {
        TopicFilter filter;
        try {
            filter = new TopicFilter(pattern);
        } catch (IllegalArgumentException e) {
            throw new OverlayException(
                    "invalid topic pattern '" + pattern + "' in group " + group + ": " + e.getMessage(), e);
        }
        return new LivePattern<>(wiring.forTopic(pattern, filter.key()), codec);
    }
}
