/**
 * {@code bench fleet}: runs up to thousands of real nodes on one machine, uses each feature across them, and injects
 * faults.
 *
 * <p>A run reports a verdict and figures for each {@link Phase}. The nodes' settings must not be tuned for the benchmark. The
 * <i>source</i> is the node that sends, publishes and deploys. The <i>seeds</i> are the core nodes through which the others join.
 */
@NullMarked
package dev.banyan.bench.fleet;

import org.jspecify.annotations.NullMarked;
