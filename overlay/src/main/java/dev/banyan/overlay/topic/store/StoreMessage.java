package dev.banyan.overlay.topic.store;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.banyan.overlay.PublisherId;
import dev.banyan.overlay.engine.live.core.StreamId;
import dev.banyan.overlay.engine.live.core.TopicFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The requests to a store, all idempotent, and its responses. The names of types and components are the wire format. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
@JsonSubTypes({
    @JsonSubTypes.Type(value = StoreMessage.ListStreams.class, name = "list"),
    @JsonSubTypes.Type(value = StoreMessage.Page.class, name = "page"),
    @JsonSubTypes.Type(value = StoreMessage.Read.class, name = "read"),
    @JsonSubTypes.Type(value = StoreMessage.Content.class, name = "content"),
    @JsonSubTypes.Type(value = StoreMessage.Confirm.class, name = "confirm"),
    @JsonSubTypes.Type(value = StoreMessage.Confirmed.class, name = "confirmed"),
    @JsonSubTypes.Type(value = StoreMessage.RaiseClock.class, name = "raise-clock"),
    @JsonSubTypes.Type(value = StoreMessage.Clock.class, name = "clock"),
    @JsonSubTypes.Type(value = StoreMessage.ReadLog.class, name = "read-log"),
    @JsonSubTypes.Type(value = StoreMessage.LogPage.class, name = "log-page"),
    @JsonSubTypes.Type(value = StoreMessage.ReadMany.class, name = "read-many"),
    @JsonSubTypes.Type(value = StoreMessage.Contents.class, name = "contents"),
    @JsonSubTypes.Type(value = StoreMessage.FindStamps.class, name = "find-stamps"),
    @JsonSubTypes.Type(value = StoreMessage.FindNumbers.class, name = "find-numbers"),
    @JsonSubTypes.Type(value = StoreMessage.Found.class, name = "found"),
    @JsonSubTypes.Type(value = StoreMessage.ListPurges.class, name = "list-purges"),
    @JsonSubTypes.Type(value = StoreMessage.Purges.class, name = "purges"),
    @JsonSubTypes.Type(value = StoreMessage.ApplyPurges.class, name = "apply-purges"),
    @JsonSubTypes.Type(value = StoreMessage.Purged.class, name = "purged"),
    @JsonSubTypes.Type(value = StoreMessage.ClaimKey.class, name = "claim-key"),
    @JsonSubTypes.Type(value = StoreMessage.KeyState.class, name = "key-state"),
    @JsonSubTypes.Type(value = StoreMessage.Challenge.class, name = "challenge"),
    @JsonSubTypes.Type(value = StoreMessage.SignedResponse.class, name = "signed"),
    @JsonSubTypes.Type(value = StoreMessage.Failed.class, name = "failed")
})
sealed interface StoreMessage {
    /** The start time that excludes no message. */
    long ANY_TIME = Long.MIN_VALUE;

    /** The maximum number of items in a request. A store ignores further reads or streams, and rejects more purges. */
    int BATCH_MAX = 512;

    /** Whether this is a request whose response can contain messages. */
    default boolean readsMessages() {
        return this instanceof ListStreams || this instanceof Read || this instanceof ReadMany;
    }

    /** Whether a request from a peer has all its fields, and is within their limits. */
    default boolean isValid() {
        return switch (this) {
            case ListStreams list ->
                allValid(list.keys(), StoreMessage::isTopicOrPattern)
                        && list.keys().size() <= DurableSettings.PATTERNS_MAX
                        && list.always() != null;
            case Read read -> read.stream() != null && read.stream().isValid();
            case Confirm confirm -> confirm.stream() != null && confirm.stream().isValid();
            case ReadLog read -> read.streams() != null && read.streams().isValid();
            case ReadMany many -> allValid(many.reads(), Read::isValid);
            case FindStamps find -> allValid(find.reads(), Read::isValid);
            case FindNumbers find -> allValid(find.streams(), StreamKey::isValid);
            case ApplyPurges apply ->
                allValid(apply.purges(), Purge::isValid) && apply.purges().size() <= BATCH_MAX;
            case ClaimKey claim ->
                isTopicOrPattern(claim.topic())
                        && claim.key() != null
                        && claim.key().length() <= MessageKeys.KEY_LENGTH_MAX
                        && claim.count() > 0
                        && isTopicOrPattern(claim.node());
            case Challenge challenge -> challenge.nonce() != null && challenge.request() != null;
            case SignedResponse signed -> signed.response() != null && signed.store() != null && signed.proof() != null;
            default -> true;
        };
    }

