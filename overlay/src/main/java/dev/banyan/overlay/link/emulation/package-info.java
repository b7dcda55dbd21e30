/**
 * Emulated network conditions for tests, demos and benchmarks.
 *
 * <p>In: the names and locations of nodes. Out: delays and faults between them. Not here: the link protocol.
 */
@NullMarked
package dev.banyan.overlay.link.emulation;

import org.jspecify.annotations.NullMarked;
