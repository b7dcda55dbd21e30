/**
 * Plans faults from a seed, and injects them.
 *
 * <p>Flows in: the seed and the faults that the machine can provide. Flows out: the faults, for the history. Must not be
 * here: anything that affects a process, disk or network of which the run is not the owner.
 */
@NullMarked
package dev.banyan.bench.chaos.fault;

import org.jspecify.annotations.NullMarked;
