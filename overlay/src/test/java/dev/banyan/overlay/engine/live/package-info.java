/** Tests of the event-loop shell of live streams. */
@NullMarked
package dev.banyan.overlay.engine.live;

import org.jspecify.annotations.NullMarked;
