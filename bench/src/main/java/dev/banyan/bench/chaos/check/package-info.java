/**
 * The checker: pure functions from a history to the promises that it violates.
 *
 * <p>Flows in: a history. Flows out: violations. Must not be here: I/O, or code that the nodes use too.
 */
@NullMarked
package dev.banyan.bench.chaos.check;

import org.jspecify.annotations.NullMarked;
