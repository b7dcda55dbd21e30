/**
 * {@code bench fleet}: runs up to thousands of real nodes on one machine, uses each feature across them, and injects
 * faults.
 *
 * <p>Flows in: the size of the fleet and the phases to run. Flows out: a verdict and figures for each phase. Must not
 * be here: settings that tune the nodes for the benchmark.
 */
@NullMarked
package dev.banyan.bench.fleet;

import org.jspecify.annotations.NullMarked;
