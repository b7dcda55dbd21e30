/**
 * {@code bench repair}: the loss, reordering, false receipts and stalls that subscribers see when a relay is killed, frozen or
 * disconnected under load.
 */
@NullMarked
package dev.banyan.bench.live.repair;

import org.jspecify.annotations.NullMarked;
