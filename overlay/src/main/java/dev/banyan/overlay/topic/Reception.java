package dev.banyan.overlay.topic;

import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.Headers;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.PublisherId;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.engine.live.core.EndCause;
import dev.banyan.overlay.engine.live.core.GapReason;
import dev.banyan.overlay.engine.live.core.LiveEffect;
import dev.banyan.overlay.engine.live.core.StreamId;
import dev.banyan.overlay.engine.live.core.StreamPosition;
import dev.banyan.overlay.topic.store.StreamKey;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One subscription's reading: what it is told of its streams becomes deliveries. It is told the next thing only when {@link #next} has
 * nothing more. Not thread-safe; no clock, no thread.
 */
final class Reception<T> {

    private static final class Reading {
        final StreamId stream;
        final PublisherId publisher;
        final MessageReader reader;
        boolean ended;

        /** Whether messages from before the start time are still being skipped. */
        boolean skippingEarly;

        /** The last number of the messages that are missing since the last skipped one, and the first; 0 if there are none. */
        long missingTo;

        long missingFrom;

        Reading(StreamId stream, MessageReader reader) {
            this.stream = stream;
            this.publisher = StreamKey.of(stream).publisher();
            this.reader = reader;
        }
    }

    private final TopicCodec<T> codec;
    private final RecipientResolver resolver;
    private final Predicate<OverlayException> skipsUndecodable;
    private final PartialMessages partials;
    private final int lostLimit;
    private final Map<StreamId, Reading> readings = new HashMap<>();
    /** Those that ended because their node was lost, and may come back; oldest first. */
    private final LinkedHashSet<StreamId> lost = new LinkedHashSet<>();

    private final ArrayDeque<Delivery<T>> pending = new ArrayDeque<>();
    private @Nullable Reading current;
    private String topic = "";
    private Map<PublisherId, Long> processed = Map.of();
    private Optional<Instant> since = Optional.empty();
    private ObjLongConsumer<PublisherId> forOthers = (publisher, number) -> {};
    private ObjLongConsumer<PublisherId> addressed = (publisher, number) -> {};
    private @Nullable Consumer<DeadLetters.Original> originals;
    private long consumedBytes;
    private long lastMicros = -1;
    private Instant lastInstant = Instant.EPOCH;
    private volatile @Nullable String cursor;
    private boolean closed;
    private Optional<String> failure = Optional.empty();

    /** @param skipsUndecodable whether the stream goes on behind a value that cannot be decoded, with a gap in its place */
    Reception(
            TopicCodec<T> codec,
            TopicSettings settings,
            RecipientResolver resolver,
            Predicate<OverlayException> skipsUndecodable) {
        this.codec = codec;
        this.resolver = resolver;
        this.skipsUndecodable = skipsUndecodable;
        this.partials = new PartialMessages(settings.unfinishedLimitBytes());
        this.lostLimit = settings.lostLimit();
    }

    /** Sets the messages that are not delivered: those up to these numbers and, of other publishers, those before a time. */
    void skip(Map<PublisherId, Long> numbers, Optional<Instant> before) {
        processed = numbers;
        since = before;
    }

    /** Sets who gets the numbers of the messages that are addressed to other members. */
    void onForOthers(ObjLongConsumer<PublisherId> listener) {
        forOthers = listener;
    }

    /** Sets who gets the numbers of the messages whose list of recipients includes this member. */
    void onAddressed(ObjLongConsumer<PublisherId> listener) {
        addressed = listener;
    }

    /** Sets who gets a copy of each message before it is decoded. A value that cannot be decoded then always becomes a gap. */
    void onOriginal(Consumer<DeadLetters.Original> listener) {
        originals = listener;
    }

    /** Bytes of all deliveries that were read; what is kept of a message that has come in part counts as read. */
    long consumedBytes() {
        return consumedBytes;
    }

    /** Drops no message for want of room. The stream protocol bounds how many arrive in part at a time. */
    void neverDrop() {
        partials.removeLimit();
    }

    /** Bytes that are kept of messages that have come in part. */
    long partialBytes() {
        return partials.heldBytes();
    }

