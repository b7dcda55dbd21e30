/**
 * Implements one transfer on one node as a pure state machine, {@link dev.banyan.overlay.engine.bulk.transfer.TransferCore}.
 * The package also defines the types that other packages share: a transfer's header and kind, the control frames, and
 * the states of a member in a transfer.
 *
 * <p>The state machine receives method calls that carry the current time, and returns {@link
 * dev.banyan.overlay.engine.bulk.transfer.TransferEffect}s for its caller to execute. It never sees the bytes of the file,
 * only indexes, lengths and opaque handles. Code in this package must not use sockets, files, threads, clocks or
 * actors, or compute digests.
 */
@NullMarked
package dev.banyan.overlay.engine.bulk.transfer;

import org.jspecify.annotations.NullMarked;
