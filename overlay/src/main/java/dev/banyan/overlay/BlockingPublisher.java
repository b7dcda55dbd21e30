package dev.banyan.overlay;

import java.time.Duration;

/**
 * Publishes messages to a topic, and blocks the caller while the subscribers lag behind. Thread-safe; the messages of one thread keep their order.
 *
 * <pre>{@code
 * try (BlockingPublisher<String> publisher = topic.blockingPublisher()) {
 *     publisher.waitForSubscribers(1, Duration.ofMinutes(1));
 *     lines.forEach(publisher::publish);
 * }
 * }</pre>
 *
 * <p>Each wait for buffer space or for an acknowledgement lasts at most {@link PublisherOptions#timeout}. Timeouts and interrupts are
 * reported as by {@link Await#result}. On an event loop, the methods that can block throw {@link IllegalStateException}.
 *
 * @param <T> the type of the message values
 */
public interface BlockingPublisher<T> extends AutoCloseable {
    /** Returns the ID by which subscribers know this publisher. */
    PublisherId id();

    /** Publishes a value without headers; see {@link #publish(Object, Headers)}. */
    default void publish(T value) {
        publish(value, Headers.NONE);
    }

    /**
     * Publishes a value with headers. Blocks only while {@code banyan.topic.publish-buffer} is full, and does not wait for an acknowledgement.
     *
     * @throws OverlayException if the value cannot be encoded or is too long, the publisher is closed or has failed, or waiting for
     *     buffer space times out or is interrupted. In these cases, nothing is published
     */
    void publish(T value, Headers headers);

    /** Publishes a value without headers; see {@link #publishAndWait(Object, Headers)}. */
    default Receipt publishAndWait(T value) {
        return publishAndWait(value, Headers.NONE);
    }

    /**
     * Publishes a value with headers, and blocks until it is acknowledged according to {@link PublisherOptions#ack}.
     *
     * @throws OverlayException like {@link #publish(Object, Headers)}; or if the acknowledgement does not arrive, in which case subscribers may still receive the message
     */
    Receipt publishAndWait(T value, Headers headers);

    /**
     * Blocks until at least {@code count} members subscribe to the topic, including this node if it does.
     *
     * @throws OverlayException on timeout; the message states the current number of subscribers
     */
    void waitForSubscribers(int count, Duration timeout);

    /**
     * Closes this publisher, and blocks until all its messages are acknowledged according to {@link PublisherOptions#ack}. A second call has the same outcome.
     *
     * @throws OverlayException if the messages are not acknowledged in time, or the publisher has failed; the messages
     *     might still be delivered
     */
    @Override
    void close();
}
