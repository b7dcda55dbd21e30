/**
 * The rules of releases: which of two releases wins, which version a rollback goes to, and which versions are pruned.
 *
 * <p>The inputs are the members' version histories, stamps and the time. The outputs are decisions, new
 * histories and rollback plans. This package must not use files, clocks, threads or the network.
 */
@NullMarked
package dev.banyan.overlay.files.release.core;

import org.jspecify.annotations.NullMarked;
