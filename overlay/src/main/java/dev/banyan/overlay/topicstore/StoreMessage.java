package dev.banyan.overlay.topicstore;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.banyan.overlay.PublisherId;
import dev.banyan.overlay.live.core.TopicFilter;
import java.util.List;
import java.util.Set;

/** The requests to a store, all idempotent, and its responses. The names of types and components are the wire format. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
@JsonSubTypes({
    @JsonSubTypes.Type(value = StoreMessage.ListStreams.class, name = "list"),
    @JsonSubTypes.Type(value = StoreMessage.Page.class, name = "page"),
    @JsonSubTypes.Type(value = StoreMessage.Read.class, name = "read"),
    @JsonSubTypes.Type(value = StoreMessage.Content.class, name = "content"),
    @JsonSubTypes.Type(value = StoreMessage.Confirm.class, name = "confirm"),
    @JsonSubTypes.Type(value = StoreMessage.Confirmed.class, name = "confirmed"),
    @JsonSubTypes.Type(value = StoreMessage.Failed.class, name = "failed")
})
sealed interface StoreMessage {
    /** The start time that excludes no message. */
    long ANY_TIME = Long.MIN_VALUE;

    /** Whether this response has only well-formed chunks, and only of what was requested. */
    default boolean answers(StoreMessage request) {
        return true;
    }

    /**
     * Lists the streams that have changed after a revision. Within a page, they are in the order of their last messages.
     *
     * @param keys topic names, or keys of patterns
     * @param sinceMicros omits streams whose messages are all older, except those of the publishers in {@code always}
     */
    record ListStreams(
            List<String> keys, long afterRevision, long sinceMicros, Set<PublisherId> always, boolean withContent)
            implements StoreMessage {
        boolean covers(String topic) {
            return keys.stream().anyMatch(key -> {
                TopicFilter pattern = TopicFilter.ofKey(key);
                return pattern == null ? key.equals(topic) : pattern.matches(topic);
            });
        }
    }

    /**
     * Answers {@link ListStreams}.
     *
     * @param revision where the next page starts
     * @param forgottenRevision the highest revision among the expired streams that the store can no longer list
     * @param forgottenMicros their latest publication time
     */
    record Page(
            List<StreamSummary> streams,
            long revision,
            boolean more,
            long forgottenRevision,
            long forgottenMicros,
            StoreEpoch epoch)
            implements StoreMessage {
        @Override
        public boolean answers(StoreMessage request) {
            return request instanceof ListStreams list
                    && epoch != null
                    && streams.stream()
                            .allMatch(summary -> list.covers(summary.stream().topic())
                                    && summary.content().stream().allMatch(Chunk::isWellFormed));
        }
    }

    /** Reads the first stored messages within a range. */
    record Read(StreamKey stream, long from, long to, long sinceMicros) implements StoreMessage {}

    /**
     * Answers {@link Read}.
     *
     * @param chunks without a hole between them
     * @param last the highest number that the store knows to exist
     * @param tooEarly the messages up to this number precede the start time
     */
    record Content(List<Chunk> chunks, long last, long tooEarly) implements StoreMessage {
        @Override
        public boolean answers(StoreMessage request) {
            return request instanceof Read read
                    && chunks.stream().allMatch(chunk -> chunk.isWellFormed() && chunk.last() >= read.from());
        }
    }

    /** Asks for a response when a range is synced, or its write has failed, or a few seconds have passed. */
    record Confirm(StreamKey stream, long from, long to) implements StoreMessage {}

    /**
     * Answers {@link Confirm}.
     *
     * @param failedUpTo the highest number that could not be written; 0 for none
     */
    record Confirmed(NumberRanges synced, long failedUpTo, String cause) implements StoreMessage {}

    /** Answers any request, and stands in for a response that did not arrive. */
    record Failed(String cause) implements StoreMessage {}
}
