/** The certificate authority, and the issuer: the node that gives other nodes their certificates. */
@NullMarked
package dev.banyan.server.identity;

import org.jspecify.annotations.NullMarked;
