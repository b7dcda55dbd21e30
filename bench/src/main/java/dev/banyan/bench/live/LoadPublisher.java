package dev.banyan.bench.live;

import dev.banyan.bench.harness.Await;
import dev.banyan.bench.harness.Parallel;
import dev.banyan.overlay.Publisher;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Publishes without loss under back-pressure, by retrying while the publisher's buffer is full. Not thread-safe. */
public final class LoadPublisher {
    /** The pause before a retry: about the time in which an eighth of the publisher's buffer drains. */
    private static final long RETRY_NANOS = 100_000;

    private static final Duration SUBSCRIBERS_TIMEOUT = Duration.ofSeconds(60);

    private final Publisher<byte[]> publisher;
    private @Nullable Thread floodThread;
    private volatile boolean stopped;
    private volatile long published;

    public LoadPublisher(Publisher<byte[]> publisher) {
        this.publisher = publisher;
    }

    public void awaitSubscribers(int count) {
        Await.result(publisher.awaitSubscribers(count, SUBSCRIBERS_TIMEOUT), "waiting for subscribers");
    }

    /** Publishes one message. The array may be reused afterwards. */
    public void publish(byte[] message) {
        while (!publisher.tryPublish(message)) {
            pauseBeforeRetry();
        }
    }

    public static void pauseBeforeRetry() {
        LockSupport.parkNanos(RETRY_NANOS);
    }

    /** Publishes numbered messages on another thread, as fast as they are accepted, until {@link #stop}. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // only one thread writes the count; others only read it
    public void flood(int sizeBytes) {
        stopped = false;
        floodThread = Parallel.startDaemon("flood", () -> {
            byte[] message = new byte[sizeBytes];
            ByteBuffer layout = ByteBuffer.wrap(message);
            while (!stopped) {
                MessageLayout.write(layout, 0, published, System.nanoTime());
                if (publisher.tryPublish(message)) {
                    published++;
                } else {
                    pauseBeforeRetry();
                }
            }
        });
    }

    /** Returns the number of messages that all calls of {@link #flood} have published. */
    public long published() {
        return published;
    }

    public void stop() throws InterruptedException {
        stopped = true;
        if (floodThread != null) {
            floodThread.join();
        }
    }
}