    /** The topic of the stream that was last told of, and so of all that {@link #next} returns until more is told. */
    String topic() {
        return topic;
    }

    void cursorMoved(String moved) {
        cursor = moved;
    }

    /** The latest cursor, which covers only deliveries that {@link #next} has returned. Any thread. */
    Optional<String> cursor() {
        return Optional.ofNullable(cursor);
    }

    /** Whether nothing more will be told. */
    boolean isClosed() {
        return closed;
    }

    /** Why it was closed, if that is a failure. */
    Optional<String> failure() {
        return failure;
    }

    /**
     * The next delivery; null: there is none before something more is told.
     *
     * @throws OverlayException if what a publisher said is no message or no value
     */
    @Nullable
    Delivery<T> next() {
        Delivery<T> next = pending.poll();
        while (next == null && current != null) {
            next = read(current);
        }
        return next;
    }

    /** Null if the message is for other members, or nothing more of the stream is here. */
    private @Nullable Delivery<T> read(Reading reading) {
        MessageReader reader = reading.reader;
        int before = reader.position();
        try {
            MessageReader.Found found = reader.next();
            consumedBytes += reader.position() - before;
            if (found == MessageReader.Found.MESSAGE) {
                return reading.skippingEarly ? messageIfSinceStart(reading, reader) : message(reading, reader);
            }
            if (found == MessageReader.Found.LOST) {
                return missing(reading, reader.number(), Delivery.Gap.Reason.NO_ROOM);
            }
        } catch (BadMessageException e) {
            throw error(reading, reader.number() + 1, "is malformed", e);
        }
        current = null;
        return null;
    }

    /** Whether messages that are missing were published before the start time shows only with the message that follows them. */
    private @Nullable Delivery<T> messageIfSinceStart(Reading reading, MessageReader reader) {
        if (instant(reader.micros()).isBefore(since.orElseThrow())) {
            reading.missingTo = 0;
            return null;
        }
        endSkipping(reading);
        Optional.ofNullable(message(reading, reader)).ifPresent(pending::add);
        return pending.poll();
    }

    private void endSkipping(Reading reading) {
        if (reading.skippingEarly && reading.missingTo > 0) {
            pending.add(new Delivery.Gap<>(
                    reading.publisher, reading.missingFrom, reading.missingTo, Delivery.Gap.Reason.RELEASED));
        }
        reading.skippingEarly = false;
    }

    private @Nullable Delivery<T> message(Reading reading, MessageReader reader) {
        ByteBuffer body = reader.body();
        try {
            Headers headers = reader.hasHeaders() ? HeaderBlock.decode(body) : Headers.NONE;
            if (reader.hasHeaders() && RecipientHeader.isIn(headers)) {
                headers = RecipientHeader.open(headers, resolver).orElse(null);
                if (headers == null) {
                    forOthers.accept(reading.publisher, reader.number());
                    return null;
                }
                addressed.accept(reading.publisher, reader.number());
            }
            if (originals != null) {
                byte[] copy = new byte[body.remaining()];
                body.get(body.position(), copy);
                originals.accept(new DeadLetters.Original(
                        reading.stream.topic(), reading.publisher, reader.number(), headers, copy));
            }
            T value = codec.decode(body);
            if (value == null) {
                throw new IOException("the codec returned null");
            }
            return new Delivery.Message<>(value, reading.publisher, reader.number(), instant(reader.micros()), headers);
        } catch (IOException | BadMessageException | RuntimeException e) {
            OverlayException undecodable = error(reading, reader.number(), "cannot be decoded", e);
            if (originals == null && !skipsUndecodable.test(undecodable)) {
                throw undecodable;
            }
            return missing(reading, reader.number(), Delivery.Gap.Reason.UNDECODABLE);
        }
    }

    private Delivery<T> missing(Reading reading, long number, Delivery.Gap.Reason reason) {
        return new Delivery.Gap<>(reading.publisher, number, number, reason);
    }

    private OverlayException error(Reading reading, long number, String what, Exception cause) {
        return new OverlayException(
                "message " + number + " of publisher " + reading.publisher + " on topic " + reading.stream.topic() + " "
                        + what + ": " + cause.getMessage() + "; check that all members use the same codec",
                cause);
    }

