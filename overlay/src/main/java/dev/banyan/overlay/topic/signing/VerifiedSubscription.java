package dev.banyan.overlay.topic.signing;

import dev.banyan.overlay.engine.live.IncomingStreams;
import dev.banyan.overlay.engine.live.ReassemblyBudget;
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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes only correctly signed messages of restricted topics to a subscription, each once and under its signed number. Positions that a relay states are not
 * trusted: a gap is reported only when a later authentic message proves it, and an unproven loss at the end of a stream is an interruption. Streams of other
 * topics pass unchanged. All events are handled in order, off the event loop.
 */
final class VerifiedSubscription implements SubscriberListener, IncomingStreams {
    /**
     * @param earliestMicros a message that was published before this is a replay; {@link Long#MIN_VALUE} if the
     *     subscription asks for past messages
     * @param announced completes when the publishers know that they must sign
     * @param heldBytesMax the limit on the buffers, over all streams, of messages that wait for a signature
     * @param messageBytesMax a longer message is dropped when its header arrives
     * @param endedMax the number of ended streams that are remembered
     */
    record Wiring(
            BatchVerifier verifier,
            Duration clockSkew,
            long earliestMicros,
            Supplier<CompletionStage<?>> announced,
            long heldBytesMax,
            long messageBytesMax,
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
    private final Map<StreamId, StreamState> openStreams = new HashMap<>();

    /** Oldest first. */
    private final Map<StreamId, StreamState> endedStreams = new LinkedHashMap<>();

    private final DeliveredMessages deliveredMarks;
    private long heldBytes;
    private long receivedBytes;
    private long passedBytes;
    private long listenerCreditBytes;
    private long upstreamCreditBytes;
    private boolean closed;

    VerifiedSubscription(
            Wiring wiring, SubscriberListener listener, Function<SubscriberListener, IncomingStreams> subscribe) {
        this.wiring = wiring;
        this.listener = listener;
        this.deliveredMarks = new DeliveredMessages(wiring.endedMax(), wiring.clockSkew());
        synchronized (this) {
            this.incoming = subscribe.apply(this);
        }
    }

    private void enqueue(Runnable event) {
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

    private void enqueueUnlessClosed(Runnable event) {
        enqueue(() -> {
            if (!closed) {
                event.run();
            }
        });
    }

    @Override
    public void grant(long bytes) {
        // Grant at once, because a stopping node discards its backlog right after granting credit for it.
        incoming.grant(bytes);
        enqueue(() -> {
            listenerCreditBytes = Math.max(listenerCreditBytes, bytes);
            grantUpstream();
        });
    }

    /** Grants upstream the listener's credit plus the held and dropped bytes, which the listener has not received. */
    private void grantUpstream() {
        long bytes = listenerCreditBytes + Math.min(receivedBytes - passedBytes, Long.MAX_VALUE - listenerCreditBytes);
        if (bytes > upstreamCreditBytes) {
            upstreamCreditBytes = bytes;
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
    public @Nullable ReassemblyBudget sharingBudget() {
        return listener.sharingBudget();
    }

    @Override
    public boolean refuses(StreamId stream) {
        return !wiring.verifier().permits(stream);
    }

    @Override
    public void ready() {
        enqueueUnlessClosed(() -> {
            CompletableFuture<?> announced = wiring.announced().get().toCompletableFuture();
            if (announced.isDone()) {
                listener.ready();
            } else {
                var _ = announced.thenRun(() -> enqueueUnlessClosed(listener::ready));
            }
        });
    }

    @Override
    public void started(StreamId stream, StreamPosition at, long fromNumber) {
        enqueueUnlessClosed(() -> {
            if (wiring.verifier().restricts(stream.topic())) {
                StreamState state = openStreams.computeIfAbsent(
                        stream,
                        _ -> Objects.requireNonNullElseGet(endedStreams.remove(stream), () -> new StreamState(stream)));
                withAccounting(state, () -> state.started(at.number(), fromNumber));
            } else {
                listener.started(stream, at, fromNumber);
            }
        });
    }

    @Override
    public void delivered(StreamId stream, ByteBuf bytes) {
        enqueue(() -> {
            StreamState state = openStreams.get(stream);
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
            if (upstreamCreditBytes - receivedBytes <= (listenerCreditBytes - passedBytes) / 2) {
                grantUpstream();
            }
        });
    }

    private void read(StreamState state, ByteBuf bytes) {
        withAccounting(state, () -> state.reader.add(bytes));
        if (state.reader.incompleteBodyBytes() > wiring.messageBytesMax()) {
            withAccounting(
                    state,
                    () -> state.reader.rejectAll(
                            "it is longer than " + wiring.messageBytesMax() + " bytes; raise -Xmx"));
        }
        startSignatureTimer(state);
        if (heldBytes > wiring.heldBytesMax()) {
            StreamState largest = Stream.concat(openStreams.values().stream(), endedStreams.values().stream())
                    .max(Comparator.comparingInt(candidate -> candidate.reader.bufferCapacityBytes()))
                    .orElseThrow();
            withAccounting(
                    largest,
                    () -> largest.reader.rejectAll(
                            "more than " + wiring.heldBytesMax() + " bytes are waiting for their signatures"));
        }
    }

    /** Rejects the held messages as unsigned after {@link #SIGNATURE_WAIT}, if the stream has credit but no batch has begun. */
    private void startSignatureTimer(StreamState state) {
        if (!state.isTimerSet && state.reader.holdsMessagesOutsideBatch()) {
            state.isTimerSet = true;
            long lastPassedBefore = state.lastPassed;
            CompletableFuture.delayedExecutor(
                            SIGNATURE_WAIT.toMillis(), TimeUnit.MILLISECONDS, this::enqueueUnlessClosed)
                    .execute(() -> {
                        state.isTimerSet = false;
                        if (state.equals(openStreams.get(state.stream))
                                && state.lastPassed == lastPassedBefore
                                && upstreamCreditBytes > receivedBytes
                                && state.reader.holdsMessagesOutsideBatch()) {
                            withAccounting(state, () -> state.reader.rejectAll(BatchReader.UNSIGNED));
                        }
                    });
        }
    }

    /** Runs an operation on the reader of a stream, updates {@link #heldBytes}, and reports dropped messages. */
    private void withAccounting(StreamState state, Runnable change) {
        heldBytes -= state.reader.bufferCapacityBytes();
        change.run();
        heldBytes += state.reader.bufferCapacityBytes();
        if (state.hasUnreportedDrop) {
            state.hasUnreportedDrop = false;
            listener.dropped(state.stream);
        }
    }

    private void pass(StreamId stream, ByteBuf bytes) {
        passedBytes += bytes.readableBytes();
        listener.delivered(stream, bytes);
    }

    @Override
    public void gap(StreamId stream, StreamPosition resume, GapReason reason) {
        enqueueUnlessClosed(() -> {
            StreamState state = openStreams.get(stream);
            if (state != null) {
                state.gapReason = reason;
                state.rejectionsCountedUpTo = Math.max(state.rejectionsCountedUpTo, state.reader.number());
                withAccounting(state, () -> state.reader.restartAfter(resume.number()));
            } else if (!wiring.verifier().restricts(stream.topic())) {
                listener.gap(stream, resume, reason);
            }
        });
    }

    @Override
    public void ended(StreamId stream, EndCause cause) {
        enqueueUnlessClosed(() -> {
            StreamState state = openStreams.remove(stream);
            if (state != null) {
                withAccounting(state, () -> state.ended(cause));
                rememberEnded(state);
            } else if (!wiring.verifier().restricts(stream.topic())) {
                listener.ended(stream, cause);
            }
        });
    }

    private void rememberEnded(StreamState state) {
        if (state.lastPassed > 0 || state.reader.bufferCapacityBytes() > 0) {
            endedStreams.put(state.stream, state);
        }
        if (endedStreams.size() > wiring.endedMax()) {
            StreamState oldest = Objects.requireNonNull(
                    endedStreams.remove(endedStreams.keySet().iterator().next()));
            heldBytes -= oldest.reader.bufferCapacityBytes();
        }
    }

    @Override
    public void interrupted() {
        enqueueUnlessClosed(listener::interrupted);
    }

    @Override
    public void demoted(StreamId stream, Duration stalled) {
        enqueueUnlessClosed(() -> listener.demoted(stream, stalled));
    }

    @Override
    public void closed(String reason, boolean failure) {
        enqueueUnlessClosed(() -> {
            closed = true;
            openStreams.clear();
            endedStreams.clear();
            listener.closed(reason, failure);
        });
    }

    /** The verification state of one stream of a restricted topic. */
    private final class StreamState implements BatchReader.Owner {
        final StreamId stream;
        final BatchReader reader = new BatchReader(this);
        GapReason gapReason = GapReason.RELEASED;
        boolean hasUnreportedDrop;
        boolean isTimerSet;

        /** Rejections up to this number have been counted, and recur if the stream is received again. */
        long rejectionsCountedUpTo;

        /** The signed number of the last message that was passed on. */
        long lastPassed;

        /** The first message that the listener wants; 0 before the start. */
        private long firstWanted;

        /** Messages up to this number need no report, because they were passed on, unwanted or reported. */
        private long accountedUpTo;

        /** The retries since the last authentic message. */
        private int retries;

        private boolean isRetrying;
        private boolean isStartReported;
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
            boolean wantsOnlyNew = oldest.isEmpty() && wiring.earliestMicros() > 0;
            Optional<Refusal> refusal = wiring.verifier().refusal(stream, signature, publishedMicros, wantsOnlyNew);
            if (refusal.isPresent()) {
                return refusal;
            }
            if (signature.last() <= lastPassed
                    || (oldest.isEmpty() && deliveredMarks.isReplay(stream, signature.last(), publishedMicros))) {
                return Optional.of(Refusal.of("it was delivered before; a member has replayed it"));
            }
            if (oldest.isPresent() && publishedMicros < oldest.getAsLong()) {
                accountedUpTo = Math.max(accountedUpTo, signature.last());
                hasUnreportedDrop = true;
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
                // If the relay's unverified count has reached firstWanted but the signed numbers have not, trust the
                // signed numbers. Otherwise, a relay could hide messages.
                if (lastPassed == 0 && run.last() < firstWanted && reader.number() >= firstWanted) {
                    firstWanted = run.first();
                }
                StreamPosition before = new StreamPosition(run.first() - 1, 0);
                if (!isStartReported) {
                    isStartReported = true;
                    listener.started(stream, before, Math.max(firstWanted, lastPassed + 1));
                } else if (run.first() > lastPassed + 1) {
                    listener.gap(stream, before, gapReason);
                }
                gapReason = GapReason.RELEASED;
                lastPassed = run.last();
                deliveredMarks.add(stream, run, TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis()));
                pass(stream, Unpooled.wrappedBuffer(run.bytes()));
            }
            rejectionsCountedUpTo = 0;
            retries = 0;
            // Messages that a relay has inserted raise its unverified count, but must not be reported as lost.
            accountedUpTo = Math.max(accountedUpTo, reader.number());
        }

        /** Counts the rejection unless it recurs after a retry, and retries if real messages may be missing. */
        @Override
        public void rejected(int count, String reason) {
            boolean permitted = wiring.verifier().permits(stream);
            if (reader.number() > Math.max(accountedUpTo, rejectionsCountedUpTo) || wasClosed) {
                hasUnreportedDrop |= permitted;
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
                            VerifiedSubscription.this::enqueueUnlessClosed)
                    .execute(() -> {
                        isRetrying = false;
                        if (reader.number() > accountedUpTo) {
                            incoming.receiveAgain(stream);
                        }
                    });
        }

        /** Reports the end. Keeps a lost publisher's held messages, as it might return and complete its batch. */
        void ended(EndCause cause) {
            if (cause == EndCause.CLOSED) {
                reader.rejectAll(BatchReader.UNSIGNED);
                wasClosed = true;
            }
            long lastNotHeld = reader.number() - reader.heldCount();
            if (lastNotHeld > accountedUpTo && wiring.verifier().permits(stream)) {
                accountedUpTo = lastNotHeld;
                listener.mayHaveMissed(stream, lastNotHeld);
            }
            if (isStartReported) {
                isStartReported = false;
                listener.ended(stream, cause);
            }
        }
    }
}
