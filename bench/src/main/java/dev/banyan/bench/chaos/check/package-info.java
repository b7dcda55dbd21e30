/**
 * The checker: pure functions that find the guarantees (promises) that a chaos run's history violates. IDs such as F1
 * are those of {@link dev.banyan.bench.chaos.check.Promise}. The checker does no I/O, and shares no code with the
 * nodes.
 */
@NullMarked
package dev.banyan.bench.chaos.check;

import org.jspecify.annotations.NullMarked;
