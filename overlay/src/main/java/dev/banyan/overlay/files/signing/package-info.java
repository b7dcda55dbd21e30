/**
 * Signed transfers: what a source signs, and how a recipient verifies it and rejects replays.
 *
 * <p>It turns headers, digests and signatures into signatures and commit decisions; other packages transmit them.
 */
@NullMarked
package dev.banyan.overlay.files.signing;

import org.jspecify.annotations.NullMarked;
