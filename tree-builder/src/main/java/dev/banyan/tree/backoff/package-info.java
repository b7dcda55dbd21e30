/**
 * Exponential back-off, which every package of every module may use.
 *
 * <p>In: an attempt number or the previous delay. Out: the next delay. Not here: state, clocks, timers and jitter.
 */
@NullMarked
package dev.banyan.tree.backoff;

import org.jspecify.annotations.NullMarked;
