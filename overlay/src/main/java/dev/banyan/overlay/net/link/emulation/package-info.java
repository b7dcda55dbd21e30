/** Emulated delays and faults between nodes, for tests, demos and benchmarks. */
@NullMarked
package dev.banyan.overlay.net.link.emulation;

import org.jspecify.annotations.NullMarked;
