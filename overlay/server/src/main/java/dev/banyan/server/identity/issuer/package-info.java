/**
 * The issuer: signs certificates for machines that present a join token, and renews those certificates.
 *
 * <p>Its inputs are requests on the link port and the token files that commands write. It produces certificates,
 * revocations of replaced machines, and the registry of enrolled nodes. The client is in {@code group.enrol}.
 */
@NullMarked
package dev.banyan.server.identity.issuer;

import org.jspecify.annotations.NullMarked;
