/**
 * Runs the operator's hook for received files and directories, and the programs of deployments. A record on disk is
 * written before each commit, so that pending runs survive a restart. This package refers to members and transfers only
 * by strings.
 *
 * <p>A <em>name</em>, or target, is the path under which a file or directory is received. A <em>commit</em> renames the verified
 * content to that path.
 */
@NullMarked
package dev.banyan.overlay.files.hook;

import org.jspecify.annotations.NullMarked;
