/** Bandwidth limits for links, and the timer that links use. Neither interprets frames or manages connections. */
@NullMarked
package dev.banyan.overlay.net.link.pacing;

import org.jspecify.annotations.NullMarked;
