package dev.banyan.bench.live.repair;

import dev.banyan.bench.harness.Await;
import dev.banyan.bench.harness.Parallel;
import dev.banyan.bench.harness.Pause;
import dev.banyan.bench.live.LoadPublisher;
import dev.banyan.bench.live.MessageLayout;
import dev.banyan.overlay.AckRequirement;
import dev.banyan.overlay.Publisher;
import dev.banyan.overlay.PublisherOptions;
import dev.banyan.overlay.Receipt;
import dev.banyan.overlay.Topic;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Publishes at a fixed rate, and requests a receipt for every nth message. */
final class ConfirmedPublisher {
    private static final Duration RECEIPTS_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

    /** @param missing the number of receipts that failed or did not arrive */
    record Receipts(List<Arrivals.Confirmed> confirmed, int missing) {}

    private final Publisher<byte[]> publisher;
    private final LoadPublisher publisherWithoutReceipts;
    /** Guarded by itself. */
    private final List<Arrivals.Confirmed> confirmed = new ArrayList<>();

    private final AtomicInteger pendingReceipts = new AtomicInteger();
    private final AtomicInteger failedReceipts = new AtomicInteger();
    private @Nullable Thread sender;
    private volatile boolean stopped;
    private volatile long nextNumber;

    ConfirmedPublisher(Topic<byte[]> topic) {
        publisher = topic.publisher(PublisherOptions.defaults(), AckRequirement.members(1));
        publisherWithoutReceipts = new LoadPublisher(publisher);
    }

    void start(int size, long perSecond, int receiptEvery) {
        stopped = false;
        synchronized (confirmed) {
            confirmed.clear();
        }
        failedReceipts.set(0);
        sender = Parallel.startDaemon("publisher", () -> publish(size, perSecond, receiptEvery));
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // only one thread writes; volatile publishes the count
    private void publish(int size, long perSecond, int receiptEvery) {
        byte[] message = new byte[size];
        ByteBuffer messageBuffer = ByteBuffer.wrap(message);
        long begin = System.nanoTime();
        for (long count = 0; !stopped; count++) {
            long due = begin + count * TimeUnit.SECONDS.toNanos(1) / perSecond;
            Pause.until(due);
            MessageLayout.write(messageBuffer, 0, nextNumber, due);
            if (nextNumber % receiptEvery != 0) {
                publisherWithoutReceipts.publish(message);
            } else if (!publishWithReceipt(message, nextNumber)) {
                return;
            }
            nextNumber++;
        }
    }

    /** Retries while the buffer is full. Returns false if the publisher is stopped before the message is accepted. */
    @SuppressWarnings("FutureReturnValueIgnored") // the callback handles both outcomes
    private boolean publishWithReceipt(byte[] message, long number) {
        CompletableFuture<Receipt> receiptFuture = publisher.publish(message).toCompletableFuture();
        while (receiptFuture.isCompletedExceptionally()) {
            if (stopped) {
                return false;
            }
            LoadPublisher.pauseBeforeRetry();
            receiptFuture = publisher.publish(message).toCompletableFuture();
        }
        pendingReceipts.incrementAndGet();
        receiptFuture.whenComplete((receipt, error) -> {
            long now = System.nanoTime();
            if (error == null) {
                synchronized (confirmed) {
                    confirmed.add(new Arrivals.Confirmed(
                            number,
                            now,
                            receipt.departed().stream()
                                    .map(Receipt.Departed::member)
                                    .toList()));
                }
            } else {
                failedReceipts.incrementAndGet();
            }
            pendingReceipts.decrementAndGet();
        });
        return true;
    }

    /** Returns the last published number plus one. */
    long nextNumber() {
        return nextNumber;
    }

    /** Stops publishing, and returns the final {@link #nextNumber}. */
    long stop() throws InterruptedException {
        stopped = true;
        if (sender != null) {
            sender.join();
        }
        return nextNumber;
    }

    Receipts awaitReceipts() {
        Await.until(RECEIPTS_TIMEOUT, POLL_INTERVAL, () -> pendingReceipts.get() == 0);
        synchronized (confirmed) {
            return new Receipts(List.copyOf(confirmed), pendingReceipts.get() + failedReceipts.get());
        }
    }
}
