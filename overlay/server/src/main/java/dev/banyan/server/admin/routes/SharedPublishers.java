package dev.banyan.server.admin.routes;

import dev.banyan.overlay.Headers;
import dev.banyan.overlay.Publisher;
import dev.banyan.overlay.base.threads.ListenerThreads;
import dev.banyan.server.admin.backend.TopicBackend;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Shares one publisher among all POST requests with the same {@link PublishTarget}, because each publisher occupies a stream on
 * other nodes. Thread-safe.
 */
final class SharedPublishers {
    /** At least the limit on concurrent requests, so that a full table always has an idle publisher to close. */
    private static final int PUBLISHERS_MAX = PublishRoutes.REQUESTS_MAX;

    private static final Duration IDLE_CHECK_INTERVAL = Duration.ofMinutes(1);

    /** Charged to the publish buffer per message that lists no recipients, to bound the number of pending receipts. */
    private static final int OVERHEAD_BYTES = 256;

    private static final class Shared {
        final Publisher<byte[]> publisher;
        final PublishQueue queue;
        int activeRequests;
        boolean usedSinceCheck;

        Shared(Publisher<byte[]> publisher, PublishQueue queue) {
            this.publisher = publisher;
            this.queue = queue;
        }

        /** Starts a wait for impossibly many subscribers. That wait ends at once only if the publisher has stopped. */
        boolean hasStopped() {
            return publisher
                    .awaitSubscribers(Integer.MAX_VALUE, Duration.ofSeconds(1))
                    .toCompletableFuture()
                    .isDone();
        }
    }

    private final TopicBackend backend;
    private final Executor callbacks;

    /** The least recently used first. */
    private final Map<PublishTarget, Shared> publishersByTarget = new LinkedHashMap<>(16, 0.75f, true);

    private boolean checkScheduled;

    /** @param callbacks must not run a task on the calling thread, which may hold a lock */
    SharedPublishers(TopicBackend backend, Executor callbacks) {
        this.callbacks = callbacks;
        this.backend = backend;
    }

    /** Waits for the required subscribers, and then continues as {@link PublishQueue#add}. */
    CompletionStage<PublishQueue.Outcome> publish(
            TopicAccess access, PublishTarget target, List<PostedMessage> messages) {
        Shared shared = acquire(target);
        return access.unlessRevoked(shared.publisher.awaitSubscribers(
                        target.minMembers(),
                        target.options()
                                .timeout()
                                .orElse(backend.topicSettings().receiptTimeout())))
                .thenCompose(_ -> shared.queue.add(access, messages))
                .whenComplete((outcome, failure) -> release(
                        target, shared, failure != null || outcome.failure().isPresent()));
    }

    private synchronized Shared acquire(PublishTarget target) {
        Shared shared = publishersByTarget.get(target);
        if (shared == null) {
            if (publishersByTarget.size() >= PUBLISHERS_MAX) {
                publishersByTarget.entrySet().stream()
                        .filter(entry -> entry.getValue().activeRequests == 0)
                        .findFirst()
                        .ifPresent(idle -> close(idle.getKey(), idle.getValue()));
            }
            Publisher<byte[]> publisher = backend.publisher(target.topic(), target.options(), target.requirement());
            int overhead = target.options().receivers().isEmpty() ? OVERHEAD_BYTES : Headers.BYTES_MAX;
            shared = new Shared(
                    publisher,
                    new PublishQueue(
                            message -> publisher.publish(message.value().toArray(), message.headers()),
                            backend.topicSettings().publishBufferBytes(),
                            overhead,
                            callbacks));
            publishersByTarget.put(target, shared);
            scheduleIdleCheck();
        }
        shared.activeRequests++;
        return shared;
    }

    private synchronized void release(PublishTarget target, Shared shared, boolean failed) {
        shared.activeRequests--;
        shared.usedSinceCheck = true;
        if (failed && shared.hasStopped()) {
            close(target, shared);
        }
    }

    private void scheduleIdleCheck() {
        if (!checkScheduled && !publishersByTarget.isEmpty()) {
            checkScheduled = true;
            CompletableFuture.delayedExecutor(IDLE_CHECK_INTERVAL.toSeconds(), TimeUnit.SECONDS, ListenerThreads.POOL)
                    .execute(this::closeIdle);
        }
    }

    private synchronized void closeIdle() {
        new HashMap<>(publishersByTarget).forEach((target, shared) -> {
            if (shared.activeRequests == 0 && !shared.usedSinceCheck) {
                close(target, shared);
            }
            shared.usedSinceCheck = false;
        });
        checkScheduled = false;
        scheduleIdleCheck();
    }

    private void close(PublishTarget target, Shared shared) {
        publishersByTarget.remove(target, shared);
        shared.publisher.closeAsync();
    }
}
