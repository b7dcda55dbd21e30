package dev.banyan.overlay.topic.signing;

import dev.banyan.overlay.engine.live.IncomingStreams;
import dev.banyan.overlay.engine.live.SubscriberListener;
import dev.banyan.overlay.engine.live.core.EndCause;
import dev.banyan.overlay.engine.live.core.GapReason;
import dev.banyan.overlay.engine.live.core.LiveEffect;
import dev.banyan.overlay.engine.live.core.StreamId;
import dev.banyan.overlay.engine.live.core.StreamPosition;
import dev.banyan.tree.config.Durations;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes only correctly signed messages of restricted topics to a subscription, each once and under its signed number. Positions that a relay states are not
 * trusted: a gap is reported only when a later authentic message proves it, and an unproven loss at the end of a stream is an interruption. Streams of other
 * topics pass unchanged. All events are handled in order, off the event loop.
 */
final class VerifiedSubscription implements SubscriberListener, IncomingStreams {
    /**
     * @param earliestMicros a message that was published before this is a replay
     * @param announced completes when the publishers know that they must sign
     * @param heldBytesMax bounds the messages that wait for a signature
     * @param endedMax the number of ended streams that are remembered
     */
    record Wiring(
            BatchVerifier verifier,
            Duration clockSkew,
            long earliestMicros,
            Supplier<CompletionStage<?>> announced,
            long heldBytesMax,
            int endedMax,
            Executor serial) {}

    private static final Logger LOG = LoggerFactory.getLogger(VerifiedSubscription.class);

    /** The timeout for the first {@link SignatureHeader} of a stream that was entered in the middle. */
    private static final Duration SIGNATURE_WAIT = Duration.ofSeconds(10);

    /**
     * The maximum number of times that a stream is received again without an authentic message. The first retry is
     * immediate, and the pause grows by {@link #RETRY_PAUSE} with each.
     */
    private static final int RETRIES_MAX = 3;

