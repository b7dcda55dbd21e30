/**
 * The rules of releases: which of two releases wins, which version a rollback goes to, and which versions are pruned.
 *
 * <p>Flows in: the histories of members, stamps and the time. Flows out: verdicts, new histories and rollback plans. Must not be here: files,
 * clocks, threads, the network.
 */
@NullMarked
package dev.banyan.overlay.files.release.core;

import org.jspecify.annotations.NullMarked;
