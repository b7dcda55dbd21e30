/**
 * Disk I/O of transfers: source files, partial copies and their resume files, digests, and the thread pool for this work.
 *
 * <p>Everything here blocks and runs on the {@link dev.banyan.overlay.bulk.disk.DiskPool}, never on an event loop. Only the pool's
 * {@code offer} never blocks.
 *
 * <p>In: chunks with their offsets, and paths of files to send. Out: chunks, digests, and {@link dev.banyan.overlay.bulk.disk.StoreException}
 * with an actionable message. Not here: sockets, links, the choice of chunks and peers, and settings other than those of the pool.
 */
@NullMarked
package dev.banyan.overlay.bulk.disk;

import org.jspecify.annotations.NullMarked;
