/**
 * Finds the chunks of a new file in its previous version, so that only the remaining chunks need to be sent. The caller
 * supplies the bytes of the previous version and the checksums of the chunks, and receives the matches. This package
 * does not open files, compute digests or depend on the transfer code.
 */
@NullMarked
package dev.banyan.overlay.engine.bulk.delta;

import org.jspecify.annotations.NullMarked;
