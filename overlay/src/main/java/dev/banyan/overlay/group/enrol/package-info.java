/**
 * Obtaining and renewing certificates: join tokens, the client of the issuer, and the identity in the state directory.
 *
 * <p>Given a token or a certificate to renew, this package produces PEM files and the settings that refer to them. The
 * issuer's decisions and the signing of certificates do not belong here.
 */
@NullMarked
package dev.banyan.overlay.group.enrol;

import org.jspecify.annotations.NullMarked;
