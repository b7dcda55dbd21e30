/**
 * Receives files and directories in order, and keeps the versions of directories. A directory travels as one stream: a manifest of names,
 * modes, times and links, followed by the contents of all files in the same order.
 *
 * <p>In: a directory to send, chunks of its stream in any order, and requests to list or roll back versions. Out: the stream, or the directory
 * with its previous versions. Not here: the choice of chunks and peers, and links. File access blocks and runs on the disk pool.
 */
@NullMarked
package dev.banyan.overlay.release;

import org.jspecify.annotations.NullMarked;
