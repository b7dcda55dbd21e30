/** The events of a group as applications see them: the event streams, the journal and the counts of slow receivers. */
@NullMarked
package dev.banyan.overlay.group.events;

import org.jspecify.annotations.NullMarked;
