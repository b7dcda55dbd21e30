/**
 * Receives files and directories, and activates their versions in order. Blocking file access runs on the disk pool.
 *
 * <p>Chunks arrive in any order. The results are stored versions, and the outcomes of making them current. This package
 * does not choose which chunks to request, or from which peers.
 */
@NullMarked
package dev.banyan.overlay.files.release.receive;

import org.jspecify.annotations.NullMarked;
