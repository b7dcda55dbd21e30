/**
 * Bandwidth limits for links (the TCP connections between nodes), and the timer that links use on their event loops.
 *
 * <p>The limits take rates and byte counts, and decide when a link may write or read again. They do not interpret
 * frames or manage connections.
 */
@NullMarked
package dev.banyan.overlay.net.link.pacing;

import org.jspecify.annotations.NullMarked;
