/**
 * Obtaining and renewing certificates: join tokens, the client of the issuer, and the identity in the state directory.
 *
 * <p>In: a token, or a certificate to renew. Out: PEM files, and the settings that refer to them. Must not be here: the issuer's decisions, and the
 * signing of certificates.
 */
@NullMarked
package dev.banyan.overlay.group.enrol;

import org.jspecify.annotations.NullMarked;
