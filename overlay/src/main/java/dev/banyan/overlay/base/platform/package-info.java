/**
 * The differences between operating systems: private files, locks, durable replacement, file names, links, scratch space and the
 * process table. All layers except the pure cores may use this package, and the few that must know which system they
 * run on ask {@code OperatingSystem}.
 *
 * <p>Operations give the same guarantees on every system, or fail with an error that names the missing capability. File formats, and
 * the choice of what to store, belong to the callers.
 */
@NullMarked
package dev.banyan.overlay.base.platform;

import org.jspecify.annotations.NullMarked;
