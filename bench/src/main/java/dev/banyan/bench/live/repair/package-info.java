/**
 * {@code bench repair}: kills, freezes or disconnects a relay under load, and measures message loss, reordering,
 * stalls, and receipts that confirm undelivered messages.
 */
@NullMarked
package dev.banyan.bench.live.repair;

import org.jspecify.annotations.NullMarked;
