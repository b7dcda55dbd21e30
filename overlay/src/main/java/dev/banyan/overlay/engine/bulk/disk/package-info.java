/**
 * Disk I/O of file transfers: the files to send, partially received copies, the state files that let an interrupted
 * transfer continue, digests, and the thread pool for this work.
 *
 * <p>The operations block, and run on the {@link dev.banyan.overlay.engine.bulk.disk.DiskPool}, never on an event loop.
 * Submitting a task with the pool's {@code offer} does not block.
 *
 * <p>Callers pass in chunks with their offsets, and the paths of files to send. They get back chunks, digests, or a
 * {@link dev.banyan.overlay.engine.bulk.disk.StoreException} with an actionable message. This package must not use
 * sockets or links, choose chunks or peers, or read settings other than those of the pool.
 */
@NullMarked
package dev.banyan.overlay.engine.bulk.disk;

import org.jspecify.annotations.NullMarked;
