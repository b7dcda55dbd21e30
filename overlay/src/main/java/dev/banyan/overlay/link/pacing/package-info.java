/**
 * Bandwidth limits, and the timer that links use on their event loops.
 *
 * <p>In: rates and byte counts. Out: the time at which a link may write or read again. Not here: frames and connections.
 */
@NullMarked
package dev.banyan.overlay.link.pacing;

import org.jspecify.annotations.NullMarked;
