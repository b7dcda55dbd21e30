/**
 * The issuer: signs certificates for machines with a join token, and renews them.
 *
 * <p>In: requests on the link port, and the token files that commands write. Out: certificates, revocations of replaced machines, and the registry of
 * enrolled nodes. Must not be here: the client side, which the library has.
 */
@NullMarked
package dev.banyan.server.identity.issuer;

import org.jspecify.annotations.NullMarked;
