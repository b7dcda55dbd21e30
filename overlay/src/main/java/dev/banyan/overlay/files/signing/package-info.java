/**
 * Signed transfers: what a source signs, and how a recipient verifies it and rejects replays.
 *
 * <p>In: headers, digests and signatures. Out: signatures, and verdicts for the commit of a transfer. Not here: how signatures travel.
 */
@NullMarked
package dev.banyan.overlay.files.signing;

import org.jspecify.annotations.NullMarked;
