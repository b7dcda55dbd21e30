package dev.banyan.overlay.base.threads;

import org.jspecify.annotations.Nullable;

/**
 * A source of elements that a {@link FeedSubscription} polls, from one thread at a time.
 *
 * @param <T> the type of the elements
 */
public interface Feed<T> {
    /** Returns the next element, or null if there is none now. An exception fails the subscription. */
    @Nullable
    T poll();

    /** Returns whether all elements have been polled and no more will follow. */
    boolean isExhausted();

    /** Releases the feed's resources. Called once, after all other calls. */
    void close();
}
