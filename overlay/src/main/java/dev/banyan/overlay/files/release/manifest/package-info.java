/**
 * The stream format of a directory: a manifest of names, modes, times and links, followed by the contents of all files.
 *
 * <p>This package writes manifests and streams, and validates untrusted manifests. It does not select files or manage
 * versions.
 */
@NullMarked
package dev.banyan.overlay.files.release.manifest;

import org.jspecify.annotations.NullMarked;
