/**
 * Bandwidth limits for links, and the timer that links use. This package does not parse frames or manage connections.
 */
@NullMarked
package dev.banyan.overlay.net.link.pacing;

import org.jspecify.annotations.NullMarked;
