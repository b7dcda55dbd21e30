package dev.banyan.server.cli.inspect;

import dev.banyan.overlay.engine.live.core.TopicFilter;
import dev.banyan.overlay.group.status.DurableReport;
import dev.banyan.server.admin.json.TopicReport;
import dev.banyan.server.cli.text.Fields;
import dev.banyan.server.cli.text.Format;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of {@code banyan topic status}.
 *
 * @param live null if the topic is not in use
 * @param durable only the stores, copies and durable subscribers that concern the topic
 */
record TopicStatus(String topic, @Nullable TopicReport live, DurableReport durable) {
    /** Selects one topic from the reports of all topics. */
    static TopicStatus of(String topic, List<TopicReport> inUse, DurableReport all) {
        return new TopicStatus(
                topic,
                inUse.stream()
                        .filter(one -> one.topic().equals(topic))
                        .findFirst()
                        .orElse(null),
                new DurableReport(
                        all.stores().stream()
                                .filter(store -> store.patterns().stream().anyMatch(pattern -> selects(pattern, topic)))
                                .toList(),
                        all.topics().stream()
                                .filter(copy -> copy.topic().equals(topic))
                                .toList(),
                        all.subscribers().stream()
                                .filter(subscriber -> selects(subscriber.topic(), topic))
                                .toList(),
                        all.incomplete()));
    }

    private static boolean selects(String nameOrPattern, String topic) {
        try {
            return nameOrPattern.equals(topic) || new TopicFilter(nameOrPattern).matches(topic);
        } catch (IllegalArgumentException notAPattern) {
            return false;
        }
    }

    /** Whether the topic is known by its name. A matching pattern is not enough, because it matches misspelt names too. */
    boolean exists() {
        return live != null
                || !durable.topics().isEmpty()
                || durable.subscribers().stream()
                        .anyMatch(subscriber -> subscriber.topic().equals(topic));
    }

    /** Returns the topic's name, and its figures if it is in use. */
    List<String> lines() {
        Fields fields = new Fields().add("topic", topic).add("state", live == null ? "not in use" : "in use");
        if (live != null) {
            fields.add("publishers", String.valueOf(live.publishers()))
                    .add("subscribers", String.valueOf(live.subscribers()))
                    .add("messages", String.valueOf(live.messages()))
                    .add("unacknowledged", Format.bytes(live.behindBytes()));
        }
        return fields.lines();
    }
}
