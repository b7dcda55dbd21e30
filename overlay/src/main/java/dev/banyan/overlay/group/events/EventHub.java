package dev.banyan.overlay.group.events;

import dev.banyan.overlay.Subscription;
import dev.banyan.overlay.base.threads.Feed;
import dev.banyan.overlay.base.threads.FeedSubscription;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.BoundedSourceQueue;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;

/**
 * Publishes events to streams and listeners, each with its own bounded buffer. Events that a slow consumer misses are
 * counted, and reported by a placeholder element if the event type has one, or else to the {@code onMissed} callback. Thread-safe.
 */
public final class EventHub<T> {
    private static final class StreamConsumer<T> {
        final BoundedSourceQueue<T> queue;
        long missed;

        StreamConsumer(BoundedSourceQueue<T> queue) {
            this.queue = queue;
        }
    }

    private final int bufferMax;
    private final @Nullable LongFunction<T> placeholderFactory;
    private final LongConsumer onMissed;
    private final List<StreamConsumer<T>> streamConsumers = new ArrayList<>();
    private final Set<Buffer> listenerBuffers = new LinkedHashSet<>();
    private boolean closed;

    /**
     * @param placeholderFactory creates the placeholder for a number of missed events; null if there is none
     * @param onMissed without a placeholder, receives a consumer's total of missed events each time it misses one
     */
    public EventHub(int bufferMax, @Nullable LongFunction<T> placeholderFactory, LongConsumer onMissed) {
        this.bufferMax = bufferMax;
        this.placeholderFactory = placeholderFactory;
        this.onMissed = onMissed;
    }

    /** Events from the moment of materialization on; completes when the hub is closed. */
    public Source<T, NotUsed> source() {
        return Source.<T>queue(bufferMax).mapMaterializedValue(queue -> {
            addStreamConsumer(queue);
            return NotUsed.getInstance();
        });
    }

    /**
     * Calls a listener with the events from now on, until the hub is closed.
     *
     * @param subject describes the events, for log messages
     */
    public Subscription listen(String subject, Consumer<? super T> listener) {
        return FeedSubscription.start(subject, this::openListenerBuffer, listener);
    }

    private synchronized Feed<T> openListenerBuffer(Runnable wake) {
        Buffer buffer = new Buffer(wake);
        listenerBuffers.add(buffer);
        return buffer;
    }

    private synchronized void addStreamConsumer(BoundedSourceQueue<T> queue) {
        if (closed) {
            queue.complete();
        } else {
            // Publishing also removes completed queues, but they would accumulate while there are no events.
            streamConsumers.removeIf(consumer -> consumer.queue.isCompleted());
            streamConsumers.add(new StreamConsumer<>(queue));
        }
    }

    public synchronized void publish(T event) {
        streamConsumers.removeIf(consumer -> !offer(consumer, event));
        if (!closed) {
            listenerBuffers.forEach(buffer -> buffer.offer(event));
        }
    }

    /** Returns false if the stream has ended. */
    private boolean offer(StreamConsumer<T> consumer, T event) {
        if (consumer.missed > 0 && placeholderFactory != null) {
            if (!consumer.queue.offer(placeholderFactory.apply(consumer.missed)).isEnqueued()) {
                consumer.missed++;
                return !consumer.queue.isCompleted();
            }
            consumer.missed = 0;
        }
        if (!consumer.queue.offer(event).isEnqueued()) {
            if (consumer.queue.isCompleted()) {
                return false;
            }
            consumer.missed++;
            if (placeholderFactory == null) {
                onMissed.accept(consumer.missed);
            }
        }
        return true;
    }

    public synchronized void close() {
        closed = true;
        for (StreamConsumer<T> consumer : streamConsumers) {
            if (!consumer.queue.isCompleted()) {
                consumer.queue.complete();
            }
        }
        streamConsumers.clear();
        listenerBuffers.forEach(buffer -> buffer.wake.run());
    }

    /** The pending events of one listener. Guarded by the hub's lock, which is never held while the listener runs. */
    private final class Buffer implements Feed<T> {
        private final ArrayDeque<T> pending = new ArrayDeque<>();
        private final Runnable wake;
        private long missed;

        Buffer(Runnable wake) {
            this.wake = wake;
        }

        void offer(T event) {
            if (pending.size() < bufferMax) {
                enqueuePlaceholder();
                pending.add(event);
                wake.run();
                return;
            }
            missed++;
            if (placeholderFactory == null) {
                onMissed.accept(missed);
            }
        }

        private void enqueuePlaceholder() {
            if (missed > 0 && placeholderFactory != null) {
                pending.add(placeholderFactory.apply(missed));
                missed = 0;
            }
        }

        @Override
        public @Nullable T poll() {
            synchronized (EventHub.this) {
                if (pending.isEmpty()) {
                    enqueuePlaceholder();
                }
                return pending.poll();
            }
        }

        @Override
        public boolean isExhausted() {
            synchronized (EventHub.this) {
                return closed && pending.isEmpty() && (missed == 0 || placeholderFactory == null);
            }
        }

        @Override
        public void close() {
            synchronized (EventHub.this) {
                listenerBuffers.remove(this);
                pending.clear();
            }
        }
    }
}
