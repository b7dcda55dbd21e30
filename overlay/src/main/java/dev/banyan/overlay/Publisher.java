package dev.banyan.overlay;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Sink;

/**
 * Publishes messages to a topic. Thread-safe; the messages of one thread keep their order. Only {@link #close}
 * blocks. Prefer {@link Topic#publish} unless you need options, receipts or a stream.
 *
 * <p>Close a publisher after use. One that becomes unreachable is closed, with a warning, only after a garbage collection.
 *
 * <p>Encoded messages wait in a buffer of {@code banyan.topic.publish-buffer} bytes until they enter this node's log.
 * The log retains up to {@code banyan.live.window} bytes that some member has not yet received, so the slowest member
 * limits the publisher's rate, unless that member has been {@linkplain SlowPolicy#DEMOTE demoted}.
 *
 * <p>Stages complete in message order, one at a time. If an action attached to a stage blocks, it delays only the later
 * stages of this publisher.
 *
 * <p>If this node has seeds configured but has not yet found another member, acknowledgements are delayed until it finds one, or until
 * the topic has a local subscriber.
 *
 * @param <T> the type of the message values
 */
public interface Publisher<T> extends AutoCloseable {
    /** Returns the ID by which subscribers know this publisher. */
    PublisherId id();

    /** Publishes a value without headers; see {@link #publish(Object, Headers)}. */
    default CompletionStage<Receipt> publish(T value) {
        return publish(value, Headers.NONE);
    }

    /**
     * Publishes a value with headers. A message that is refused at once is also logged, and fails {@link #close}; to
     * retry when the buffer is full, use {@link #tryPublish}.
     *
     * @return a stage that completes when the message is acknowledged according to {@link PublisherOptions#ack}. It
     *     fails immediately with an {@link OverlayException}, and nothing is published, if the value cannot be encoded
     *     or is longer than {@code banyan.topic.message-limit}, the buffer is full, too many acknowledgements are
     *     pending, or the publisher is closed. It fails later if the acknowledgement times out or the publisher fails;
     *     subscribers may then still receive the message
     */
    CompletionStage<Receipt> publish(T value, Headers headers);

    /** Publishes a value without headers unless the buffer is full; see {@link #tryPublish(Object, Headers)}. */
    default boolean tryPublish(T value) {
        return tryPublish(value, Headers.NONE);
    }

    /**
     * Publishes a value with headers unless the buffer is full.
     *
     * @return {@code false} if the buffer is full and nothing was published
     * @throws OverlayException if the value cannot be encoded or is too long, or the publisher is closed or has failed
     */
    boolean tryPublish(T value, Headers headers);

    /**
     * Returns a sink that publishes its elements with back-pressure. It closes this publisher when the stream ends.
     * Only the first stream uses this publisher. Each further one, such as a restart, opens its own with the same options.
     *
     * @return a sink whose materialized stage completes when the stream and {@link #close} have completed. The stage
     *     fails if the stream fails, a value cannot be published, or this publisher is closed first
     */
    Sink<T, CompletionStage<Done>> sink();

    /**
     * Returns a flow that publishes its elements with back-pressure and emits one receipt per message, in order. It
     * stops pulling while {@code banyan.live.receipt-limit} receipts are pending or unconsumed. Do not call
     * {@link #publish} at the same time, because its receipts count against the same limit.
     *
     * <p>When the stream ends, the flow closes this publisher and completes after the last receipt. It fails, and
     * closes the publisher, if the stream fails, a value cannot be published, an acknowledgement times out, or this
     * publisher is closed first. It can run again, like a {@link #sink}.
     */
    Flow<T, Receipt, NotUsed> flow();

    /**
     * Returns a {@link java.util.concurrent.Flow.Subscriber} that publishes its items with back-pressure. It accepts one subscription,
     * and closes this publisher when that subscription ends. If a value cannot be published, it cancels the subscription.
     */
    PublishingSubscriber<T> flowSubscriber();

    /**
     * Returns a stage that completes when at least {@code count} members, which may include this node, subscribe to the
     * topic.
     *
     * @param atMost the timeout
     * @return a stage that fails on timeout with an {@link OverlayException} that states the current number of
     *     subscribers
     */
    CompletionStage<Done> awaitSubscribers(int count, Duration atMost);

    /**
     * Closes this publisher without blocking. A second call returns the same stage.
     *
     * @return a stage that completes when all published messages are acknowledged according to
     *     {@link PublisherOptions#ack}. It fails after {@link PublisherOptions#timeout}; the messages may then still be
     *     delivered. It also fails if {@link #publish} has refused a message
     */
    CompletionStage<Done> closeAsync();

    /**
     * Closes this publisher, and blocks until all its messages are acknowledged. Called from an action of one of this
     * publisher's stages, it returns at once, and a failure is logged.
     *
     * @throws OverlayException if the stage of {@link #closeAsync} fails
     * @throws IllegalStateException on an event loop
     */
    @Override
    void close();
}
