package dev.banyan.server.admin;

import dev.banyan.overlay.engine.live.core.TopicFilter;
import java.util.List;

/**
 * A token that allows an application only to publish and subscribe.
 *
 * @param name identifies the application; has no dots
 * @param publish the topics to which it may publish
 * @param subscribe the topics that it may read
 * @param mayBlock whether its subscriptions may make publishers wait
 * @param origins the web origins whose pages may use it
 */
public record TopicToken(
        String name,
        AdminToken secret,
        List<TopicFilter> publish,
        List<TopicFilter> subscribe,
        boolean mayBlock,
        List<String> origins) {
    public TopicToken {
        publish = List.copyOf(publish);
        subscribe = List.copyOf(subscribe);
        origins = List.copyOf(origins);
    }

    public boolean mayPublish(String topic) {
        return publish.stream().anyMatch(allowed -> allowed.matches(topic));
    }

    public boolean maySubscribe(String topic) {
        return subscribe.stream().anyMatch(allowed -> allowed.matches(topic));
    }

    /** Returns whether a single {@link #subscribe} pattern matches every topic that {@code pattern} matches. */
    public boolean maySubscribe(TopicFilter pattern) {
        // Match the request as a topic name, so that a wildcard in it is matched only by an allowed wildcard. But an
        // allowed '*' (one segment) must not match a requested '>' (all remaining segments).
        return subscribe.stream()
                .anyMatch(allowed -> allowed.matches(pattern.text())
                        && (allowed.text().endsWith(">") || !pattern.text().endsWith(">")));
    }
}
