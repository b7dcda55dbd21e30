/** The events of a group as applications see them: the event streams, the event log and the table of slow subscribers. */
@NullMarked
package dev.banyan.overlay.group.events;

import org.jspecify.annotations.NullMarked;
