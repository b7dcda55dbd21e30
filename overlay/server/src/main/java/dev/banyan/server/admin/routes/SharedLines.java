package dev.banyan.server.admin.routes;

import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.Headers;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.PublisherId;
import dev.banyan.server.admin.json.TopicLine;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.SharedKillSwitch;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Encodes each large message once for all HTTP subscribers, within a memory budget. A subscriber writes one such message at a
 * time. While the budget is exhausted, further messages wait, and stalled subscribers are disconnected. Messages of
 * moderate size have a budget of their own, so that a few slow readers of huge ones do not delay them. Thread-safe.
 */
final class SharedLines {
    /** A subscriber is stalled if it has been writing one message for this long, even if it still accepts bytes. */
    static final Duration STALL_TIME = Duration.ofSeconds(10);

    private static final long RETRY_MILLIS = 100;

    /** A stalled subscriber also retains messages that are not encoded yet, so a message is charged for these. */
    private static final int QUEUED_MESSAGES = 2;

    /** A message is of moderate size up to this fraction of the budget. */
    private static final int MODERATE_DIVISOR = 64;

    private static final byte[] NO_VALUE = {};

    private record Key(String topic, PublisherId publisher, long number) {}

    private static final class Line {
        final Key key;
        final Budget budget;

        /** Null once it is encoded. */
        Delivery.@Nullable Message<byte[]> message;

        ByteString json = ByteString.emptyByteString();
        long chargedBytes;
        int subscriberCount;

        Line(Key key, Budget budget, Delivery.Message<byte[]> message) {
            this.key = key;
            this.budget = budget;
            this.message = message;
        }
    }

    private static final class Budget {
        final long bytes;

        /** The subscribers that have an encoded message to write. */
        final Set<Subscriber> writers = new HashSet<>();

        long chargedBytes;

        Budget(long bytes) {
            this.bytes = bytes;
        }
    }

    private final Budget forHuge;
    private final Budget forModerate;
    private final Executor executor;
    private final LongSupplier nanoClock;
    private final Map<Key, Line> lines = new HashMap<>();

    /** @param budgetBytes exceeded by at most one message; those of moderate size have a quarter as much in addition */
    SharedLines(long budgetBytes, Executor executor, LongSupplier nanoClock) {
        this.forHuge = new Budget(budgetBytes);
        this.forModerate = new Budget(budgetBytes / 4);
        this.executor = executor;
        this.nanoClock = nanoClock;
    }

    /** Returns a message without its value and headers, which is enough to acknowledge it or to resume after it. */
    static Delivery.Message<byte[]> withoutContent(Delivery.Message<byte[]> message) {
        return new Delivery.Message<>(
                NO_VALUE, message.publisher(), message.number(), message.publishedAt(), Headers.NONE);
    }

    /** Disconnects stalled subscribers, the longest stalled first, until the budget has room. Returns whether it has. */
    private boolean makeRoom(Budget budget) {
        long nowNanos = nanoClock.getAsLong();
        while (budget.chargedBytes >= budget.bytes) {
            Subscriber slowest = budget.writers.stream()
                    .max(Comparator.comparingLong(writer -> nowNanos - writer.admittedNanos))
                    .filter(writer -> nowNanos - writer.admittedNanos >= STALL_TIME.toNanos())
                    .orElse(null);
            if (slowest == null) {
                return false;
            }
            slowest.abort(new OverlayException("a subscriber of "
                    + slowest.held.element().key.topic() + " reads too slowly, and the messages for HTTP"
                    + " subscribers fill their " + budget.bytes + " bytes; raise the heap to allow more"));
        }
        return true;
    }

    /** The messages of one response. */
    final class Subscriber {
        /** Must be part of the response, which it aborts. */
        final SharedKillSwitch killSwitch = KillSwitches.shared("subscriber");

        private final int sharedBytesMin;

