package dev.banyan.overlay.topic;

import dev.banyan.overlay.Ack;
import dev.banyan.overlay.AckRequirement;
import dev.banyan.overlay.Headers;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.Publisher;
import dev.banyan.overlay.PublisherId;
import dev.banyan.overlay.PublisherOptions;
import dev.banyan.overlay.PublishingSubscriber;
import dev.banyan.overlay.Receipt;
import dev.banyan.overlay.TopicCodec;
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
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Sink;
import org.jspecify.annotations.Nullable;

/** A publisher on a live stream. Values are encoded by the threads that publish them; one short lock keeps their messages in order. */
final class LivePublisher<T> implements Publisher<T> {
    private static final Duration CONTACT_POLL = Duration.ofMillis(100);
    private static final String ALONE =
            "this node has not met another member of its group, so nobody has received it; check its seeds";
    private static final String WITHOUT_STORE =
            "; to publish without waiting for a store, use --ack sent (ack=sent, AckRequirement.none())";

    private final Object lock = new Object();
    private final TopicWiring wiring;
    private final TopicCodec<T> codec;
    private final Ack ack;
    private final int storedCopies;
    private final BooleanSupplier awaitsStore;
    private final PublisherRecipients receivers;
    private final Duration timeout;
    private final Executor callbacks;
    private final SubscriberWaiters audience;

    private final Outbox outbox;
    private final ReceiptLine receipts = new ReceiptLine();
    private final List<Runnable> awaitingRoom = new ArrayList<>();
    private final List<Runnable> awaitingEnd = new ArrayList<>();
    /** Somebody waits for a receipt of what is in the outbox. */
    private boolean receiptWanted;

    private boolean timerRuns;
    private Runnable cancelTimer = () -> {};

    /** The latest acknowledgement, while it is withheld because nobody can have received the messages. */
    private @Nullable Runnable withheld;

    private Optional<String> over = Optional.empty();
    private @Nullable CompletableFuture<Done> closed;

    private final OutgoingStream stream;
    private final PublisherId id;

    private final DeliveryCheck check;

    /** The verdict on the last report of {@link Ack#ALL}. Each check follows the previous one, which keeps the receipts in order. */
    private CompletionStage<Verdict> verdict = CompletableFuture.completedStage(Verdict.SENT);

    /** The receipts that wait for a verdict. */
    private int judgedCount;

    /** The first verdict that failed, which {@link #close} repeats. */
    private volatile @Nullable OverlayException shortfall;

    /** The last message that has been handed over, and its end. */
    private long handedNumber;

    private long handedEnd;

    /** The last messages for which a report of {@link Ack#ALL} has been requested, and has arrived. */
    private long askedNumber;

    private volatile long reportedNumber;

    /** Null until an acknowledgement has required stored copies. */
    private @Nullable StoredAcks stored;

