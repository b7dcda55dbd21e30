/**
 * The event-loop shell of a transfer: {@link dev.banyan.overlay.bulk.TransferRunner} applies the effects of the pure core to links,
 * files and memory. The package also holds the codecs of bulk links and transfer messages.
 *
 * <p>{@code CoreDriver} serialises the core's inputs, which come from {@code BulkLinkPorts}, {@code GrowingContent}, {@code Recovery} and the
 * disk. {@code TransferEffectRunner} dispatches the effects, and {@code ProgressPublisher} reports progress.
 *
 * <p>In: links and their frames, and the content to send or the directory to receive into. Out: frames, tasks for the disk pool, progress
 * snapshots and the state of this member. Not here: the choice of chunks and peers, the tree, actors, and blocking calls outside the disk pool.
 *
 * <p>Each transfer runs on one event loop, together with its links, and needs no locks. Disk tasks post their results to that loop.
 */
@NullMarked
package dev.banyan.overlay.bulk;

import org.jspecify.annotations.NullMarked;
