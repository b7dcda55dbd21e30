/**
 * Emulated network conditions for tests, demos and benchmarks.
 *
 * <p>This package derives the delays and faults between nodes from their names and locations. It does not implement any
 * part of the link protocol.
 */
@NullMarked
package dev.banyan.overlay.net.link.emulation;

import org.jspecify.annotations.NullMarked;
