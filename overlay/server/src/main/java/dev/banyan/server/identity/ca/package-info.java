/**
 * The certificate authority of {@code banyan ca}: creates a CA, and issues and revokes node certificates.
 */
@NullMarked
package dev.banyan.server.identity.ca;

import org.jspecify.annotations.NullMarked;
