package dev.banyan.overlay.topic;

import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.DeliveryLimit;
import dev.banyan.overlay.ListenOptions;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.OverlayException.Reason;
import dev.banyan.overlay.SubscribeOptions;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.base.text.WarningBackoff;
import dev.banyan.overlay.engine.live.IncomingStreams;
import dev.banyan.overlay.engine.live.ReassemblyBudget;
import dev.banyan.overlay.engine.live.core.SlowPolicy;
import dev.banyan.overlay.engine.live.core.StartAt;
import dev.banyan.overlay.topic.store.ReplayRequest;
import dev.banyan.overlay.topic.store.StoredSubscription;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns the events in a subscription's {@link Inbox} into deliveries, and grants flow-control credit as they are read.
 * One thread at a time, except where noted.
 */
final class SubscriptionReader<T> {
    private static final Logger LOG = LoggerFactory.getLogger(SubscriptionReader.class);

    /** Credit is renewed this many times per consumed buffer, so that the sender never runs out of credit. */
    private static final int GRANTS_PER_BUFFER = 4;

    private static final long BACKLOG_BYTES_MAX = 64L << 20;

    private final TopicWiring wiring;
    private int bufferBytes;
    private final Runnable wake;
    private final Inbox inbox;
    private final DeliveryDecoder<T> decoder;
    private volatile @Nullable IncomingStreams incoming;
    private volatile @Nullable StoredSubscription durable;
    private volatile @Nullable DeliveryLimiter<T> limiter;
    private volatile long grantedBytes;
    private long lastGrantNanos;
    private final WarningBackoff decodingWarnings = new WarningBackoff();
    private @Nullable OverlayException lastDecodingError;

    /**
     * @param skipsUndecodable whether an undecodable value becomes a gap, instead of failing the subscription
     * @param wake asks the owner to call {@link #next} again; any thread
     */
    SubscriptionReader(
            TopicWiring wiring, TopicCodec<T> codec, Predicate<OverlayException> skipsUndecodable, Runnable wake) {
        this.wiring = wiring;
        this.wake = wake;
        this.bufferBytes = wiring.settings().subscriberBufferBytes();
        this.inbox = new Inbox(wiring.runtime().callbacks(), wake);
        this.decoder = new DeliveryDecoder<>(codec, wiring.settings(), wiring.resolver(), error -> {
            recordDecodingError(error);
            return skipsUndecodable.test(error);
        });
    }

    private void recordDecodingError(OverlayException error) {
        lastDecodingError = error;
        if (decodingWarnings.shouldLog(wiring.runtime().nanoClock().getAsLong())) {
            LOG.warn("{}", error.getMessage(), error.getCause());
        }
    }

    /** The cause of the last gap of an undecodable value. */
    @Nullable
    OverlayException lastDecodingError() {
        return lastDecodingError;
    }

    /** Call before {@link #open}. */
    void share(SharedDelivery sharing) {
        bufferBytes = Math.min(bufferBytes, sharing.bufferBytesMax());
        inbox.shareMessages(sharing.assemblies());
        decoder.setReassemblyBudget(sharing.copies());
    }

    void open(ListenOptions options) {
        decoder.onAddressedToSelf(wiring.survey()::recordDelivery);
        decoder.setSkipsOwn(options.skipsOwnMessages());
        ReplayRequest request = new ReplayRequest(
                wiring.key(),
                options,
                toEngineStart(options.basic().start()),
                toEnginePolicy(options.basic().slowPolicy()),
                bufferBytes,
                inbox);
        StoredSubscription replay =
                wiring.durable().flatMap(stores -> stores.subscribe(request)).orElse(null);
        if (replay == null) {
            decoder.setSkipped(options.processed(), options.startTime());
            if (startsBeforeRetention(options)) {
                inbox.interrupted();
            }
            if (request.policy() == SlowPolicy.BLOCK) {
                // It must lose no message. The stream protocol still bounds the number of partial messages.
                decoder.setReassemblyBudget(
                        new ReassemblyBudget(Long.MAX_VALUE, wiring.settings().reassembledBytesMax()));
            }
            incoming = wiring.streams().subscribe(wiring.key(), request.start(), request.policy(), inbox);
        } else {
            decoder.onAddressedToOthers(replay::recordSkipped);
            durable = options.durableName().isPresent() ? replay : null;
            options.deliveryLimit()
                    .ifPresent(
                            limit -> installLimiter(limit, options.durableName().orElseThrow(), replay));
            incoming = replay;
        }
        wiring.survey().opened(this, wiring.key());
        grantIfDue();
    }

