/**
 * Models of the latency between nodes: matrices of measured round-trip times, a table of world cities for estimating
 * these times from distance, topologies that place any number of members at such locations, and network coordinates that predict
 * unmeasured round-trip times.
 *
 * <p>The models take measured round-trip times and random seeds, and return delays in nanoseconds. This package
 * measures nothing itself, and must not use clocks or sockets.
 */
@NullMarked
package dev.banyan.tree.latency;

import org.jspecify.annotations.NullMarked;
