/**
 * The differences between operating systems: private files, locks, durable replacement, file names, links, scratch space and the process table. All
 * layers except the pure cores may use it, and no other package tests which system it runs on.
 *
 * <p>In: paths and content. Out: files with the same guarantees on every system, or an error that names the missing capability. Not here: file
 * formats, and the decision what to store.
 */
@NullMarked
package dev.banyan.overlay.base.platform;

import org.jspecify.annotations.NullMarked;
