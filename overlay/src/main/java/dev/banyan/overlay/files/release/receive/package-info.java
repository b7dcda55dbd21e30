/**
 * Receives files and directories, and applies them in order. File access blocks and runs on the disk pool.
 *
 * <p>In: chunks in any order. Out: stored versions, activations and their outcomes. Not here: the choice of chunks and peers.
 */
@NullMarked
package dev.banyan.overlay.files.release.receive;

import org.jspecify.annotations.NullMarked;
