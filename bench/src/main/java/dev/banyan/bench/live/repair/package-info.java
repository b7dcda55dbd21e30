/**
 * {@code bench repair}: measures message loss, reordering, stalls and receipts for undelivered messages when a relay
 * is killed, frozen or disconnected under load.
 */
@NullMarked
package dev.banyan.bench.live.repair;

import org.jspecify.annotations.NullMarked;
