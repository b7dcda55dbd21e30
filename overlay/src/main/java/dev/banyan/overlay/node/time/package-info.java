/**
 * The clocks and the timer of a node.
 *
 * <p>The clocks exclude the time for which the process or its event loops could not run. Each protocol defines its own
 * timeouts.
 */
@NullMarked
package dev.banyan.overlay.node.time;

import org.jspecify.annotations.NullMarked;
