/**
 * One transfer on one node, as a pure state machine: {@link dev.banyan.overlay.bulk.transfer.TransferCore}. The package also defines the
 * shared vocabulary: header, kind, frames and member states.
 *
 * <p>In: calls with the current time. Out: {@link dev.banyan.overlay.bulk.transfer.TransferEffect}. Not here: payload (the core sees only
 * indexes, lengths and opaque handles), sockets, files, digests, threads, clocks and actors.
 */
@NullMarked
package dev.banyan.overlay.bulk.transfer;

import org.jspecify.annotations.NullMarked;
