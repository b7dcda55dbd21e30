/**
 * The core of one transfer on one node, {@link dev.banyan.overlay.engine.bulk.transfer.TransferCore}, and the types
 * that other packages share: transfer headers and kinds, control frames and the states of members. The core never sees the bytes of
 * the file, only indexes, lengths and opaque handles. This package must not use sockets, files, threads, clocks or
 * actors, or compute digests.
 *
 * <p>It adds these terms to the glossary of {@link dev.banyan.overlay.engine.bulk}:
 *
 * <dl>
 *   <dt>Lagging, saturated<dd>A link lags if the chunks to push on it keep accumulating. A node is saturated if its
 *       uplink is full.
 *   <dt>Backlogged<dd>A relay that receives new chunks from the source faster than it can forward them.
 *   <dt>Deal<dd>A source deals chunks if it ignores the plan and sends each new one to any relay that can take it.
 * </dl>
 */
@NullMarked
package dev.banyan.overlay.engine.bulk.transfer;

import org.jspecify.annotations.NullMarked;