    /** Whether a text from a peer is a topic name, or a pattern encoded by {@link TopicFilter#key}. */
    static boolean isTopicOrPattern(@Nullable String key) {
        try {
            if (key != null && TopicFilter.ofKey(key) == null) {
                StreamId.requireValidTopic(key);
            }
            return key != null;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** Whether a list from a peer exists, and has only items that pass a test. */
    static <T> boolean allValid(@Nullable List<T> items, Predicate<T> test) {
        return items != null && items.stream().allMatch(item -> item != null && test.test(item));
    }

    /** Whether this is a well-formed response of the type that the request expects, and contains only what was requested. */
    default boolean isValidResponseTo(StoreMessage request) {
        return switch (this) {
            case Page page ->
                request instanceof ListStreams list
                        && page.epoch() != null
                        && allValid(
                                page.streams(),
                                summary -> summary.isValid()
                                        && list.covers(summary.stream().topic()));
            case Content content ->
                request instanceof Read read
                        && allValid(content.chunks(), chunk -> chunk.isWellFormed() && chunk.last() >= read.from());
            case Contents(List<Content> contents) ->
                request instanceof ReadMany(List<Read> reads)
                        && allValid(contents, _ -> true)
                        && contents.size() <= reads.size()
                        && IntStream.range(0, contents.size())
                                .allMatch(i -> contents.get(i).isValidResponseTo(reads.get(i)));
            case Confirmed confirmed ->
                request instanceof Confirm
                        && confirmed.synced() != null
                        && confirmed.synced().isValid()
                        && confirmed.cause() != null;
            case Clock _ -> request instanceof RaiseClock;
            case LogPage page -> request instanceof ReadLog read && page.isValidPageOf(read);
            case Found(List<Long> values) ->
                allValid(values, _ -> true)
                        && ((request instanceof FindStamps stamps
                                        && stamps.reads().size() == values.size())
                                || (request instanceof FindNumbers numbers
                                        && numbers.streams().size() == values.size()));
            case Purges page -> request instanceof ListPurges && allValid(page.purges(), Purge::isValid);
            case Purged purged ->
                request instanceof ApplyPurges && purged.unmatched() != null && purged.refused() != null;
            case KeyState(var verdict, var detail, var publication) ->
                request instanceof ClaimKey
                        && verdict != null
                        && detail != null
                        && (verdict != KeyState.Verdict.PUBLISHED || (publication != null && publication.isValid()));
            case Failed failed -> failed.cause() != null;
            default -> false;
        };
    }

    /**
     * Lists the streams that have changed after a revision. A page is sorted by their last messages' stamps.
     *
     * @param keys topic names, or patterns encoded by {@link TopicFilter#key}
     * @param sinceMicros omits streams whose messages are all older, except those of the publishers in {@code always}
     * @param withContent whether the response should include the messages of small streams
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

        /** Selects the streams to list. A stream whose last messages the store has missed is selected regardless of its time, because those messages may be newer. */
        Predicate<StreamSummary> filter() {
            List<TopicFilter> patterns = keys.stream()
                    .flatMap(key -> Stream.ofNullable(TopicFilter.ofKey(key)))
                    .toList();
            return summary -> (keys.contains(summary.stream().topic())
                            || patterns.stream()
                                    .anyMatch(pattern ->
                                            pattern.matches(summary.stream().topic())))
                    && (summary.micros() >= sinceMicros
                            || summary.last() > summary.synced().highest()
                            || always.contains(summary.stream().publisher()));
        }
    }

    /**
     * Answers {@link ListStreams}.
     *
     * @param revision where the next page starts
     * @param forgottenRevision the highest revision among the expired streams that the store can no longer list
     * @param forgottenMicros the latest publication time in those streams
     * @param clock the store's clock, which its later marks and revisions exceed; 0 if the store keeps no log
     * @param unwritten whether the store holds messages that it has failed to write so far
     */
    record Page(
            List<StreamSummary> streams,
            long revision,
            boolean more,
            long forgottenRevision,
            long forgottenMicros,
            StoreEpoch epoch,
            long clock,
            boolean unwritten)
            implements StoreMessage {
        Page withStreams(List<StreamSummary> newStreams) {
            return new Page(newStreams, revision, more, forgottenRevision, forgottenMicros, epoch, clock, unwritten);
        }

        Page withUnwritten(boolean hasUnwritten) {
            return new Page(streams, revision, more, forgottenRevision, forgottenMicros, epoch, clock, hasUnwritten);
        }
    }

    /** Reads the first stored messages within a range. */
    record Read(StreamKey stream, long from, long to, long sinceMicros) implements StoreMessage {}

    /**
     * Answers {@link Read}.
     *
     * @param chunks consecutive messages
     * @param last the highest number that the store knows to exist
     * @param tooEarly the number of the last message known to precede {@link Read#sinceMicros}; 0 if there is none
     * @param removed null if no message is removed
     */
    record Content(
            List<Chunk> chunks,
            long last,
            long tooEarly,
            @Nullable Removed removed) implements StoreMessage {}

    /** A long poll: the store responds when a range of messages is synced to disk, or its write has failed, or after a few seconds. */
    record Confirm(StreamKey stream, long from, long to) implements StoreMessage {}

    /**
     * Answers {@link Confirm}.
     *
     * @param failedUpTo the highest number that could not be written; 0 for none
     * @param clock the store's clock, which exceeds the synced messages' stamps; 0 if the store keeps no log
     */
    record Confirmed(NumberRanges synced, long failedUpTo, String cause, long clock) implements StoreMessage {}

    /** Makes the store's later stamps exceed a time, and asks for its clock. It does not wait for the disk. */
    record RaiseClock(long micros) implements StoreMessage {}

    /** Answers {@link RaiseClock}. */
    record Clock(long micros) implements StoreMessage {}

    /**
     * Reads the {@link StoreLog} of the streams that a listing would include.
     *
     * @param clock as in {@link RaiseClock}
     */
    record ReadLog(ListStreams streams, long afterStamp, long clock) implements StoreMessage {}

    /** A mark of the {@link StoreLog}. Its stream is an index into {@link LogPage#streams}. */
    record Mark(int stream, long last, long stamp) {}

    /**
     * Answers {@link ReadLog}.
     *
     * @param marks in the order of their stamps
     * @param upTo where the next page starts; the store's clock if there are no more pages
     */
    record LogPage(List<StreamSummary> streams, List<Mark> marks, long upTo, boolean more) implements StoreMessage {
        /** Returns the page with only the streams that pass a test, and their marks. */
        LogPage filter(Predicate<StreamSummary> test) {
            List<StreamSummary> kept = new ArrayList<>();
            int[] indexes = new int[streams.size()];
            for (int i = 0; i < indexes.length; i++) {
                indexes[i] = test.test(streams.get(i)) ? kept.size() : -1;
                if (indexes[i] >= 0) {
                    kept.add(streams.get(i));
                }
            }
            List<Mark> keptMarks = marks.stream()
                    .filter(mark -> indexes[mark.stream()] >= 0)
                    .map(mark -> new Mark(indexes[mark.stream()], mark.last(), mark.stamp()))
                    .toList();
            return new LogPage(kept, keptMarks, upTo, more);
        }

        private boolean isValidPageOf(ReadLog read) {
            return (!more || upTo > read.afterStamp())
                    && allValid(
                            streams,
                            summary -> summary.isValid()
                                    && read.streams().covers(summary.stream().topic()))
                    && allValid(
                            marks,
                            mark -> mark.stream() >= 0
                                    && mark.stream() < streams.size()
                                    && mark.stamp() > 0
                                    && mark.last() > 0
                                    && mark.last() <= streams.get(mark.stream()).last());
        }
    }

    /** Performs as many of the reads as fit one response. */
    record ReadMany(List<Read> reads) implements StoreMessage {}

    /** Answers the first reads of a {@link ReadMany}. */
    record Contents(List<Content> contents) implements StoreMessage {}

    /** Asks for the stamp of the first message in the range of each read. */
    record FindStamps(List<Read> reads) implements StoreMessage {}

    /** Asks for the number of each stream's last message with at most this stamp. */
    record FindNumbers(List<StreamKey> streams, long stamp) implements StoreMessage {}

    /** Answers {@link FindStamps} and {@link FindNumbers}, with 0 where there is no such message. */
    record Found(List<Long> values) implements StoreMessage {}

    /**
     * Lists the purges in the order in which the store learned them, or in reverse.
     *
     * @param clock as in {@link RaiseClock}
     */
    record ListPurges(long afterSequence, boolean newestFirst, long clock) implements StoreMessage {}

    /**
     * Answers {@link ListPurges}.
     *
     * @param sequence the highest sequence number in the page, after which later purges can be requested
     */
    record Purges(List<Purge> purges, long sequence, boolean more, long clock) implements StoreMessage {}

    /** Applies the purges that the store lacks, and asks for its progress. */
    record ApplyPurges(List<Purge> purges) implements StoreMessage {}

    /**
     * Answers {@link ApplyPurges}.
     *
     * @param completeUpTo the purges with at most this stamp are complete: none of their messages remains in the store's files
     * @param unmatched the keys of the purges that match no topic known to the store
     * @param refused by key, why the store has not applied a purge
     */
    record Purged(long completeUpTo, List<String> unmatched, Map<String, String> refused) implements StoreMessage {}

    /**
     * Asks for the right to publish the messages of an idempotency key; see {@link KeyClaims}.
     *
     * @param count the number of messages in the request
     * @param isRenewal whether the node already holds the claim, and extends it while publishing
     */
    record ClaimKey(String topic, String key, int count, String node, boolean isRenewal) implements StoreMessage {
        ClaimKey renewal() {
            return new ClaimKey(topic, key, count, node, true);
        }
    }

    /**
     * Answers {@link ClaimKey}.
     *
     * @param detail the holder of the claim, or the cause of a failure
     * @param publication null unless the verdict is {@code PUBLISHED}
     */
    record KeyState(Verdict verdict, String detail, MessageKeys.@Nullable Publication publication)
            implements StoreMessage {
        enum Verdict {
            GRANTED,
            /** Granted, after the claim of another node has lapsed. */
            TAKEN_OVER,
            /** Another node has the claim. */
            HELD,
            PUBLISHED,
            /** The store may not yet know of an earlier claim or message. */
            STARTING,
            /** The store cannot write, or holds too many claims. */
            FAILING
        }

        static KeyState of(Verdict verdict, String detail) {
            return new KeyState(verdict, detail, null);
        }

        static KeyState of(MessageKeys.Publication publication) {
            return new KeyState(Verdict.PUBLISHED, "", publication);
        }
    }

    /** An encoded request whose response must be a {@link SignedResponse}. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Challenge(byte[] nonce, byte[] request) implements StoreMessage {}

    /**
     * Answers {@link Challenge} with an encoded response; see {@link ResponseSignatures}. {@code store} holds the
     * store's announced ID and topic patterns.
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record SignedResponse(byte[] response, String store, long clock, byte[] proof) implements StoreMessage {}

    /** The error response to any request. Also created locally if no response arrives. */
    record Failed(String cause) implements StoreMessage {}
}