        /** The message that is being written, and the next one. */
        private final Queue<Line> held = new ArrayDeque<>();

        private CompletableFuture<Void> written = CompletableFuture.completedFuture(null);
        private long admittedNanos;
        private boolean closed;

        /** @param sharedBytesMin smaller messages are encoded for this subscriber alone, outside the budget */
        Subscriber(int sharedBytesMin) {
            this.sharedBytesMin = sharedBytesMin;
        }

        /**
         * Returns the event of a delivery once it may be written. Call again only after that.
         *
         * @param shownTopic the topic in a subscription to a pattern; otherwise null
         */
        CompletionStage<SubscriptionEvent> encode(
                String topic, Delivery<byte[]> delivery, @Nullable String shownTopic) {
            if (!(delivery instanceof Delivery.Message<byte[]> message)
                    || PostedMessage.bytes(message.value().length, message.headers()) < sharedBytesMin) {
                return CompletableFuture.completedFuture(SubscriptionEvent.of(delivery, shownTopic));
            }
            SubscriptionEvent event = SubscriptionEvent.of(withoutContent(message), shownTopic);
            synchronized (SharedLines.this) {
                if (closed) {
                    return new CompletableFuture<>();
                }
                Budget budget = PostedMessage.bytes(message.value().length, message.headers())
                                <= forHuge.bytes / MODERATE_DIVISOR
                        ? forModerate
                        : forHuge;
                Line line = lines.computeIfAbsent(
                        new Key(topic, message.publisher(), message.number()), key -> new Line(key, budget, message));
                line.subscriberCount++;
                held.add(line);
                return written.thenComposeAsync(_ -> admit(line), executor)
                        .thenApply(bytes -> new SubscriptionEvent(event.line(), event.delivery(), bytes));
            }
        }

        private CompletableFuture<ByteString> admit(Line line) {
            synchronized (SharedLines.this) {
                if (closed) {
                    return new CompletableFuture<>();
                }
                Delivery.Message<byte[]> message = line.message;
                if (message != null && !makeRoom(line.budget)) {
                    return written.thenComposeAsync(
                            _ -> admit(line),
                            CompletableFuture.delayedExecutor(RETRY_MILLIS, TimeUnit.MILLISECONDS, executor));
                }
                if (message != null) {
                    line.json = Responses.toSegmentedJson(TopicLine.of(message, null));
                    line.message = null;
                    line.chargedBytes = line.json.size() + (long) QUEUED_MESSAGES * message.value().length;
                    line.budget.chargedBytes += line.chargedBytes;
                }
                written = new CompletableFuture<>();
                admittedNanos = nanoClock.getAsLong();
                line.budget.writers.add(this);
                return CompletableFuture.completedFuture(line.json);
            }
        }

        /** Records that the connection has accepted bytes, which may be the last ones of a shared message. */
        void onWritten(boolean endsSharedLine) {
            if (endsSharedLine) {
                releaseOldest();
            }
        }

        private void releaseOldest() {
            synchronized (SharedLines.this) {
                Line line = held.poll();
                if (line != null && --line.subscriberCount == 0) {
                    lines.remove(line.key);
                    line.budget.chargedBytes -= line.chargedBytes;
                }
                forHuge.writers.remove(this);
                forModerate.writers.remove(this);
                written.complete(null);
            }
        }

        /** Releases all messages and fails the response, even one that starts later. */
        void abort(Throwable cause) {
            close();
            killSwitch.abort(cause);
        }

        /** Aborts the subscriber if its response fails to start, because nothing else would then release its messages. */
        void abortUnless(CompletionStage<?> started) {
            started.exceptionallyAsync(
                    cause -> {
                        abort(cause);
                        return null;
                    },
                    executor);
        }

        /** Releases all messages. Idempotent. */
        void close() {
            synchronized (SharedLines.this) {
                closed = true;
                while (!held.isEmpty()) {
                    releaseOldest();
                }
            }
        }
    }
}
