/** Credentials, signatures, revocations and TLS. Independent of links and trees. */
@NullMarked
package dev.banyan.overlay.net.security;

import org.jspecify.annotations.NullMarked;
