/**
 * The stream format of a directory: a manifest of names, modes, times and links, followed by the contents of all files.
 *
 * <p>In: entries, or an untrusted manifest. Out: a manifest, validated entries and stream content. Not here: the selection of files, and versions.
 */
@NullMarked
package dev.banyan.overlay.files.release.manifest;

import org.jspecify.annotations.NullMarked;
