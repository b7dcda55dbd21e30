package dev.banyan.server.cli.messaging;

import dev.banyan.overlay.base.BoundedMap;
import dev.banyan.server.admin.json.TopicLine;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Lets {@code subscribe} resume after a reconnection: parses Server-Sent Events for their IDs, and detects duplicates. Not thread-safe. */
final class Resumption {
    /** Beyond this, the least recently seen publisher is forgotten, so a reconnection might repeat its messages. */
    private static final int PUBLISHERS_MAX = 10_000;

    private static final String DATA_PREFIX = "data: ";
    private static final String ID_PREFIX = "id: ";

    /** By publisher, the number of its last processed message; in least-recently-used order. */
    private final Map<String, Long> lastNumbers = BoundedMap.leastRecentlyUsed(PUBLISHERS_MAX);

    private @Nullable String lastId;
    private @Nullable String partialEventId;
    private @Nullable String data;

    /** Discards any partial event, and returns the request headers with which a non-durable subscription resumes after its last event. */
    Map<String, String> beginConnection() {
        data = null;
        partialEventId = null;
        Map<String, String> headers = new HashMap<>(Map.of("Accept", "text/event-stream"));
        if (lastId != null) {
            headers.put("Last-Event-ID", lastId);
        }
        return headers;
    }

    boolean hasLastEventId() {
        return lastId != null;
    }

    /** Parses one line of a Server-Sent Events stream. Returns the event's data if the line completes an event. */
    Optional<String> parseLine(String line) {
        if (line.startsWith(DATA_PREFIX)) {
            data = line.substring(DATA_PREFIX.length());
        } else if (line.startsWith(ID_PREFIX)) {
            partialEventId = line.substring(ID_PREFIX.length());
        } else if (line.isEmpty()) {
            Optional<String> event = Optional.ofNullable(data);
            data = null;
            lastId = partialEventId == null ? lastId : partialEventId;
            return event;
        }
        return Optional.empty();
    }

    /** Returns whether this is a message that an earlier connection has processed. */
    boolean isDuplicate(TopicLine event) {
        return TopicLine.MESSAGE.equals(event.type())
                && event.number() != null
                && event.number() <= lastNumbers.getOrDefault(event.publisher(), 0L);
    }

    /** Records that an event has been printed, or that the command that was run for it has succeeded. */
    void markProcessed(TopicLine event) {
        if (TopicLine.MESSAGE.equals(event.type()) && event.publisher() != null && event.number() != null) {
            lastNumbers.merge(event.publisher(), event.number(), Math::max);
        }
    }
}
