/**
 * Runs the operator's hook for received files and directories. In: notice before and after each commit. Out: the result of the hook.
 * Records on disk list the runs that are still pending after a restart. The package knows members and transfers only by name.
 */
@NullMarked
package dev.banyan.overlay.files.hook;

import org.jspecify.annotations.NullMarked;
