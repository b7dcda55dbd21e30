/**
 * Finds in an earlier version of a file what a new one still has, so that only the rest is fetched. Pure: bytes and checksums in, hits out. Must
 * not be here: files, digests, transfers.
 */
@NullMarked
package dev.banyan.overlay.bulk.delta;

import org.jspecify.annotations.NullMarked;
