/**
 * Finds the chunks of a new file in its previous version, so that a delta transfer sends only the rest. Pure: bytes and checksums in,
 * matches out. Not here: files, digests and transfers.
 */
@NullMarked
package dev.banyan.overlay.bulk.delta;

import org.jspecify.annotations.NullMarked;
