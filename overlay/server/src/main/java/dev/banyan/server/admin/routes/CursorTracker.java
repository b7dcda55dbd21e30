package dev.banyan.server.admin.routes;

import dev.banyan.overlay.Subscription;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;

/** Tracks a subscription's cursor (resume position) so that it covers only deliveries written to the client, not buffered ones. Thread-safe. */
final class CursorTracker {

    /** For each emitted but unwritten delivery, the cursor just before that delivery. The stream's buffers bound the queue's size. */
    private final Queue<Optional<String>> unwritten = new ArrayDeque<>();

    private @Nullable Subscription subscription;

    /** Returns the source with tracking added. The caller must call {@link #onWritten} for each delivery. */
    <T> Source<T, Subscription> track(Source<T, Subscription> source) {
        return source.map(this::onEmitted).mapMaterializedValue(this::onStarted);
    }

    private synchronized Subscription onStarted(Subscription started) {
        subscription = started;
        return started;
    }

    private synchronized <T> T onEmitted(T delivery) {
        unwritten.add(subscriptionCursor());
        return delivery;
    }

    private Optional<String> subscriptionCursor() {
        return subscription == null ? Optional.empty() : subscription.cursor();
    }

    synchronized void onWritten() {
        unwritten.poll();
    }

    /** The latest cursor that covers only written deliveries. */
    synchronized Optional<String> cursor() {
        return unwritten.isEmpty() ? subscriptionCursor() : unwritten.element();
    }
}
