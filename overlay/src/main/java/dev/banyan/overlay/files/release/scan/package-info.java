/**
 * Scans a directory that is to be sent. Blocking.
 *
 * <p>Applies the ignore patterns, and produces the directory's manifest, its content as one byte stream, and warnings.
 * Never modifies the directory.
 */
@NullMarked
package dev.banyan.overlay.files.release.scan;

import org.jspecify.annotations.NullMarked;
