/**
 * Decides, for the content that a node's clients request, whether the node downloads it, receives it from the group or serves it from its
 * cache, and what happens when that fails. The transfer coordinator decides which member downloads.
 *
 * <p>Flows in: requests, lease grants, the progress of transfers, time. Flows out: calls to the transfer coordinator,
 * downloads to start and stop, and failures for clients. Must not be here: I/O, clocks, threads, HTTP, credentials.
 */
@NullMarked
package dev.banyan.overlay.files.fetch.core;

import org.jspecify.annotations.NullMarked;