    private void installLimiter(DeliveryLimit limit, String name, StoredSubscription replay) {
        DeadLetters deadLetters = new DeadLetters(wiring, limit.deadLetterTopic(), name);
        DeliveryLimiter<T> created = new DeliveryLimiter<>(
                limit,
                new DeliveryLimiter.Wiring(replay, deadLetters, wiring.runtime().callbacks(), wake));
        decoder.onOriginal(created::keepOriginal);
        replay.aborted()
                .thenRunAsync(() -> created.stop(false), wiring.runtime().callbacks());
        limiter = created;
    }

    /**
     * Whether the start time precedes the retention period. Publishers that closed before that period are unknown, so
     * their messages cannot be reported as gaps; an interruption (a possible, unidentified loss) is reported instead.
     */
    private boolean startsBeforeRetention(ListenOptions options) {
        return !options.resumes()
                && options.startTime()
                        .filter(Instant.now().minus(wiring.settings().retain())::isAfter)
                        .isPresent();
    }

    private static StartAt toEngineStart(SubscribeOptions.Start start) {
        if (start instanceof SubscribeOptions.Start.Number from) {
            return new StartAt(from.number());
        }
        return start instanceof SubscribeOptions.Start.Earliest ? StartAt.EARLIEST : StartAt.LATEST;
    }

    private static SlowPolicy toEnginePolicy(dev.banyan.overlay.SlowPolicy policy) {
        return switch (policy) {
            case DEMOTE -> SlowPolicy.DEMOTE;
            case BLOCK -> SlowPolicy.BLOCK;
            case DISCONNECT -> SlowPolicy.DISCONNECT;
        };
    }

    CompletableFuture<Done> whenReady() {
        return inbox.whenReady();
    }

    /**
     * Returns the next delivery, or null if none is ready. After a result of null, {@code wake} runs when a delivery
     * may be ready, unless {@link #isClosed} is true.
     *
     * @throws OverlayException if the subscription has failed
     */
    @Nullable
    Delivery<T> next() {
        DeliveryLimiter<T> currentLimiter = limiter;
        return currentLimiter == null ? read() : currentLimiter.next(this::read);
    }

    private @Nullable Delivery<T> read() {
        while (true) {
            Delivery<T> next = decoder.next();
            grantIfDue();
            if (next != null) {
                return next;
            }
            if (decoder.isClosed()) {
                decoder.failure().ifPresent(reason -> {
                    throw new OverlayException(
                            Reason.CLOSED, "the subscription to topic " + wiring.topic() + " has ended: " + reason);
                });
                return null;
            }
            Inbox.Event event = inbox.poll();
            if (event != null) {
                event.applyTo(decoder);

            } else if (inbox.trySleep()) {
                return null;
            }
        }
    }

    /** The topic of the delivery that {@link #next} has returned last. */
    String topic() {
        return decoder.topic().isEmpty() ? wiring.topic() : decoder.topic();
    }

    boolean isClosed() {
        return decoder.isClosed();
    }

    /** Queues the end of the subscription behind the pending events, and wakes the reader. Any thread. */
    void requestEnd() {
        inbox.closed("it was cancelled", false);
        stopLimiter(false);
    }

