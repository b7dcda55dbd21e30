/** The record of a run: operations, observations and faults, each with its time. Only the checker judges them. */
@NullMarked
package dev.banyan.bench.chaos.history;

import org.jspecify.annotations.NullMarked;
