/**
 * The nodes under test, with their hosts, disks and clocks.
 *
 * <p>Flows in: commands, requests and signals. Flows out: their results, and the starts and stops of nodes. Must not be
 * here: the choice of an operation or a fault.
 */
@NullMarked
package dev.banyan.bench.chaos.cluster;

import org.jspecify.annotations.NullMarked;