    private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);

    private final Wiring wiring;
    private final SubscriberListener listener;
    private final IncomingStreams incoming;

    /** The restricted streams that have started; bounded by the node's stream table and archive. */
    private final Map<StreamId, Reading> open = new HashMap<>();

    /** Oldest first. */
    private final Map<StreamId, Reading> ended = new LinkedHashMap<>();

    private final DeliveredMessages delivered;
    private long heldBytes;
    private long receivedBytes;
    private long passedBytes;
    private long grantedBytes;
    private long requestedBytes;
    private boolean closed;

    VerifiedSubscription(
            Wiring wiring, SubscriberListener listener, Function<SubscriberListener, IncomingStreams> subscribe) {
        this.wiring = wiring;
        this.listener = listener;
        this.delivered = new DeliveredMessages(wiring.endedMax(), wiring.clockSkew());
        synchronized (this) {
            this.incoming = subscribe.apply(this);
        }
    }

    private void later(Runnable event) {
        wiring.serial().execute(() -> {
            try {
                // Waits for the constructor.
                synchronized (this) {
                    event.run();
                }
            } catch (RuntimeException | OutOfMemoryError e) {
                LOG.error("cannot verify the messages of a subscription", e);
                incoming.cancel();
                closed("its messages cannot be verified: " + e, true);
            }
        });
    }

    private void unlessClosed(Runnable event) {
        later(() -> {
            if (!closed) {
                event.run();
            }
        });
    }

    @Override
    public void grant(long bytes) {
        // Grant at once, because a stopping node discards its backlog right after granting credit for it.
        incoming.grant(bytes);
        later(() -> {
            grantedBytes = Math.max(grantedBytes, bytes);
            request();
        });
    }

    /** Bytes that are held or dropped take none of the listener's credit. */
    private void request() {
        long bytes = grantedBytes + Math.min(receivedBytes - passedBytes, Long.MAX_VALUE - grantedBytes);
        if (bytes > requestedBytes) {
            requestedBytes = bytes;
            incoming.grant(bytes);
        }
    }

    @Override
    public void cancel() {
        incoming.cancel();
    }

    @Override
    public void drain() {
        incoming.drain();
    }

    @Override
    public boolean refuses(StreamId stream) {
        return !wiring.verifier().permits(stream);
    }

    @Override
    public void ready() {
        unlessClosed(() -> {
            CompletableFuture<?> announced = wiring.announced().get().toCompletableFuture();
            if (announced.isDone()) {
                listener.ready();
            } else {
                var unused = announced.thenRun(() -> unlessClosed(listener::ready));
            }
        });
    }

    @Override
    public void started(StreamId stream, StreamPosition at, long fromNumber) {
        unlessClosed(() -> {
            if (wiring.verifier().restricts(stream.topic())) {
                Reading reading = open.computeIfAbsent(
                        stream, any -> Objects.requireNonNullElseGet(ended.remove(stream), () -> new Reading(stream)));
                change(reading, () -> reading.started(at.number(), fromNumber));
            } else {
                listener.started(stream, at, fromNumber);
            }
        });
    }

    @Override
    public void delivered(StreamId stream, ByteBuf bytes) {
        later(() -> {
            Reading reading = open.get(stream);
            receivedBytes += bytes.readableBytes();
            if (!closed && reading == null && !wiring.verifier().restricts(stream.topic())) {
                pass(stream, bytes);
                return;
            }
            try {
                if (reading != null) {
                    read(reading, bytes);
                }
            } finally {
                bytes.release();
            }
            if (requestedBytes - receivedBytes <= (grantedBytes - passedBytes) / 2) {
                request();
            }
        });
    }

    private void read(Reading reading, ByteBuf bytes) {
        change(
                reading,
                () -> reading.reader.add(
                        bytes.array(), bytes.arrayOffset() + bytes.readerIndex(), bytes.readableBytes()));
        watchUnmarked(reading);
        if (heldBytes > wiring.heldBytesMax()) {
            Reading largest = Stream.concat(open.values().stream(), ended.values().stream())
                    .max(Comparator.comparingInt(any -> any.reader.heldBytes()))
                    .orElseThrow();
            change(
                    largest,
                    () -> largest.reader.dropAll(
                            "more than " + wiring.heldBytesMax() + " bytes are waiting for their signatures"));
        }
    }

    /** Rejects the held messages as unsigned after {@link #SIGNATURE_WAIT}, if the stream has credit but no batch has begun. */
    private void watchUnmarked(Reading reading) {
        if (!reading.isWatched && reading.reader.holdsUnmarked()) {
            reading.isWatched = true;
            long before = reading.passed;
            CompletableFuture.delayedExecutor(SIGNATURE_WAIT.toMillis(), TimeUnit.MILLISECONDS, this::unlessClosed)
                    .execute(() -> {
                        reading.isWatched = false;
                        if (reading.equals(open.get(reading.stream))
                                && reading.passed == before
                                && requestedBytes > receivedBytes
                                && reading.reader.holdsUnmarked()) {
                            change(reading, () -> reading.reader.dropAll(BatchReader.UNSIGNED));
                        }
                    });
        }
    }

    /** Runs an operation on the reader of a stream, updates {@link #heldBytes}, and reports dropped messages. */
    private void change(Reading reading, Runnable change) {
        heldBytes -= reading.reader.heldBytes();
        change.run();
        heldBytes += reading.reader.heldBytes();
        if (reading.hasDropped) {
            reading.hasDropped = false;
            listener.dropped(reading.stream);
        }
    }

    private void pass(StreamId stream, ByteBuf bytes) {
        passedBytes += bytes.readableBytes();
        listener.delivered(stream, bytes);
    }

    @Override
    public void gap(StreamId stream, StreamPosition resume, GapReason reason) {
        unlessClosed(() -> {
            Reading reading = open.get(stream);
            if (reading != null) {
                reading.gapReason = reason;
                reading.counted = Math.max(reading.counted, reading.reader.number());
                change(reading, () -> reading.reader.begin(resume.number()));
            } else if (!wiring.verifier().restricts(stream.topic())) {
                listener.gap(stream, resume, reason);
            }
        });
    }

    @Override
    public void ended(StreamId stream, EndCause cause) {
        unlessClosed(() -> {
            Reading reading = open.remove(stream);
            if (reading != null) {
                change(reading, () -> reading.ended(cause));
                remember(reading);
            } else if (!wiring.verifier().restricts(stream.topic())) {
                listener.ended(stream, cause);
            }
        });
    }

    private void remember(Reading reading) {
        if (reading.passed > 0 || reading.reader.heldBytes() > 0) {
            ended.put(reading.stream, reading);
        }
        if (ended.size() > wiring.endedMax()) {
            Reading oldest = Objects.requireNonNull(
                    ended.remove(ended.keySet().iterator().next()));
            heldBytes -= oldest.reader.heldBytes();
        }
    }

    @Override
    public void interrupted() {
        unlessClosed(listener::interrupted);
    }

    @Override
    public void demoted(StreamId stream, Duration stalled) {
        unlessClosed(() -> listener.demoted(stream, stalled));
    }

    @Override
    public void closed(String reason, boolean failure) {
        unlessClosed(() -> {
            closed = true;
            open.clear();
            ended.clear();
            listener.closed(reason, failure);
        });
    }

    /** The verification state of one stream of a restricted topic. */
    private final class Reading implements BatchReader.Owner {
        final StreamId stream;
        final BatchReader reader = new BatchReader(this);
        GapReason gapReason = GapReason.RELEASED;
        boolean hasDropped;
        boolean isWatched;

        /** Rejections up to this number have been counted, and recur if the stream is received again. */
        long counted;

        /** The signed number of the last message that was passed on. */
        long passed;

        /** The first message that the listener wants; 0 before the start. */
        private long wanted;

        /** Messages up to this number need no report, because they were passed on, unwanted or reported. */
        private long accounted;

        /** The retries since the last authentic message. */
        private int retries;

        private boolean isRetrying;
        private boolean announced;
        private boolean wasClosed;

        Reading(StreamId stream) {
            this.stream = stream;
        }

        void started(long at, long fromNumber) {
            if (wanted == 0) {
                wanted = fromNumber == LiveEffect.StreamStarted.GO_ON ? at + 1 : Math.max(1, fromNumber);
                accounted = wanted - 1;
            }
            reader.begin(at);
        }

        @Override
        public Optional<Refusal> refusal(BatchSignature signature, long publishedMicros) {
            OptionalLong oldest = listener.oldestMicros(stream);
            boolean isNew = oldest.isEmpty() && wiring.earliestMicros() > 0;
            Optional<Refusal> refusal = wiring.verifier().refusal(stream, signature, publishedMicros, isNew);
            if (refusal.isPresent()) {
                return refusal;
            }
            if (signature.last() <= passed
                    || (oldest.isEmpty() && delivered.covers(stream, signature.last(), publishedMicros))) {
                return Optional.of(Refusal.of("it was delivered before; a member has replayed it"));
            }
            if (oldest.isPresent() && publishedMicros < oldest.getAsLong()) {
                accounted = Math.max(accounted, signature.last());
                hasDropped = true;
                return Optional.of(Refusal.of("it is too old"));
            }
            return oldest.isEmpty() && publishedMicros < wiring.earliestMicros()
                    ? Optional.of(Refusal.of("it was published at "
                            + Instant.ofEpochMilli(TimeUnit.MICROSECONDS.toMillis(publishedMicros))
                            + "; a member has replayed it, or the publisher's clock is more than "
                            + Durations.text(wiring.clockSkew()) + " behind (banyan.topic.max-clock-skew)"))
                    : Optional.empty();
        }

        @Override
        public void accepted(List<AuthenticMessages> runs) {
            for (AuthenticMessages run : runs) {
                // The sender's count has reached the start, but the signed numbers are lower. Trust the signed ones, or
                // a relay could hide messages.
                if (passed == 0 && run.last() < wanted && reader.number() >= wanted) {
                    wanted = run.first();
                }
                StreamPosition before = new StreamPosition(run.first() - 1, 0);
                if (!announced) {
                    announced = true;
                    listener.started(stream, before, Math.max(wanted, passed + 1));
                } else if (run.first() > passed + 1) {
                    listener.gap(stream, before, gapReason);
                }
                gapReason = GapReason.RELEASED;
                passed = run.last();
                delivered.add(stream, run, TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis()));
                pass(stream, Unpooled.wrappedBuffer(run.bytes()));
            }
            counted = 0;
            retries = 0;
            // Inserted messages raise the sender's count without a loss.
            accounted = Math.max(accounted, reader.number());
        }

        /** A restarted stream repeats messages, whose rejection is not counted again. */
        @Override
        public void rejected(int count, String reason) {
            boolean permitted = wiring.verifier().permits(stream);
            if (reader.number() > Math.max(accounted, counted) || wasClosed) {
                hasDropped |= permitted;
                wiring.verifier().rejected(stream, count, permitted ? reason : BatchVerifier.unlisted(stream));
            }
            if (permitted && reader.number() > accounted && !isRetrying && retries < RETRIES_MAX) {
                retry();
            }
        }

        /** Receives the stream again. Forged bytes occupy the offsets of the real bytes, which the node would otherwise drop as duplicates. */
        private void retry() {
            isRetrying = true;
            CompletableFuture.delayedExecutor(
                            RETRY_PAUSE.toMillis() * retries++,
                            TimeUnit.MILLISECONDS,
                            VerifiedSubscription.this::unlessClosed)
                    .execute(() -> {
                        isRetrying = false;
                        if (reader.number() > accounted) {
                            incoming.receiveAgain(stream);
                        }
                    });
        }

        /** Keeps the held messages of a lost publisher, because it may return and complete its batch. */
        void ended(EndCause cause) {
            if (cause == EndCause.CLOSED) {
                reader.dropAll(BatchReader.UNSIGNED);
                wasClosed = true;
            }
            long settled = reader.number() - reader.heldCount();
            if (settled > accounted && wiring.verifier().permits(stream)) {
                accounted = settled;
                listener.mayHaveMissed(stream, settled);
            }
            if (announced) {
                announced = false;
                listener.ended(stream, cause);
            }
        }
    }
}
