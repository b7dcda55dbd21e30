/**
 * Provides exponential back-off, which every package of every module may use.
 *
 * <p>It computes the next delay from an attempt number or the previous delay, and can randomise a delay. State, clocks
 * and timers are left to the caller.
 */
@NullMarked
package dev.banyan.tree.backoff;

import org.jspecify.annotations.NullMarked;
