/**
 * The versions of a directory on disk: layout, metadata, shared paths, integrity and pruning. Blocking.
 *
 * <p>In: complete versions and pinned IDs. Out: the history of a name, and its current version. Not here: partial copies and deployments.
 */
@NullMarked
package dev.banyan.overlay.files.release.store;

import org.jspecify.annotations.NullMarked;
