/**
 * Versioned directories: each directory that is sent under a name becomes a new version of that name. This package has
 * the operations that involve several members: listing versions, ordering releases, and rollbacks. Its subpackages
 * scan, receive and store directories.
 *
 * <p>All subpackages use the terms of {@link dev.banyan.overlay.engine.bulk}, and these:
 *
 * <dl>
 *   <dt>Name, target<dd>The path in the receive directory under which content appears. For a directory, it is a
 *       symbolic link to the current version. To activate a version is to switch that link.
 *   <dt>Stream<dd>A directory as it is transferred: its manifest, followed by the contents of all files.
 *   <dt>Version<dd>One state of a directory, identified by the SHA-256 of its manifest and by its content ID, the SHA-256
 *       of its stream. A member stores numbered copies of versions. A version is good once its hook has succeeded.
 *   <dt>Holder<dd>As a path, the directory that contains the files, manifest and metadata of one copy. As a member, any member
 *       that has a copy.
 *   <dt>Release<dd>A transfer that stores a version and activates it. A rollback activates a stored version.
 *   <dt>Stamp<dd>The reading of a hybrid logical clock that orders the releases, rollbacks or files of one name.
 *   <dt>Repeat<dd>A transfer that has taken effect on this member and is announced again, as after a restart.
 *   <dt>Pruning<dd>Deleting surplus copies after a grace period. Eviction deletes them earlier, to free disk space.
 *   <dt>Shared path<dd>A path in a deployed version that links to storage which outlives the version.
 *   <dt>Raw name<dd>A file name with one character for each byte, because names need not be valid text.
 * </dl>
 */
@NullMarked
package dev.banyan.overlay.files.release;

import org.jspecify.annotations.NullMarked;
