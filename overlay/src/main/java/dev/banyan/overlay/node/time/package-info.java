/**
 * The clocks and the timer of a node.
 *
 * <p>In: monotonic time and the progress of event loops. Out: time that excludes process pauses. Not here: the timeouts of any protocol.
 */
@NullMarked
package dev.banyan.overlay.node.time;

import org.jspecify.annotations.NullMarked;
