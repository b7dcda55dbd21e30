/**
 * The record of a run: operations, observations and faults, each with its time.
 *
 * <p>Flows in: facts from the workloads and faults. Flows out: a history for the checker. Must not be here: any verdict.
 */
@NullMarked
package dev.banyan.bench.chaos.history;

import org.jspecify.annotations.NullMarked;
