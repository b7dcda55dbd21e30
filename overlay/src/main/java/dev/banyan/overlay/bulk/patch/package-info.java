/**
 * Computes a patch between two versions of any content and restores the new version bit for bit, including gzip members.
 * The format is described in {@code docs/internals/patch-format.md}. Not here: digests, transfers and the choice of a base.
 */
@NullMarked
package dev.banyan.overlay.bulk.patch;

import org.jspecify.annotations.NullMarked;
