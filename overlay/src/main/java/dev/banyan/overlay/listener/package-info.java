/**
 * Calls the application's listeners on threads where they may block, without Pekko Streams.
 *
 * <p>Flows in: elements from a {@link dev.banyan.overlay.listener.Feed}. Flows out: calls of a listener. Must not be
 * here: buffers, which each feed bounds in its own way, or knowledge of a particular feature.
 */
@NullMarked
package dev.banyan.overlay.listener;

import org.jspecify.annotations.NullMarked;
