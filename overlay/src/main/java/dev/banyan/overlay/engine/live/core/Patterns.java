package dev.banyan.overlay.engine.live.core;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.stream.Stream;

/**
 * Links the wildcard patterns that this node knows to the topics that they match.
 *
 * <p>A topic is linked only while it has streams at this node. During that time, the local subscriptions to the
 * matching patterns are also registered as subscriptions to the topic. The node therefore counts as one subscriber of
 * the topic, however many of its patterns match. Names are compared only when a pattern or a topic's first stream
 * appears, not for each message.
 */
final class Patterns {
    private final LiveState state;

    /** The known patterns. They are also in {@link LiveState#topics}, and {@link TopicBudget} bounds their number. */
    private final LinkedHashSet<TopicState> known = new LinkedHashSet<>();

    Patterns(LiveState state) {
        this.state = state;
    }

    /** Returns the topic of that name, if it is known, and the matching patterns. The topic need not have streams. */
    List<TopicState> covering(String name) {
        return Stream.concat(Stream.ofNullable(state.topics.get(name)), known.stream())
                .filter(topic -> topic.covers(name))
                .toList();
    }

    void add(TopicState pattern) {
        known.add(pattern);
        state.streams.values().stream()
                .map(stream -> stream.topic)
                .distinct()
                .forEach(topic -> linkIfMatching(pattern, topic));
    }

    int size() {
        return known.size();
    }

    void remove(TopicState pattern) {
        known.remove(pattern);
        pattern.matchingTopics.forEach(topic -> topic.patterns.remove(pattern));
    }

    void firstStreamAdded(TopicState topic) {
        known.forEach(pattern -> linkIfMatching(pattern, topic));
    }

    void lastStreamRemoved(TopicState topic) {
        for (TopicState pattern : topic.patterns) {
            pattern.matchingTopics.remove(topic);
            pattern.subscriptions.keySet().forEach(topic.subscriptions::remove);
        }
        topic.patterns.clear();
    }

    private void linkIfMatching(TopicState pattern, TopicState topic) {
        if (pattern.matches(topic.name)) {
            pattern.matchingTopics.add(topic);
            topic.patterns.add(pattern);
            topic.subscriptions.putAll(pattern.subscriptions);
            state.touch(topic);
        }
    }
}
