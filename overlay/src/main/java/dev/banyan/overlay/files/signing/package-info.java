/**
 * Signed transfers: what a source signs, and how a recipient verifies it and rejects replays.
 *
 * <p>This package signs headers and digests, and decides whether a received copy may be committed. Other packages
 * transmit the signatures.
 */
@NullMarked
package dev.banyan.overlay.files.signing;

import org.jspecify.annotations.NullMarked;
