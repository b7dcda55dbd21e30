package dev.banyan.overlay.topic;

import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.Headers;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.OverlayException.Reason;
import dev.banyan.overlay.PublisherId;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.engine.live.ReassemblyBudget;
import dev.banyan.overlay.engine.live.core.EndCause;
import dev.banyan.overlay.engine.live.core.GapReason;
import dev.banyan.overlay.engine.live.core.LiveEffect;
import dev.banyan.overlay.engine.live.core.StreamId;
import dev.banyan.overlay.engine.live.core.StreamPosition;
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
 * Turns the stream events of one subscription into deliveries. Apply the next event only after {@link #next} has
 * returned null. Not thread-safe; uses no clock and starts no thread.
 */
final class DeliveryDecoder<T> {
    private static final class StreamState {
        final StreamId stream;
        final PublisherId publisher;
        final MessageReader reader;
        boolean ended;

        /** Whether messages from before the start time are still being skipped. */
        boolean beforeStartTime;

        /** The last number of a gap that is held back while messages are being skipped; 0 if there is none. */
        long heldGapTo;

        long heldGapFrom;

        StreamState(StreamId stream, MessageReader reader) {
            this.stream = stream;
            this.publisher = publisherOf(stream);
            this.reader = reader;
        }
    }

    private final TopicCodec<T> codec;
    private final RecipientResolver resolver;
    private final Predicate<OverlayException> skipsUndecodable;
    private ReassemblyBudget reassembly;
    private final int lostLimit;
    private final Map<StreamId, StreamState> streams = new HashMap<>();
    /** The lost streams, which may resume; oldest first. */
    private final LinkedHashSet<StreamId> lost = new LinkedHashSet<>();

    private final ArrayDeque<Delivery<T>> pending = new ArrayDeque<>();
    private @Nullable StreamState current;
    private String topic = "";
    private Map<PublisherId, Long> processedNumbers = Map.of();
    private Optional<Instant> startTime = Optional.empty();
    private ObjLongConsumer<PublisherId> addressedToOthersListener = (_, _) -> {};
    private ObjLongConsumer<PublisherId> addressedToSelfListener = (_, _) -> {};
    private @Nullable Consumer<DeadLetters.Original> originalListener;
    private boolean skipsOwn;
    private long consumedBytes;
    private long lastMicros = -1;
    private Instant lastInstant = Instant.EPOCH;
    private volatile @Nullable String cursor;
    private boolean closed;
    private Optional<String> failure = Optional.empty();

    /** @param skipsUndecodable whether an undecodable value becomes a gap, instead of failing the subscription */
    DeliveryDecoder(
            TopicCodec<T> codec,
            TopicSettings settings,
            RecipientResolver resolver,
            Predicate<OverlayException> skipsUndecodable) {
        this.codec = codec;
        this.resolver = resolver;
        this.skipsUndecodable = skipsUndecodable;
        this.reassembly = new ReassemblyBudget(settings.unfinishedLimitBytes(), settings.reassembledBytesMax());
        this.lostLimit = settings.lostLimit();
    }

    /**
     * Sets the messages that are not delivered: those up to each publisher's entry in {@code numbers} and, for publishers
     * without an entry, those published before the given time.
     */
    void setSkipped(Map<PublisherId, Long> numbers, Optional<Instant> before) {
        processedNumbers = numbers;
        startTime = before;
    }

    /** Sets whether this node's own messages are treated as addressed to the other members. */
    void setSkipsOwn(boolean skips) {
        skipsOwn = skips;
    }

    boolean skipsOwn() {
        return skipsOwn;
    }

    /** Sets the listener for messages that are addressed only to other members, and thus not delivered. */
    void onAddressedToOthers(ObjLongConsumer<PublisherId> listener) {
        addressedToOthersListener = listener;
    }

    /** Sets the listener for messages whose list of recipients includes this member. */
    void onAddressedToSelf(ObjLongConsumer<PublisherId> listener) {
        addressedToSelfListener = listener;
    }

    /** Sets a listener that gets each message's raw bytes. An undecodable value then always becomes a gap. */
    void onOriginal(Consumer<DeadLetters.Original> listener) {
        originalListener = listener;
    }

    /** The total bytes consumed, including those that are buffered for reassembly. */
    long consumedBytes() {
        return consumedBytes;
    }

    /** Replaces the subscription's own budget. Call before the first event. */
    void setReassemblyBudget(ReassemblyBudget budget) {
        reassembly = budget;
    }

    long partialBytes() {
        return reassembly.heldBytes();
    }

    /** The topic of the last event, and thus of the deliveries that {@link #next} returns until the next event. */
    String topic() {
        return topic;
    }

    void cursorMoved(String moved) {
        cursor = moved;
    }

    /** The latest {@link dev.banyan.overlay.Subscription#cursor}, which covers only deliveries that {@link #next} has returned. Any thread. */
    Optional<String> cursor() {
        return Optional.ofNullable(cursor);
    }

    boolean isClosed() {
        return closed;
    }

    /** The reason for closing, if it is a failure. */
    Optional<String> failure() {
        return failure;
    }

    /**
     * Returns the next delivery, or null if another event is needed.
     *
     * @throws OverlayException if a stream is malformed, or a value cannot be decoded and is not skipped
     */
    @Nullable
    Delivery<T> next() {
        Delivery<T> next = pending.poll();
        while (next == null && current != null) {
            next = read(current);
        }
        return next;
    }

    /** Returns the stream's next message or gap, or null if the message is skipped or the input is exhausted. */
    private @Nullable Delivery<T> read(StreamState state) {
        MessageReader reader = state.reader;
        int before = reader.consumedBytes();
        try {
            MessageReader.Found found = reader.next();
            consumedBytes += reader.consumedBytes() - before;
            if (found == MessageReader.Found.MESSAGE) {
                return state.beforeStartTime ? messageIfSinceStart(state, reader) : decodeMessage(state, reader);
            }
            if (found == MessageReader.Found.LOST) {
                return singleGap(state, reader.number(), Delivery.Gap.Reason.NO_ROOM);
            }
        } catch (BadMessageException e) {
            throw error(state, reader.number() + 1, "is malformed", e);
        }
        current = null;
        return null;
    }

    /**
     * Skips the message if it predates the start time, and drops the held gap, which is older still. Otherwise queues
     * that gap and the message, and returns the first delivery.
     */
    private @Nullable Delivery<T> messageIfSinceStart(StreamState state, MessageReader reader) {
        if (instant(reader.micros()).isBefore(startTime.orElseThrow())) {
            state.heldGapTo = 0;
            return null;
        }
        endSkipping(state);
        Optional.ofNullable(decodeMessage(state, reader)).ifPresent(pending::add);
        return pending.poll();
    }

    private void endSkipping(StreamState state) {
        if (state.beforeStartTime && state.heldGapTo > 0) {
            pending.add(new Delivery.Gap<>(
                    state.publisher, state.heldGapFrom, state.heldGapTo, Delivery.Gap.Reason.RELEASED));
        }
        state.beforeStartTime = false;
    }

    private @Nullable Delivery<T> decodeMessage(StreamState state, MessageReader reader) {
        ByteBuffer body = reader.body();
        try {
            Headers headers = reader.hasHeaders() ? HeaderBlock.decode(body) : Headers.NONE;
            if (reader.hasHeaders() && RecipientHeader.isPresentIn(headers)) {
                headers = RecipientHeader.stripIfAddressed(headers, resolver).orElse(null);
                if (headers == null) {
                    addressedToOthersListener.accept(state.publisher, reader.number());
                    return null;
                }
                addressedToSelfListener.accept(state.publisher, reader.number());
            }
            if (skipsOwn && resolver.isThisMember(state.publisher.node())) {
                addressedToOthersListener.accept(state.publisher, reader.number());
                return null;
            }
            if (originalListener != null) {
                byte[] copy = new byte[body.remaining()];
                body.get(body.position(), copy);
                originalListener.accept(new DeadLetters.Original(
                        state.stream.topic(), state.publisher, reader.number(), headers, copy));
            }
            T value = codec.decode(body);
            if (value == null) {
                throw new IOException("the codec returned null");
            }
            return new Delivery.Message<>(value, state.publisher, reader.number(), instant(reader.micros()), headers);
        } catch (IOException | BadMessageException | RuntimeException e) {
            OverlayException undecodable = error(state, reader.number(), "cannot be decoded", e);
            if (!skipsUndecodable.test(undecodable) && originalListener == null) {
                throw undecodable;
            }
            return singleGap(state, reader.number(), Delivery.Gap.Reason.UNDECODABLE);
        }
    }

    private Delivery<T> singleGap(StreamState state, long number, Delivery.Gap.Reason reason) {
        return new Delivery.Gap<>(state.publisher, number, number, reason);
    }

    private OverlayException error(StreamState state, long number, String what, Exception cause) {
        return new OverlayException(
                Reason.CODEC,
                "message " + number + " of publisher " + state.publisher + " on topic " + state.stream.topic() + " "
                        + what + ": " + cause.getMessage() + "; check that all members use the same codec",
                cause);
    }

    /** Cached, because consecutive messages often have the same time. */
    private Instant instant(long micros) {
        if (micros != lastMicros) {
            lastMicros = micros;
            lastInstant = Instant.EPOCH.plus(micros, ChronoUnit.MICROS);
        }
        return lastInstant;
    }

    void streamStarted(StreamId stream, StreamPosition at, long fromNumber) {
        topic = stream.topic();
        StreamState known = streams.get(stream);
        StreamState state = known == null ? new StreamState(stream, new MessageReader(reassembly)) : known;
        streams.put(stream, state);
        state.ended = false;
        lost.remove(stream);
        long wanted = fromNumber == LiveEffect.StreamStarted.AFTER_LAST_DELIVERED ? at.number() + 1 : fromNumber;
        if (known == null) {
            wanted = Math.max(wanted, processedNumbers.getOrDefault(state.publisher, 0L) + 1);
            state.beforeStartTime = startTime.isPresent() && !processedNumbers.containsKey(state.publisher);
        }
        // A resumed stream continues after its last message, so that none is delivered twice.
        resumeAt(
                state, at, known == null ? wanted : known.reader.lastReadOrSkipped() + 1, Delivery.Gap.Reason.RELEASED);
    }

    /** @param bytes a heap buffer, of which this object takes ownership */
    void bytesDelivered(StreamId stream, ByteBuf bytes) {
        topic = stream.topic();
        StreamState state = streams.get(stream);
        if (state == null || state.ended) {
            consumedBytes += bytes.readableBytes();
            bytes.release();
            return;
        }
        state.reader.setInput(bytes);
        current = state;
    }

    void gapFound(StreamId stream, StreamPosition resume, GapReason reason) {
        topic = stream.topic();
        StreamState state = streams.get(stream);
        if (state != null) {
            resumeAt(
                    state,
                    resume,
                    state.reader.lastReadOrSkipped() + 1,
                    reason == GapReason.SLOW ? Delivery.Gap.Reason.SLOW : Delivery.Gap.Reason.RELEASED);
        }
    }

    private void resumeAt(StreamState state, StreamPosition at, long wantedFrom, Delivery.Gap.Reason reason) {
        if (at.number() >= wantedFrom && state.beforeStartTime) {
            state.heldGapFrom = state.heldGapTo == 0 ? wantedFrom : state.heldGapFrom;
            state.heldGapTo = at.number();
        } else if (at.number() >= wantedFrom) {
            pending.add(new Delivery.Gap<>(state.publisher, wantedFrom, at.number(), reason));
        }
        state.reader.restartAfter(at.number(), wantedFrom);
    }

    void streamEnded(StreamId stream, EndCause cause) {
        topic = stream.topic();
        StreamState state = streams.get(stream);
        if (state == null || state.ended) {
            return;
        }
        state.ended = true;
        endSkipping(state);
        state.reader.releaseReassemblyBuffer();
        boolean isLost = cause == EndCause.LOST;
        if (isLost) {
            // Nobody knows whether further messages were published, so the gap is empty.
            long last = state.reader.lastReadOrSkipped();
            pending.add(new Delivery.Gap<>(state.publisher, last + 1, last, Delivery.Gap.Reason.RELEASED));
        }
        pending.add(new Delivery.PublisherEnded<>(
                state.publisher, isLost ? Delivery.PublisherEnded.Cause.LOST : Delivery.PublisherEnded.Cause.CLOSED));
        if (!isLost) {
            streams.remove(stream);
            return;
        }
        lost.add(stream);
        if (lost.size() > lostLimit) {
            streams.remove(lost.removeFirst());
        }
    }

    /** Queues the gap that marks an interruption. For the argument, see {@link Delivery#sparesStoredMessages}. */
    void interrupted(boolean sparesStored) {
        topic = "";
        long from = sparesStored ? 0 : 1;
        pending.add(new Delivery.Gap<>(PublisherId.NONE, from, from - 1, Delivery.Gap.Reason.RELEASED));
    }

    void replayEnded() {
        topic = "";
        pending.add(new Delivery.PublisherEnded<>(PublisherId.NONE, Delivery.PublisherEnded.Cause.CLOSED));
    }

    /** Releases the unread input and the partial messages. */
    void releaseInput() {
        streams.values().forEach(state -> state.reader.releaseInput());
        streams.values().forEach(state -> state.reader.releaseReassemblyBuffer());
        current = null;
    }

    void subscriptionClosed(String reason, boolean failed) {
        closed = true;
        failure = failed ? Optional.of(reason) : Optional.empty();
    }

    static PublisherId publisherOf(StreamId stream) {
        return new PublisherId(stream.publisher().name(), stream.publisher().incarnation(), stream.number());
    }
}
