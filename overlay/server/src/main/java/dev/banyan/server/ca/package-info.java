/**
 * The certificate authority of {@code banyan ca}: creates a CA and issues node certificates.
 */
@NullMarked
package dev.banyan.server.ca;

import org.jspecify.annotations.NullMarked;
