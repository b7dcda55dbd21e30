/**
 * Runs the operator's hook for received files and directories, and the programs of deployments. A record on disk is
 * written before each commit, so that pending runs survive a restart. Members and transfers are known only by name.
 */
@NullMarked
package dev.banyan.overlay.files.hook;

import org.jspecify.annotations.NullMarked;
