/**
 * The harness of the benchmarks and the demo: child processes, temporary directories, their clean-up, and measurement.
 *
 * <p>Flows in: the parts and programs of a benchmark. Flows out: their readings of time, CPU and counters. Must not be
 * here: the logic of a single benchmark, or any measured system.
 */
@NullMarked
package dev.banyan.bench.live;

import org.jspecify.annotations.NullMarked;
