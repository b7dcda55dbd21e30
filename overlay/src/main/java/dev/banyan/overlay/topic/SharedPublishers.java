package dev.banyan.overlay.topic;

import dev.banyan.overlay.AckRequirement;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.PublisherOptions;
import dev.banyan.overlay.Topic;
import dev.banyan.overlay.TopicCodec;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The publishers of {@link Topic#publish} in a group: one per topic in use, whatever the handle and codec. Thread-safe. */
final class SharedPublishers {
    /** Long, because the messages of a publisher and those of its successor have no order. */
    static final Duration IDLE_TIMEOUT = Duration.ofMinutes(1);

    /** Applies instead once these publishers take a quarter of the node's limit, which other nodes must also track. */
    private static final Duration CROWDED_IDLE_TIMEOUT = Duration.ofSeconds(1);

    private static final class Shared {
        final LivePublisher<?> publisher;
        final LiveBlockingPublisher<?> blocking;
        volatile boolean wasAcknowledged;
        int activeCalls;
        long lastUsedNanos;

        Shared(TopicWiring wiring) {
            this.publisher = new LivePublisher<>(
                    wiring, TopicCodec.bytes(), PublisherOptions.defaults(), AckRequirement.defaults(), Runnable::run);
            this.blocking =
                    new LiveBlockingPublisher<>(publisher, wiring.runtime().nanoClock());
        }
    }

    /**
     * The open publishers, and those that have lost messages, until a call has thrown that failure. Concurrent, because
     * a publisher that stops removes itself under its own lock.
     */
    private final Map<String, Shared> byTopic = new ConcurrentHashMap<>();

    /**
     * Publishes a message. Nobody closes a shared publisher to learn of a failure, so this waits for each acknowledgement
     * that can fail while the node runs: the first, which shows that the publisher was admitted, and those of stores.
     */
    void publish(TopicWiring wiring, OutgoingMessage message) {
        Shared shared = acquire(wiring);
        try {
            if (shared.wasAcknowledged && !shared.publisher.awaitsStore()) {
                shared.blocking.send(message);
            } else {
                shared.blocking.sendAndWait(message);
                shared.wasAcknowledged = true;
            }
        } catch (OverlayException e) {
            if (e.reason() == OverlayException.Reason.CLOSED) {
                byTopic.remove(wiring.topic(), shared);
            }
            throw e;
        } finally {
            release(wiring, shared);
        }
    }

    private synchronized Shared acquire(TopicWiring wiring) {
        Shared shared = byTopic.get(wiring.topic());
        if (shared == null) {
            makeRoom(wiring);
            shared = open(wiring);
        }
        shared.activeCalls++;
        return shared;
    }

    /** Closes the least recently used publishers. The last quarter of the limit is left to the application's own. */
    private void makeRoom(TopicWiring wiring) {
        int quarter = Math.ceilDiv(wiring.settings().streamLimit(), 4);
        long nowNanos = wiring.runtime().nanoClock().getAsLong();
        while (byTopic.size() >= quarter) {
            Map.Entry<String, Shared> oldest = byTopic.entrySet().stream()
                    .filter(entry -> entry.getValue().activeCalls == 0)
                    .filter(entry -> !entry.getValue().publisher.hasLostMessages())
                    .min(Comparator.comparingLong(entry -> entry.getValue().lastUsedNanos))
                    .orElse(null);
            if (oldest == null
                    || (byTopic.size() < 3 * quarter
                            && nowNanos - oldest.getValue().lastUsedNanos < CROWDED_IDLE_TIMEOUT.toNanos())) {
                return;
            }
            byTopic.remove(oldest.getKey(), oldest.getValue());
            oldest.getValue().publisher.closeUnattended();
        }
    }

    private Shared open(TopicWiring wiring) {
        Shared shared = new Shared(wiring);
        byTopic.put(wiring.topic(), shared);
        shared.publisher.whenStopped(() -> {
            if (!shared.publisher.hasLostMessages()) {
                byTopic.remove(wiring.topic(), shared);
            }
        });
        wiring.unusedPublishers().closeWhen(shared.publisher, () -> removeIfIdle(wiring, shared));
        return shared;
    }

    private synchronized void release(TopicWiring wiring, Shared shared) {
        shared.activeCalls--;
        shared.lastUsedNanos = wiring.runtime().nanoClock().getAsLong();
    }

    private synchronized boolean removeIfIdle(TopicWiring wiring, Shared shared) {
        return shared.activeCalls == 0
                && wiring.runtime().nanoClock().getAsLong() - shared.lastUsedNanos >= IDLE_TIMEOUT.toNanos()
                && byTopic.remove(wiring.topic(), shared);
    }
}
