/**
 * The checker: pure functions from a history to the promises that it violates. IDs such as F1 are those of {@link
 * dev.banyan.bench.chaos.check.Promise}. It does no I/O, and shares no code with the nodes.
 */
@NullMarked
package dev.banyan.bench.chaos.check;

import org.jspecify.annotations.NullMarked;
