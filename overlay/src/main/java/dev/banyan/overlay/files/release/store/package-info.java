/**
 * The versions of a directory on disk: layout, metadata, shared paths, integrity and pruning. Blocking.
 *
 * <p>This package is given complete versions and the IDs of pinned ones. It reports the history of a name and its
 * current version. Partial copies and deployments are handled elsewhere.
 */
@NullMarked
package dev.banyan.overlay.files.release.store;

import org.jspecify.annotations.NullMarked;
