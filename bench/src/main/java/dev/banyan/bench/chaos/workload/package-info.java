/**
 * The clients of a run, one class for each feature.
 *
 * <p>Flows in: the cluster. Flows out: what each client did and saw. Must not be here: any verdict; a client records a
 * wrong result like a correct one.
 */
@NullMarked
package dev.banyan.bench.chaos.workload;

import org.jspecify.annotations.NullMarked;
