/** The certificate authority and the issuer, which give nodes their certificates. */
@NullMarked
package dev.banyan.server.identity;

import org.jspecify.annotations.NullMarked;
