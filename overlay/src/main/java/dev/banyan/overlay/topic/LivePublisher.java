package dev.banyan.overlay.topic;

import dev.banyan.overlay.Ack;
import dev.banyan.overlay.AckRequirement;
import dev.banyan.overlay.Await;
import dev.banyan.overlay.Headers;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.OverlayException.Reason;
import dev.banyan.overlay.PublisherId;
import dev.banyan.overlay.PublisherOptions;
import dev.banyan.overlay.Receipt;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.base.text.WarningBackoff;
import dev.banyan.overlay.base.threads.SerialExecutor;
import dev.banyan.overlay.engine.live.OutgoingStream;
import dev.banyan.overlay.engine.live.PublisherListener;
import dev.banyan.overlay.engine.live.core.LiveEffect;
import dev.banyan.overlay.topic.DeliveryCheck.Verdict;
import dev.banyan.overlay.topic.store.StoredAcks;
import dev.banyan.tree.config.Durations;
import io.netty.buffer.ByteBuf;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A publisher on a live stream, which the application uses through a handle. Values are encoded by the threads that publish them; one short lock keeps their messages in order. With
 * {@link Ack#ALL}, the engine <em>reports</em> which members have a batch, and {@link DeliveryCheck}'s verdict decides the batch's receipts.
 */
final class LivePublisher<T> {
    /** The extra time for which a blocked caller waits, so that the publisher reports its own timeout, with more details. */
    static final Duration TIMEOUT_MARGIN = Duration.ofSeconds(1);

    private static final Logger LOG = LoggerFactory.getLogger(LivePublisher.class);
    private static final Duration CONTACT_POLL = Duration.ofMillis(100);
    private static final String NO_CONTACT =
            "this node has not met another member of its group, so no other node has received it; check its seeds";
    private static final String NO_STORE_HINT =
            "; to publish without waiting for a store, use --ack sent (ack=sent, AckRequirement.none())";

    private final Object lock = new Object();
    private final TopicWiring wiring;
    private final TopicCodec<T> codec;
    private final Ack ack;
    private final int storedCopies;
    private final BooleanSupplier awaitsStore;
    private final PublisherRecipients recipients;
    private final Duration timeout;
    private final Executor callbacks;
    private final SubscriberWaiters subscriberWaiters;

    private final Outbox outbox;
    private final PendingReceipts receipts = new PendingReceipts();
    private final List<Runnable> roomWaiters = new ArrayList<>();
    private final List<Runnable> stopWaiters = new ArrayList<>();
    private boolean batchNeedsReport;

    private boolean timerRunning;
    private boolean isSkippedLocally;
    private volatile boolean hasLostMessages;
    private Runnable cancelTimer = () -> {};

    /** The latest acknowledgement, while it is withheld because nobody can have received the messages. */
    private @Nullable Runnable withheldAck;

    private Optional<String> stopReason = Optional.empty();
    private @Nullable CompletableFuture<Done> closeResult;

    private final OutgoingStream stream;
    private final PublisherId id;

    private final DeliveryCheck deliveryCheck;

    /** The verdict on the last report of {@link Ack#ALL}. Each check follows the previous one, which keeps the receipts in order. */
    private CompletionStage<Verdict> lastVerdict = CompletableFuture.completedStage(Verdict.SENT);

    private int awaitingVerdictCount;

    /** The error of the first failed verdict. {@link #close} also fails with it. */
    private volatile @Nullable OverlayException verdictError;

    /** The error of the first message that {@link #publish} has refused. {@link #close} also fails with it. */
    private volatile @Nullable OverlayException firstRefusal;

    private final WarningBackoff refusalWarnings = new WarningBackoff();

    /** The number and the end offset of the last message that was written to the stream. */
    private long lastBatchedNumber;

    private long lastBatchedEnd;

    /** The highest message number for which a report of {@link Ack#ALL} has been requested. */
    private long requestedNumber;

    /** The highest message number for which a report has arrived. */
    private volatile long reportedNumber;

    /** Null until an acknowledgement has required stored copies. */
    private @Nullable StoredAcks storedAcks;

    /** The first message that was published without requesting a receipt. {@link #close} waits for the stored copies of this and all later messages. */
    private long firstWithoutReceipt = Long.MAX_VALUE;

    /** @param callbacks completes the stages, in order */
    LivePublisher(
            TopicWiring wiring,
            TopicCodec<T> codec,
            PublisherOptions options,
            AckRequirement requirement,
            Executor callbacks) {
        this.wiring = wiring;
        this.codec = codec;
        this.ack = requirement.minMembers() > 0 ? Ack.ALL : options.ack();
        this.storedCopies = requirement.storedCopies();
        this.awaitsStore = storedCopies == 0
                        && requirement.awaitsStore()
                        && wiring.durable().isPresent()
                ? wiring.durable().get().storedCheck(wiring.topic())
                : () -> storedCopies > 0;
        this.recipients = new PublisherRecipients(
                options.receivers(), wiring.resolver(), wiring.runtime().nanoClock());
        this.timeout = options.timeout().orElse(wiring.settings().receiptTimeout());
        this.callbacks = callbacks;
        this.subscriberWaiters =
                new SubscriberWaiters(wiring.topic(), wiring.runtime().timer(), callbacks);
        this.outbox = new Outbox(
                wiring.settings().publishBufferBytes(), wiring.settings().batchBytes());
        synchronized (lock) {
            this.stream = wiring.streams().publish(wiring.topic(), new Listener());
            this.id = DeliveryDecoder.publisherOf(stream.stream());
            this.deliveryCheck = new DeliveryCheck(
                    wiring,
                    id,
                    recipients,
                    new DeliveryCheck.Requirement(options.ack() == Ack.ALL, requirement.minMembers(), timeout));
        }
    }

    PublisherId id() {
        return id;
    }

    CompletionStage<Receipt> publish(T value, Headers headers) {
        CompletableFuture<Receipt> receipt = new CompletableFuture<>();
        try {
            OutgoingMessage message = encode(value, headers);
            if (!offer(message, receipt)) {
                throw new OverlayException(
                        Reason.BUFFER_FULL,
                        "cannot publish " + message.bytes() + " bytes: the buffer of publisher "
                                + name() + " is full; use Topic.publish or the sink, which wait for room, or raise"
                                + " banyan.topic.publish-buffer (currently "
                                + wiring.settings().publishBufferBytes() + ")");
            }
        } catch (OverlayException e) {
            recordRefusal(e);
            return CompletableFuture.failedFuture(e);
        }
        return receipt;
    }

    /** Reports a refusal also to a caller that ignores the stage. */
    private void recordRefusal(OverlayException refusal) {
        synchronized (lock) {
            if (firstRefusal == null) {
                firstRefusal = refusal;
            }
            if (refusalWarnings.shouldLog(wiring.runtime().nanoClock().getAsLong())) {
                LOG.warn("a message for topic {} was refused: {}", wiring.topic(), refusal.getMessage());
            }
        }
    }

    CompletionStage<Done> awaitSubscribers(int count, Duration atMost) {
        return subscriberWaiters.await(count, atMost);
    }

    CompletionStage<Done> close() {
        synchronized (lock) {
            if (closeResult == null) {
                closeResult = stopReason.isPresent()
                        ? CompletableFuture.failedFuture(stoppedError(stopReason.get()))
                        : flushAndClose("it is closed");
            }
            return closeResult;
        }
    }

    /** Closes this publisher for a caller that cannot wait for the outcome, and logs a failure. */
    void closeUnattended() {
        close().exceptionally(failure -> {
            LOG.warn("publisher {} was closed with an error: {}", name(), failure.getMessage());
            return Done.getInstance();
        });
    }

    /** Closes this publisher, and blocks until its messages are acknowledged. */
    void closeAndWait() {
        if (callbacks instanceof SerialExecutor stages && stages.isCurrentThread()) {
            // The acknowledgements are queued behind the caller, so the wait could only time out.
            closeUnattended();
        } else {
            await(close());
        }
    }

    /** Blocks for a stage of this publisher that its timeout bounds. */
    <R> R await(CompletionStage<R> stage) {
        return Await.result(stage, timeout.plus(TIMEOUT_MARGIN));
    }

    /** Flushes the outbox and closes the stream. The result completes when the last message is acknowledged. */
    @SuppressWarnings("FutureReturnValueIgnored") // the callback handles both outcomes
    private CompletableFuture<Done> flushAndClose(String why) {
        writeBatch(outbox.take());
        CompletableFuture<Done> done = new CompletableFuture<>();
        boolean isPending = ack == Ack.ALL || !outbox.isWritten() || withheldAck != null;
        if (outbox.number() > 0 && (isPending || awaitsStore.getAsBoolean())) {
            CompletableFuture<Receipt> last = new CompletableFuture<>();
            last.whenComplete((_, failure) -> completeClose(done, verdictError == null ? failure : verdictError));
            PendingReceipts.Pending waiting = newPendingReceipt(Math.min(firstWithoutReceipt, outbox.number()), last);
            if (!isPending || reportedNumber == outbox.number()) {
                settleAfterVerdict(List.of(waiting), lastVerdict);
            } else {
                addPending(waiting);
                requestReport();
            }
        } else {
            completeClose(done, null);
        }
        stream.close();
        stop(why);
        return done;
    }

    private void completeClose(CompletableFuture<Done> done, @Nullable Throwable failure) {
        OverlayException refusal = firstRefusal;
        if (failure != null) {
            done.completeExceptionally(failure);
        } else if (refusal != null) {
            done.completeExceptionally(new OverlayException(
                    "publisher " + name() + " has refused at least one message: " + refusal.getMessage(), refusal));
        } else {
            done.complete(Done.getInstance());
        }
    }

    OutgoingMessage encode(T value, Headers headers) {
        return OutgoingMessage.of(wiring, codec, value, RecipientHeader.add(headers, recipients.headerEntries()));
    }

    /** Whether an acknowledgement currently requires a stored copy. */
    boolean awaitsStore() {
        return awaitsStore.getAsBoolean();
    }

    /** Whether the publisher has failed with messages in its buffer. */
    boolean hasLostMessages() {
        return hasLostMessages;
    }

    /** The maximum number of pending receipts. One more is reserved for {@link #close}. */
    int receiptsMax() {
        return wiring.settings().receiptLimit() - 1;
    }

    /** Registers a task to run when the buffer may have room. Returns false instead if the caller should retry at once. */
    boolean addRoomWaiter(int messageBytes, Runnable task) {
        synchronized (lock) {
            if (stopReason.isPresent() || outbox.hasRoomFor(messageBytes)) {
                return false;
            }
            roomWaiters.add(task);
            return true;
        }
    }

    void removeRoomWaiter(Runnable task) {
        synchronized (lock) {
            roomWaiters.remove(task);
        }
    }

    /** The timeout for an acknowledgement. A blocking publisher also waits this long for room in the buffer. */
    Duration timeout() {
        return timeout;
    }

    /** Runs the task, under the lock, when the publisher has stopped. */
    void whenStopped(Runnable task) {
        synchronized (lock) {
            if (stopReason.isPresent()) {
                task.run();
            } else {
                stopWaiters.add(task);
            }
        }
    }

    /** @throws OverlayException if the publisher has stopped */
    void checkOpen() {
        synchronized (lock) {
            if (stopReason.isPresent()) {
                throw stoppedError(stopReason.get());
            }
        }
    }

    /**
     * Publishes a message, or returns false if the buffer has no room for it.
     *
     * @throws OverlayException if the publisher has stopped, or has too many pending receipts
     */
    boolean offer(OutgoingMessage message, @Nullable CompletableFuture<Receipt> receipt) {
        long micros = wiring.runtime().microClock().getAsLong();
        synchronized (lock) {
            checkOpen();
            if (!outbox.hasRoomFor(message.bytes())) {
                return false;
            }
            if (receipt != null) {
                checkReceiptLimit();
            }
            if (outbox.needsNewBatch(message.bytes())) {
                writeBatch(outbox.take());
            }
            outbox.add(message, micros);
            if (receipt != null) {
                batchNeedsReport = ack == Ack.ALL;
                addPending(newPendingReceipt(outbox.number(), receipt));
            } else {
                firstWithoutReceipt = Math.min(firstWithoutReceipt, outbox.number());
            }
            writeBatch(outbox.takeIfDue());
            return true;
        }
    }

    private void checkReceiptLimit() {
        int pending = receipts.size() + awaitingVerdictCount + (storedAcks == null ? 0 : storedAcks.pending());
        if (pending >= receiptsMax()) {
            throw new OverlayException(
                    Reason.BUFFER_FULL,
                    "cannot publish: publisher " + name() + " has " + pending
                            + " unacknowledged messages; wait for acknowledgements, use the flow, or raise"
                            + " banyan.live.receipt-limit");
        }
    }

    /** Writes the next batch if it is due. Under CPU load, it may be delayed to gather more messages. */
    private void gatherOrWriteBatch() {
        Duration gather = wiring.settings().gather();
        if (!gather.isZero() && outbox.tryBeginGathering()) {
            stream.runAfter(gather, () -> {
                synchronized (lock) {
                    outbox.endGathering();
                    writeBatch(outbox.takeIfDue());
                }
            });
        }
        writeBatch(outbox.takeIfDue());
    }

    /** Writes a batch to the stream. Its messages reach a member together, so they share one report. */
    private void writeBatch(Optional<ByteBuf> batch) {
        if (batch.isEmpty()) {
            return;
        }
        boolean needsReport = batchNeedsReport || requestedNumber == reportedNumber;
        batchNeedsReport = false;
        lastBatchedNumber = outbox.number();
        lastBatchedEnd = outbox.end();
        outbox.startTiming(wiring.runtime().nanoClock().getAsLong());
        stream.write(batch.get());
        if (needsReport) {
            requestReport();
        }
    }

    /** Called even if no receipt is pending, because the engine notes departures only while a report is outstanding. */
    private void requestReport() {
        if (ack == Ack.ALL && requestedNumber < lastBatchedNumber) {
            requestedNumber = lastBatchedNumber;
            stream.requestReceipt(lastBatchedNumber, lastBatchedEnd);
        }
    }

    private PendingReceipts.Pending newPendingReceipt(long from, CompletableFuture<Receipt> receipt) {
        long deadline = wiring.runtime().nanoClock().getAsLong() + timeout.toNanos();
        return new PendingReceipts.Pending(from, outbox.number(), outbox.end(), deadline, receipt);
    }

    private void addPending(PendingReceipts.Pending waiting) {
        receipts.add(waiting);
        if (!timerRunning) {
            timerRunning = true;
            cancelTimer = wiring.runtime().timer().after(timeout, this::expireReceipts);
        }
    }

    /** Cancels the timer, which would otherwise keep a finished publisher in memory until the timeout. */
    private void cancelTimerIfFinished() {
        if (timerRunning && stopReason.isPresent() && receipts.isIdle()) {
            timerRunning = false;
            cancelTimer.run();
        }
    }

    private void expireReceipts() {
        synchronized (lock) {
            long now = wiring.runtime().nanoClock().getAsLong();
            failReceipts(
                    receipts.takeOverdue(now),
                    waiting -> new OverlayException(
                            Reason.TIMEOUT,
                            "no " + ack + " acknowledgement for message " + waiting.number()
                                    + " of publisher " + name() + " within " + Durations.format(timeout)
                                    + (withheldAck == null
                                            ? "; the message was published and may still reach all subscribers"
                                            : "; " + NO_CONTACT)));
            timerRunning = !receipts.isIdle();
            if (timerRunning) {
                cancelTimer = wiring.runtime()
                        .timer()
                        .after(Duration.ofNanos(receipts.nextDeadlineNanos() - now), this::expireReceipts);
            }
        }
    }

    private void failReceipts(
            List<PendingReceipts.Pending> waiting, Function<PendingReceipts.Pending, OverlayException> why) {
        if (!waiting.isEmpty()) {
            callbacks.execute(() -> waiting.forEach(next -> next.receipt().completeExceptionally(why.apply(next))));
        }
    }

    private void settleAfterVerdict(List<PendingReceipts.Pending> waiting, CompletionStage<Verdict> next) {
        awaitingVerdictCount += waiting.size();
        lastVerdict = next.thenApply(decided -> {
            synchronized (lock) {
                awaitingVerdictCount -= waiting.size();
                settle(waiting, decided);
            }
            return decided;
        });
    }

    /** Fails or completes receipts according to a verdict, or lets them wait for the stored copies. Under the lock. */
    private void settle(List<PendingReceipts.Pending> waiting, Verdict verdict) {
        if (verdict.problem().isPresent()) {
            String problem = verdict.problem().get();
            if (verdictError == null) {
                verdictError = new OverlayException(
                        Reason.NOT_ACKNOWLEDGED, "a message of publisher " + name() + " " + problem);
            }
            failReceipts(
                    waiting,
                    next -> new OverlayException(
                            Reason.NOT_ACKNOWLEDGED,
                            "message " + next.number() + " of publisher " + name() + " " + problem));
        } else if (!waiting.isEmpty() && awaitsStore.getAsBoolean()) {
            waiting.forEach(next -> awaitCopies(next, verdict));
        } else if (!waiting.isEmpty()) {
            callbacks.execute(() -> waiting.forEach(next -> succeed(next, verdict.members(), verdict)));
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the callback handles both outcomes
    private void awaitCopies(PendingReceipts.Pending waiting, Verdict verdict) {
        if (storedAcks == null) {
            storedAcks = wiring.durable()
                    .orElseThrow()
                    .newAckTracker(stream.stream(), Math.max(1, storedCopies), timeout, callbacks);
        }
        CompletableFuture<Integer> copies = new CompletableFuture<>();
        copies.whenComplete((count, failure) -> {
            if (failure == null) {
                succeed(waiting, storedCopies == 0 && ack == Ack.ALL ? verdict.members() : count, verdict);
            } else {
                waiting.receipt()
                        .completeExceptionally(
                                storedCopies > 0
                                        ? failure
                                        : new OverlayException(failure.getMessage() + NO_STORE_HINT, failure));
            }
        });
        storedAcks.await(waiting.from(), waiting.number(), waiting.deadlineNanos() - timeout.toNanos(), copies);
    }

    private void succeed(PendingReceipts.Pending waiting, int members, Verdict verdict) {
        waiting.receipt()
                .complete(new Receipt(
                        wiring.topic(), id, waiting.number(), ack, members, verdict.departed(), verdict.rootChanged()));
    }

    /**
     * Runs a cumulative acknowledgement, or withholds it while this node has met no member that could have the
     * messages. Fails all pending receipts if the node has left the group without meeting one. Under the lock.
     */
    private void acknowledge(Runnable acknowledgement) {
        GroupContact contact = wiring.resolver().contact();
        if (contact == GroupContact.ESTABLISHED || storedCopies > 0 || hasSubscriber(contact)) {
            withheldAck = null;
            acknowledgement.run();
            cancelTimerIfFinished();
        } else if (contact == GroupContact.MISSED || (stopReason.isPresent() && receipts.isIdle())) {
            failReceipts(
                    receipts.takeAll(),
                    waiting -> new OverlayException(
                            Reason.NOT_ACKNOWLEDGED,
                            "message " + waiting.number() + " of publisher " + name() + " is lost: " + NO_CONTACT));
        } else {
            if (withheldAck == null) {
                wiring.runtime().timer().after(CONTACT_POLL, this::retryWithheld);
            }
            withheldAck = acknowledgement;
        }
    }

    /**
     * This node's subscription does not count while the group may have other members, which would never learn of the
     * messages. One that omits this node's messages counts only if no other node is running, so that the first can work.
     */
    private boolean hasSubscriber(GroupContact contact) {
        // The flag stays set, because the count still includes this node for a while after its subscription has ended.
        isSkippedLocally |= wiring.survey().subscribesOnlyToOthers(wiring.topic());
        return (contact == GroupContact.ALONE || contact == GroupContact.AWAITED)
                && subscriberWaiters.memberCount() > (isSkippedLocally && contact != GroupContact.ALONE ? 1 : 0);
    }

    private void retryWithheld() {
        synchronized (lock) {
            Runnable acknowledgement = withheldAck;
            withheldAck = null;
            if (acknowledgement != null) {
                acknowledge(acknowledgement);
            }
        }
    }

    /** Stops the publisher. Call only once, so that later errors name the first reason. */
    private void stop(String why) {
        stopReason = Optional.of(why);
        cancelTimerIfFinished();
        subscriberWaiters.failWaits("the publisher has stopped: " + why);
        stopWaiters.forEach(Runnable::run);
        stopWaiters.clear();
        wakeRoomWaiters();
    }

    private void wakeRoomWaiters() {
        roomWaiters.forEach(Runnable::run);
        roomWaiters.clear();
    }

    private OverlayException stoppedError(String why) {
        return new OverlayException(Reason.CLOSED, "publisher " + name() + " has stopped: " + why + "; open a new one");
    }

    String name() {
        return id + " on topic " + wiring.topic();
    }

    private final class Listener implements PublisherListener {
        @Override
        public void written(long offset) {
            synchronized (lock) {
                outbox.recordWritten(offset, wiring.runtime().nanoClock().getAsLong());
                gatherOrWriteBatch();
                if (ack == Ack.SENT) {
                    acknowledge(() -> settle(receipts.takeWritten(offset), Verdict.SENT));
                }
                if (outbox.isHalfEmpty()) {
                    wakeRoomWaiters();
                }
            }
        }

        @Override
        public void receipt(LiveEffect.ReceiptReady report) {
            synchronized (lock) {
                reportedNumber = Math.max(reportedNumber, report.number());
                if (stopReason.isEmpty() && requestedNumber == reportedNumber) {
                    requestReport();
                }
                settleAfterVerdict(
                        receipts.takeUpToMessage(report.number()),
                        lastVerdict.thenCompose(_ -> deliveryCheck.evaluate(report, reportedNumber)));
                cancelTimerIfFinished();
            }
        }

        @Override
        public void subscriberCountChanged(int members) {
            subscriberWaiters.setMemberCount(members);
        }

        @Override
        public void leaving(String reason) {
            synchronized (lock) {
                if (stopReason.isEmpty()) {
                    closeResult = flushAndClose(reason);
                }
            }
        }

        @Override
        public void failed(String reason) {
            synchronized (lock) {
                if (!outbox.isWritten()) {
                    hasLostMessages = true;
                    LOG.warn("publisher {} has lost {} unsent bytes: {}", name(), outbox.bufferedBytes(), reason);
                }
                outbox.clear();
                if (stopReason.isEmpty()) {
                    stop(hasLostMessages ? reason + ", and its last messages were not sent" : reason);
                }
                if (storedAcks != null) {
                    storedAcks.fail(reason);
                }

                OverlayException error = stoppedError(withheldAck == null ? reason : reason + ", and " + NO_CONTACT);

                failReceipts(receipts.takeAll(), _ -> error);
                cancelTimerIfFinished();
            }
        }
    }
}
