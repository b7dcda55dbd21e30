/**
 * Scans a directory that is to be sent. Blocking.
 *
 * <p>In: a directory and ignore patterns. Out: its manifest, its stream and warnings. Not here: changes to the directory.
 */
@NullMarked
package dev.banyan.overlay.files.release.scan;

import org.jspecify.annotations.NullMarked;