    /** See {@link DeliveryLimiter#stop}. Any thread. */
    void stopLimiter(boolean retractsDelivered) {
        Optional.ofNullable(limiter).ifPresent(currentLimiter -> currentLimiter.stop(retractsDelivered));
    }

    /** Whether {@link #retry} may be called for a failed delivery: it is a message under a {@link DeliveryLimit}. */
    boolean canRetry(Delivery<T> delivery) {
        return limiter != null && delivery instanceof Delivery.Message<T>;
    }

    /** Repeats the last message, or dead-letters it if no attempts remain. Call only if {@link #canRetry} is true. */
    void retry() {
        Objects.requireNonNull(limiter).retry();
    }

    /** Ends the subscription once it has delivered the messages that the node has already received. Any thread, after {@link #open}. */
    void drain() {
        Objects.requireNonNull(incoming).drain();
    }

    /** Grants extra credit, which moves undelivered messages into the inbox before the stopping node discards them. Any thread. */
    void takeBacklog() {
        Optional.ofNullable(incoming).ifPresent(open -> open.grant(grantedBytes + BACKLOG_BYTES_MAX));
    }

    /** See {@link dev.banyan.overlay.Subscription#cursor}. Any thread. */
    Optional<String> cursor() {
        return decoder.cursor()
                .or(() -> incoming instanceof StoredSubscription stored ? stored.initialCursor() : Optional.empty());
    }

    /** Whether the subscription omits this node's messages. Any thread that has found it in the {@link SubscriberSurvey}. */
    boolean skipsOwn() {
        return decoder.skipsOwn();
    }

    boolean isDurable() {
        return durable != null;
    }

    /** See {@link dev.banyan.overlay.Subscription#acknowledge}. Any thread. */
    void acknowledge(Delivery<?> delivery) {
        StoredSubscription currentDurable = durable;
        if (currentDurable != null) {
            currentDurable.acknowledge(delivery);
            DeliveryLimiter<T> currentLimiter = limiter;
            if (currentLimiter != null) {
                currentLimiter.onAcknowledged(delivery);
            }
        }
    }

    /**
     * Runs a task once a durable subscription has saved its position and freed its name; at once for other subscriptions. The task
     * receives the error from saving, or null. Call after {@link #close}.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // the task receives the failure
    void whenReleased(Consumer<@Nullable Throwable> task) {
        StoredSubscription currentDurable = durable;
        if (currentDurable == null) {
            task.accept(null);
        } else {
            currentDurable
                    .release()
                    .whenCompleteAsync(
                            (_, saveFailure) -> task.accept(saveFailure),
                            wiring.runtime().callbacks());
        }
    }

    private void grantIfDue() {
        long credit = decoder.consumedBytes() + bufferBytes;
        if (incoming != null && isGrantDue(credit - grantedBytes)) {
            grantedBytes = credit;
            lastGrantNanos = wiring.runtime().nanoClock().getAsLong();
            incoming.grant(credit);
        }
    }

    /** A fast reader grants credit in large steps; a slow one in small steps, so that it does not look stalled. */
    private boolean isGrantDue(long additionalBytes) {
        return additionalBytes >= bufferBytes / GRANTS_PER_BUFFER
                || (additionalBytes >= wiring.settings().slowGrantBytes()
                        && wiring.runtime().nanoClock().getAsLong() - lastGrantNanos
                                >= wiring.settings().slowGrantNanos());
    }

    /** Ends the subscription, and releases the unread buffers. */
    void close() {
        wiring.survey().closed(this);
        stopLimiter(false);
        if (incoming != null) {
            incoming.cancel();
        }
        inbox.close();
        decoder.releaseInput();
        String reason = decoder.failure().orElse("it has ended");
        inbox.whenReady()
                .completeExceptionally(new OverlayException(
                        Reason.CLOSED, "the subscription to topic " + wiring.topic() + " is not ready: " + reason));
    }
}
