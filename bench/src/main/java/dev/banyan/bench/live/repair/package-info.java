/**
 * {@code bench repair}: kills, freezes or disconnects a relay under load, and measures message loss, reordering,
 * stalls, and receipts that confirm undelivered messages. A <i>run</i> is one fault and the measurement of its effects.
 */
@NullMarked
package dev.banyan.bench.live.repair;

import org.jspecify.annotations.NullMarked;