    /** The first message that was published without a receipt, from which on {@link #close} vouches for the stored copies. */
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
                ? wiring.durable().get().presence(wiring.topic())
                : () -> storedCopies > 0;
        this.receivers = new PublisherRecipients(
                options.receivers(), wiring.addressees(), wiring.runtime().nanoClock());
        this.timeout = options.timeout().orElse(wiring.settings().receiptTimeout());
        this.callbacks = callbacks;
        this.audience = new SubscriberWaiters(wiring.topic(), wiring.runtime().timer(), callbacks);
        this.outbox = new Outbox(
                wiring.settings().publishBufferBytes(), wiring.settings().batchBytes());
        synchronized (lock) {
            this.stream = wiring.streams().publish(wiring.topic(), new Listener());
            this.id = Publishers.idOf(stream.stream());
            this.check = new DeliveryCheck(
                    wiring,
                    id,
                    receivers,
                    new DeliveryCheck.Demand(options.ack() == Ack.ALL, requirement.minMembers(), timeout));
        }
    }

    @Override
    public PublisherId id() {
        return id;
    }

    @Override
    public CompletionStage<Receipt> publish(T value) {
        return publish(value, Headers.NONE);
    }

    @Override
    public CompletionStage<Receipt> publish(T value, Headers headers) {
        CompletableFuture<Receipt> receipt = new CompletableFuture<>();
        try {
            OutgoingMessage message = encode(value, headers);
            if (!add(message, receipt)) {
                throw new OverlayException("cannot publish " + message.bytes() + " bytes: the buffer of publisher "
                        + name() + " is full; wait for acknowledgements, use the sink, or raise"
                        + " banyan.topic.publish-buffer (currently "
                        + wiring.settings().publishBufferBytes() + ")");
            }
        } catch (OverlayException e) {
            return CompletableFuture.failedFuture(e);
        }
        return receipt;
    }

    @Override
    public boolean tryPublish(T value) {
        return tryPublish(value, Headers.NONE);
    }

    @Override
    public boolean tryPublish(T value, Headers headers) {
        return add(encode(value, headers), null);
    }

    @Override
    public Sink<T, CompletionStage<Done>> sink() {
        return Sink.fromGraph(new PublisherSink<>(this));
    }

    @Override
    public Flow<T, Receipt, NotUsed> flow() {
        return Flow.fromGraph(new PublisherFlow<>(this));
    }

    @Override
    public PublishingSubscriber<T> flowSubscriber() {
        return new FlowSubscriber<>(this, wiring.runtime().listeners());
    }

    @Override
    public CompletionStage<Done> awaitSubscribers(int count, Duration atMost) {
        return audience.await(count, atMost);
    }

    @Override
    public CompletionStage<Done> close() {
        synchronized (lock) {
            CompletableFuture<Done> known = closed;
            if (known == null) {
                known = over.isPresent() ? CompletableFuture.failedFuture(refusal()) : end("it is closed");
                closed = known;
            }
            return known;
        }
    }

    /** Publishes what is held, and nothing more. */
    @SuppressWarnings("FutureReturnValueIgnored") // the callback handles both outcomes
    private CompletableFuture<Done> end(String why) {
        handOver(outbox.take());
        CompletableFuture<Done> done = new CompletableFuture<>();
        boolean isPending = ack == Ack.ALL || !outbox.isWritten() || withheld != null;
        if (outbox.number() > 0 && (isPending || awaitsStore.getAsBoolean())) {
            CompletableFuture<Receipt> last = new CompletableFuture<>();
            last.whenComplete((receipt, failure) -> {
                Throwable first = shortfall == null ? failure : shortfall;
                if (first == null) {
                    done.complete(Done.getInstance());
                } else {
                    done.completeExceptionally(first);
                }
            });
            ReceiptLine.Waiting waiting = waiting(Math.min(firstWithoutReceipt, outbox.number()), last);
            if (!isPending || reportedNumber == outbox.number()) {
                settleAfter(List.of(waiting), verdict);
            } else {
                await(waiting);
                askForReport();
            }
        } else {
            done.complete(Done.getInstance());
        }
        stream.close();
        over(why);
        return done;
    }

    /** What to publish for a value, without headers. */
    OutgoingMessage encode(T value) {
        return encode(value, Headers.NONE);
    }

    OutgoingMessage encode(T value, Headers headers) {
        return OutgoingMessage.of(wiring, codec, value, RecipientHeader.add(headers, receivers.now()));
    }

    /**
     * Publishes, if there is room.
     *
     * @return whether there was
     * @throws OverlayException if nothing can be published any more
     */
    boolean offer(OutgoingMessage message) {
        return add(message, null);
    }

    /** Like {@link #offer(OutgoingMessage)}, with a receipt. */
    boolean offer(OutgoingMessage message, CompletableFuture<Receipt> receipt) {
        return add(message, receipt);
    }

    /** Most receipts that can be waited for; one is kept free for the close. */
    int receiptsMax() {
        return wiring.settings().receiptLimit() - 1;
    }

    /** Runs the task when there may be room again; false: there may be now, and it will not be run. */
    boolean awaitRoom(int messageBytes, Runnable task) {
        synchronized (lock) {
            if (over.isPresent() || outbox.hasRoomFor(messageBytes)) {
                return false;
            }
            awaitingRoom.add(task);
            return true;
        }
    }

    /** Withdraws a task of {@link #awaitRoom}. */
    void stopAwaitingRoom(Runnable task) {
        synchronized (lock) {
            awaitingRoom.remove(task);
        }
    }

    /** The timeout for an acknowledgement. */
    Duration timeout() {
        return timeout;
    }

    /** Runs the task when nothing more can be published. */
    void awaitEnd(Runnable task) {
        synchronized (lock) {
            if (over.isPresent()) {
                task.run();
            } else {
                awaitingEnd.add(task);
            }
        }
    }

    /** @throws OverlayException if nothing more can be published */
    void checkOpen() {
        synchronized (lock) {
            if (over.isPresent()) {
                throw refusal();
            }
        }
    }

    private boolean add(OutgoingMessage message, @Nullable CompletableFuture<Receipt> receipt) {
        long micros = wiring.runtime().microClock().getAsLong();
        synchronized (lock) {
            checkOpen();
            if (!outbox.hasRoomFor(message.bytes())) {
                return false;
            }
            if (receipt != null) {
                checkReceiptRoom();
            }
            if (outbox.isFullFor(message.bytes())) {
                handOver(outbox.take());
            }
            outbox.add(message, micros);
            if (receipt != null) {
                receiptWanted = ack == Ack.ALL;
                await(waiting(outbox.number(), receipt));
            } else {
                firstWithoutReceipt = Math.min(firstWithoutReceipt, outbox.number());
            }
            handOver(outbox.takeDue());
            return true;
        }
    }

    private void checkReceiptRoom() {
        int pending = receipts.size() + judgedCount + (stored == null ? 0 : stored.pending());
        if (pending >= receiptsMax()) {
            throw new OverlayException("cannot publish: publisher " + name() + " has " + pending
                    + " unacknowledged messages; wait for acknowledgements, use the flow, or raise"
                    + " banyan.live.receipt-limit");
        }
    }

    private void gatherOrHandOver() {
        Duration gather = wiring.settings().gather();
        if (!gather.isZero() && outbox.beginsToGather()) {
            stream.after(gather, () -> {
                synchronized (lock) {
                    outbox.gathered();
                    handOver(outbox.takeDue());
                }
            });
        }
        handOver(outbox.takeDue());
    }

    /** One receipt speaks for all messages that leave together: they reach a member together. */
    private void handOver(Optional<ByteBuf> batch) {
        if (batch.isEmpty()) {
            return;
        }
        boolean asks = receiptWanted || askedNumber == reportedNumber;
        receiptWanted = false;
        handedNumber = outbox.number();
        handedEnd = outbox.end();
        outbox.left(wiring.runtime().nanoClock().getAsLong());
        stream.write(batch.get());
        if (asks) {
            askForReport();
        }
    }

    /** A report names only the members that depart while it is awaited, so one is awaited even if the application wants no receipts. */
    private void askForReport() {
        if (ack == Ack.ALL && askedNumber < handedNumber) {
            askedNumber = handedNumber;
            stream.askReceipt(handedNumber, handedEnd);
        }
    }

    private ReceiptLine.Waiting waiting(long from, CompletableFuture<Receipt> receipt) {
        long deadline = wiring.runtime().nanoClock().getAsLong() + timeout.toNanos();
        return new ReceiptLine.Waiting(from, outbox.number(), outbox.end(), deadline, receipt);
    }

    private void await(ReceiptLine.Waiting waiting) {
        receipts.add(waiting);
        if (!timerRuns) {
            timerRuns = true;
            cancelTimer = wiring.runtime().timer().after(timeout, this::late);
        }
    }

    /** The timer would keep a finished publisher in memory until the timeout. */
    private void releaseTimer() {
        if (timerRuns && over.isPresent() && receipts.isIdle()) {
            timerRuns = false;
            cancelTimer.run();
        }
    }

    private void late() {
        synchronized (lock) {
            long now = wiring.runtime().nanoClock().getAsLong();
            fail(
                    receipts.takeOverdue(now),
                    waiting -> new OverlayException("no " + ack + " acknowledgement for message " + waiting.number()
                            + " of publisher " + name() + " within " + Durations.text(timeout)
                            + (withheld == null
                                    ? "; the message was published and may still reach all subscribers"
                                    : "; " + ALONE)));
            timerRuns = !receipts.isIdle();
            if (timerRuns) {
                cancelTimer = wiring.runtime()
                        .timer()
                        .after(Duration.ofNanos(receipts.nextDeadlineNanos() - now), this::late);
            }
        }
    }

    private void fail(List<ReceiptLine.Waiting> waiting, Function<ReceiptLine.Waiting, OverlayException> why) {
        if (!waiting.isEmpty()) {
            callbacks.execute(() -> waiting.forEach(next -> next.receipt().completeExceptionally(why.apply(next))));
        }
    }

    private void settleAfter(List<ReceiptLine.Waiting> waiting, CompletionStage<Verdict> next) {
        judgedCount += waiting.size();
        verdict = next.thenApply(known -> {
            synchronized (lock) {
                judgedCount -= waiting.size();
                settle(waiting, known);
            }
            return known;
        });
    }

    /** Completes receipts whose delivery is decided, or passes them on to the stores. Under the lock. */
    private void settle(List<ReceiptLine.Waiting> waiting, Verdict delivery) {
        if (delivery.problem().isPresent()) {
            String problem = delivery.problem().get();
            if (shortfall == null) {
                shortfall = new OverlayException("a message of publisher " + name() + " " + problem);
            }
            fail(
                    waiting,
                    next -> new OverlayException(
                            "message " + next.number() + " of publisher " + name() + " " + problem));
        } else if (!waiting.isEmpty() && awaitsStore.getAsBoolean()) {
            waiting.forEach(next -> awaitCopies(next, delivery));
        } else if (!waiting.isEmpty()) {
            callbacks.execute(() -> waiting.forEach(next -> succeed(next, delivery.members(), delivery)));
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the callback handles both outcomes
    private void awaitCopies(ReceiptLine.Waiting waiting, Verdict delivery) {
        if (stored == null) {
            stored = wiring.durable()
                    .orElseThrow()
                    .acknowledgements(stream.stream(), Math.max(1, storedCopies), timeout, callbacks);
        }
        CompletableFuture<Integer> copies = new CompletableFuture<>();
        copies.whenComplete((count, failure) -> {
            if (failure == null) {
                succeed(waiting, storedCopies == 0 && ack == Ack.ALL ? delivery.members() : count, delivery);
            } else {
                waiting.receipt()
                        .completeExceptionally(
                                storedCopies > 0
                                        ? failure
                                        : new OverlayException(failure.getMessage() + WITHOUT_STORE));
            }
        });
        stored.await(waiting.from(), waiting.number(), waiting.deadlineNanos() - timeout.toNanos(), copies);
    }

    private void succeed(ReceiptLine.Waiting waiting, int members, Verdict delivery) {
        waiting.receipt()
                .complete(new Receipt(
                        wiring.topic(),
                        id,
                        waiting.number(),
                        ack,
                        members,
                        delivery.departed(),
                        delivery.rootChanged()));
    }

    /** Runs an acknowledgement, which covers all earlier ones, as soon as somebody can have received the messages. Under the lock. */
    private void acknowledge(Runnable acknowledgement) {
        RecipientResolver.Contact contact = wiring.addressees().contact();
        if (contact == RecipientResolver.Contact.ESTABLISHED || storedCopies > 0 || !audience.isEmpty()) {
            withheld = null;
            acknowledgement.run();
            releaseTimer();
        } else if (contact == RecipientResolver.Contact.MISSED || (over.isPresent() && receipts.isIdle())) {
            fail(
                    receipts.takeAll(),
                    waiting -> new OverlayException(
                            "message " + waiting.number() + " of publisher " + name() + " is lost: " + ALONE));
        } else {
            if (withheld == null) {
                wiring.runtime().timer().after(CONTACT_POLL, this::retryWithheld);
            }
            withheld = acknowledgement;
        }
    }

    private void retryWithheld() {
        synchronized (lock) {
            Runnable acknowledgement = withheld;
            withheld = null;
            if (acknowledgement != null) {
                acknowledge(acknowledgement);
            }
        }
    }

    /** Once: whoever asks later still hears of what came first. */
    private void over(String why) {
        over = Optional.of(why);
        releaseTimer();
        audience.ended("the publisher has stopped: " + why);
        awaitingEnd.forEach(Runnable::run);
        awaitingEnd.clear();
        wakeWhoAwaitsRoom();
    }

    private void wakeWhoAwaitsRoom() {
        awaitingRoom.forEach(Runnable::run);
        awaitingRoom.clear();
    }

    private OverlayException refusal() {
        return refusal(over.orElse("it is closed"));
    }

    private OverlayException refusal(String why) {
        return new OverlayException("publisher " + name() + " has stopped: " + why + "; open a new one");
    }

    String name() {
        return id + " on topic " + wiring.topic();
    }

    private final class Listener implements PublisherListener {
        @Override
        public void written(long offset) {
            synchronized (lock) {
                outbox.written(offset, wiring.runtime().nanoClock().getAsLong());
                gatherOrHandOver();
                if (ack == Ack.SENT) {
                    acknowledge(() -> settle(receipts.takeWritten(offset), Verdict.SENT));
                }
                if (outbox.isHalfEmpty()) {
                    wakeWhoAwaitsRoom();
                }
            }
        }

        @Override
        public void receipt(LiveEffect.ReceiptReady report) {
            synchronized (lock) {
                reportedNumber = Math.max(reportedNumber, report.number());
                if (over.isEmpty() && askedNumber == reportedNumber) {
                    askForReport();
                }
                settleAfter(
                        receipts.takeUpTo(report.number()),
                        verdict.thenCompose(previous -> check.judge(report, reportedNumber)));
                releaseTimer();
            }
        }

        @Override
        public void audience(int members) {
            audience.changed(members);
        }

        @Override
        public void leaving(String reason) {
            synchronized (lock) {
                if (over.isEmpty()) {
                    closed = end(reason);
                }
            }
        }

        @Override
        public void failed(String reason) {
            synchronized (lock) {
                outbox.clear();
                if (over.isEmpty()) {
                    over(reason);
                }

                if (stored != null) {
                    stored.fail(reason);
                }

                OverlayException refusal = refusal(withheld == null ? reason : reason + ", and " + ALONE);

                fail(receipts.takeAll(), waiting -> refusal);
                releaseTimer();
            }
        }
    }
}
