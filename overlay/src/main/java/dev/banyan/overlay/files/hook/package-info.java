/**
 * Runs the operator's hook for received files and directories, and the programs of deployments. Each pending run is
 * recorded on disk before its commit, so that the run survives a restart. The records refer to members and transfers
 * only by strings.
 *
 * <p>A <em>name</em>, or target, is the path under which a file or directory is received. A <em>commit</em> renames the verified
 * content to that path.
 */
@NullMarked
package dev.banyan.overlay.files.hook;

import org.jspecify.annotations.NullMarked;
