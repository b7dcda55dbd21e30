/**
 * {@code bench node}: the start-up time, idle CPU use, memory and command latency of a node, compared with members of other
 * systems. All figures are read from outside, so that the measured processes contain no measuring code.
 */
@NullMarked
package dev.banyan.bench.live.node;

import org.jspecify.annotations.NullMarked;
