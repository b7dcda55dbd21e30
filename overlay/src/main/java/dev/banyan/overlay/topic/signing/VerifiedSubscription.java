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

    /** The timeout for the first {@link SignatureHeader} if the subscription starts in mid-stream. */
    private static final Duration SIGNATURE_WAIT = Duration.ofSeconds(10);

    /**
     * The maximum number of retries of a stream since its last authentic message. The first retry is
     * immediate, and the pause grows by {@link #RETRY_PAUSE} with each.
     */
    private static final int RETRIES_MAX = 3;

    private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);

    private final Wiring wiring;
    private final SubscriberListener listener;
    private final IncomingStreams incoming;

    /** The restricted streams that have started; bounded by the node's stream table and archive. */
    private final Map<StreamId, StreamState> open = new HashMap<>();

    /** Oldest first. */
    private final Map<StreamId, StreamState> ended = new LinkedHashMap<>();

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
                // The lock makes events wait until the constructor has set incoming.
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
            grantUpstream();
        });
    }

    /** Grants the listener's credit upstream, plus the held and dropped bytes, which must not use it up. */
    private void grantUpstream() {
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
                var _ = announced.thenRun(() -> unlessClosed(listener::ready));
            }
        });
    }

    @Override
    public void started(StreamId stream, StreamPosition at, long fromNumber) {
        unlessClosed(() -> {
            if (wiring.verifier().restricts(stream.topic())) {
                StreamState state = open.computeIfAbsent(
                        stream,
                        _ -> Objects.requireNonNullElseGet(ended.remove(stream), () -> new StreamState(stream)));
                withAccounting(state, () -> state.started(at.number(), fromNumber));
            } else {
                listener.started(stream, at, fromNumber);
            }
        });
    }

    @Override
    public void delivered(StreamId stream, ByteBuf bytes) {
        later(() -> {
            StreamState state = open.get(stream);
            receivedBytes += bytes.readableBytes();
            if (!closed && state == null && !wiring.verifier().restricts(stream.topic())) {
                pass(stream, bytes);
                return;
            }
            try {
                if (state != null) {
                    read(state, bytes);
                }
            } finally {
                bytes.release();
            }
            if (requestedBytes - receivedBytes <= (grantedBytes - passedBytes) / 2) {
                grantUpstream();
            }
        });
    }

    private void read(StreamState state, ByteBuf bytes) {
        withAccounting(
                state,
                () -> state.reader.add(
                        bytes.array(), bytes.arrayOffset() + bytes.readerIndex(), bytes.readableBytes()));
        startSignatureTimer(state);
        if (heldBytes > wiring.heldBytesMax()) {
            StreamState largest = Stream.concat(open.values().stream(), ended.values().stream())
                    .max(Comparator.comparingInt(any -> any.reader.heldBytes()))
                    .orElseThrow();
            withAccounting(
                    largest,
                    () -> largest.reader.rejectAll(
                            "more than " + wiring.heldBytesMax() + " bytes are waiting for their signatures"));
        }
    }

    /** Rejects the held messages as unsigned after {@link #SIGNATURE_WAIT}, if the stream has credit but no batch has begun. */
    private void startSignatureTimer(StreamState state) {
        if (!state.isTimerSet && state.reader.holdsUnmarked()) {
            state.isTimerSet = true;
            long before = state.lastPassed;
            CompletableFuture.delayedExecutor(SIGNATURE_WAIT.toMillis(), TimeUnit.MILLISECONDS, this::unlessClosed)
                    .execute(() -> {
                        state.isTimerSet = false;
                        if (state.equals(open.get(state.stream))
                                && state.lastPassed == before
                                && requestedBytes > receivedBytes
                                && state.reader.holdsUnmarked()) {
                            withAccounting(state, () -> state.reader.rejectAll(BatchReader.UNSIGNED));
                        }
                    });
        }
    }

    /** Runs an operation on the reader of a stream, updates {@link #heldBytes}, and reports dropped messages. */
    private void withAccounting(StreamState state, Runnable change) {
        heldBytes -= state.reader.heldBytes();
        change.run();
        heldBytes += state.reader.heldBytes();
        if (state.hasDropped) {
            state.hasDropped = false;
            listener.dropped(state.stream);
        }
    }

    private void pass(StreamId stream, ByteBuf bytes) {
        passedBytes += bytes.readableBytes();
        listener.delivered(stream, bytes);
    }

    @Override
    public void gap(StreamId stream, StreamPosition resume, GapReason reason) {
        unlessClosed(() -> {
            StreamState state = open.get(stream);
            if (state != null) {
                state.gapReason = reason;
                state.countedUpTo = Math.max(state.countedUpTo, state.reader.number());
                withAccounting(state, () -> state.reader.restartAfter(resume.number()));
            } else if (!wiring.verifier().restricts(stream.topic())) {
                listener.gap(stream, resume, reason);
            }
        });
    }

    @Override
    public void ended(StreamId stream, EndCause cause) {
        unlessClosed(() -> {
            StreamState state = open.remove(stream);
            if (state != null) {
                withAccounting(state, () -> state.ended(cause));
                rememberEnded(state);
            } else if (!wiring.verifier().restricts(stream.topic())) {
                listener.ended(stream, cause);
            }
        });
    }

    private void rememberEnded(StreamState state) {
        if (state.lastPassed > 0 || state.reader.heldBytes() > 0) {
            ended.put(state.stream, state);
        }
        if (ended.size() > wiring.endedMax()) {
            StreamState oldest = Objects.requireNonNull(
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
    private final class StreamState implements BatchReader.Owner {
        final StreamId stream;
        final BatchReader reader = new BatchReader(this);
        GapReason gapReason = GapReason.RELEASED;
        boolean hasDropped;
        boolean isTimerSet;

        /** Rejections up to this number have been counted, and recur if the stream is received again. */
        long countedUpTo;

        /** The signed number of the last message that was passed on. */
        long lastPassed;

        /** The first message that the listener wants; 0 before the start. */
        private long firstWanted;

        /** Messages up to this number need no report, because they were passed on, unwanted or reported. */
        private long accountedUpTo;

        /** The retries since the last authentic message. */
        private int retries;

        private boolean isRetrying;
        private boolean announced;
        private boolean wasClosed;

        StreamState(StreamId stream) {
            this.stream = stream;
        }

        void started(long at, long fromNumber) {
            if (firstWanted == 0) {
                firstWanted =
                        fromNumber == LiveEffect.StreamStarted.AFTER_LAST_DELIVERED ? at + 1 : Math.max(1, fromNumber);
                accountedUpTo = firstWanted - 1;
            }
            reader.restartAfter(at);
        }

        @Override
        public Optional<Refusal> refusal(BatchSignature signature, long publishedMicros) {
            OptionalLong oldest = listener.oldestAcceptedMicros(stream);
            boolean isNew = oldest.isEmpty() && wiring.earliestMicros() > 0;
            Optional<Refusal> refusal = wiring.verifier().refusal(stream, signature, publishedMicros, isNew);
            if (refusal.isPresent()) {
                return refusal;
            }
            if (signature.last() <= lastPassed
                    || (oldest.isEmpty() && delivered.isReplay(stream, signature.last(), publishedMicros))) {
                return Optional.of(Refusal.of("it was delivered before; a member has replayed it"));
            }
            if (oldest.isPresent() && publishedMicros < oldest.getAsLong()) {
                accountedUpTo = Math.max(accountedUpTo, signature.last());
                hasDropped = true;
                return Optional.of(Refusal.of("it is too old"));
            }
            return oldest.isEmpty() && publishedMicros < wiring.earliestMicros()
                    ? Optional.of(Refusal.of("it was published at "
                            + Instant.ofEpochMilli(TimeUnit.MICROSECONDS.toMillis(publishedMicros))
                            + "; a member has replayed it, or the publisher's clock is more than "
                            + Durations.format(wiring.clockSkew()) + " behind (banyan.topic.max-clock-skew)"))
                    : Optional.empty();
        }

        @Override
        public void accepted(List<AuthenticMessages> runs) {
            for (AuthenticMessages run : runs) {
                // The relay's unsigned count has reached firstWanted, but the signed numbers have not. Trust those, or
                // a relay could hide messages.
                if (lastPassed == 0 && run.last() < firstWanted && reader.number() >= firstWanted) {
                    firstWanted = run.first();
                }
                StreamPosition before = new StreamPosition(run.first() - 1, 0);
                if (!announced) {
                    announced = true;
                    listener.started(stream, before, Math.max(firstWanted, lastPassed + 1));
                } else if (run.first() > lastPassed + 1) {
                    listener.gap(stream, before, gapReason);
                }
                gapReason = GapReason.RELEASED;
                lastPassed = run.last();
                delivered.add(stream, run, TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis()));
                pass(stream, Unpooled.wrappedBuffer(run.bytes()));
            }
            countedUpTo = 0;
            retries = 0;
            // Messages that a relay has inserted raise its unsigned count, but must not be reported as lost.
            accountedUpTo = Math.max(accountedUpTo, reader.number());
        }

        /** Counts the rejection unless it recurs after a retry, and retries if real messages may be missing. */
        @Override
        public void rejected(int count, String reason) {
            boolean permitted = wiring.verifier().permits(stream);
            if (reader.number() > Math.max(accountedUpTo, countedUpTo) || wasClosed) {
                hasDropped |= permitted;
                wiring.verifier().rejected(stream, count, permitted ? reason : BatchVerifier.unlistedReason(stream));
            }
            if (permitted && reader.number() > accountedUpTo && !isRetrying && retries < RETRIES_MAX) {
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
                        if (reader.number() > accountedUpTo) {
                            incoming.receiveAgain(stream);
                        }
                    });
        }

        /** Reports the end. A lost publisher's held messages are kept, as it may return and complete its batch. */
        void ended(EndCause cause) {
            if (cause == EndCause.CLOSED) {
                reader.rejectAll(BatchReader.UNSIGNED);
                wasClosed = true;
            }
            long settled = reader.number() - reader.heldCount();
            if (settled > accountedUpTo && wiring.verifier().permits(stream)) {
                accountedUpTo = settled;
                listener.mayHaveMissed(stream, settled);
            }
            if (announced) {
                announced = false;
                listener.ended(stream, cause);
            }
        }
    }
}