    /** Many messages in a row are of the same microsecond. */
    private Instant instant(long micros) {
        if (micros != lastMicros) {
            lastMicros = micros;
            lastInstant = Instant.EPOCH.plus(micros, ChronoUnit.MICROS);
        }
        return lastInstant;
    }

    void started(StreamId stream, StreamPosition at, long fromNumber) {
        topic = stream.topic();
        Reading known = readings.get(stream);
        Reading reading = known == null ? new Reading(stream, new MessageReader(partials)) : known;
        readings.put(stream, reading);
        reading.ended = false;
        lost.remove(stream);
        long wanted = fromNumber == LiveEffect.StreamStarted.GO_ON ? at.number() + 1 : fromNumber;
        if (known == null) {
            wanted = Math.max(wanted, processed.getOrDefault(reading.publisher, 0L) + 1);
            reading.skippingEarly = since.isPresent() && !processed.containsKey(reading.publisher);
        }
        // Whatever begins again, nothing is delivered twice.
        resumeAt(reading, at, known == null ? wanted : known.reader.settled() + 1, Delivery.Gap.Reason.RELEASED);
    }

    /** @param bytes in an array; belongs to this */
    void delivered(StreamId stream, ByteBuf bytes) {
        topic = stream.topic();
        Reading reading = readings.get(stream);
        if (reading == null || reading.ended) {
            consumedBytes += bytes.readableBytes();
            bytes.release();
            return;
        }
        reading.reader.offer(bytes);
        current = reading;
    }

    void gap(StreamId stream, StreamPosition resume, GapReason reason) {
        topic = stream.topic();
        Reading reading = readings.get(stream);
        if (reading != null) {
            resumeAt(
                    reading,
                    resume,
                    reading.reader.settled() + 1,
                    reason == GapReason.SLOW ? Delivery.Gap.Reason.SLOW : Delivery.Gap.Reason.RELEASED);
        }
    }

    private void resumeAt(Reading reading, StreamPosition at, long wantedFrom, Delivery.Gap.Reason reason) {
        if (at.number() >= wantedFrom && reading.skippingEarly) {
            reading.missingFrom = reading.missingTo == 0 ? wantedFrom : reading.missingFrom;
            reading.missingTo = at.number();
        } else if (at.number() >= wantedFrom) {
            pending.add(new Delivery.Gap<>(reading.publisher, wantedFrom, at.number(), reason));
        }
        reading.reader.begin(at.number(), wantedFrom);
    }

    void ended(StreamId stream, EndCause cause) {
        topic = stream.topic();
        Reading reading = readings.get(stream);
        if (reading == null || reading.ended) {
            return;
        }
        reading.ended = true;
        endSkipping(reading);
        reading.reader.discardPartial();
        boolean gone = cause == EndCause.LOST;
        pending.add(new Delivery.PublisherEnded<>(
                reading.publisher, gone ? Delivery.PublisherEnded.Cause.LOST : Delivery.PublisherEnded.Cause.CLOSED));
        if (!gone) {
            readings.remove(stream);
            return;
        }
        lost.add(stream);
        if (lost.size() > lostLimit) {
            StreamId oldest = lost.iterator().next();
            lost.remove(oldest);
            readings.remove(oldest);
        }
    }

    /** See {@link Delivery#sparesStoredMessages}. */
    void interrupted(boolean sparesStored) {
        topic = "";
        long from = sparesStored ? 0 : 1;
        pending.add(new Delivery.Gap<>(PublisherId.NONE, from, from - 1, Delivery.Gap.Reason.RELEASED));
    }

    void replayEnded() {
        topic = "";
        pending.add(new Delivery.PublisherEnded<>(PublisherId.NONE, Delivery.PublisherEnded.Cause.CLOSED));
    }

    /** Nothing more is read. */
    void close() {
        readings.values().forEach(reading -> reading.reader.drop());
        current = null;
    }

    void closed(String reason, boolean failed) {
        closed = true;
        failure = failed ? Optional.of(reason) : Optional.empty();
    }
}
