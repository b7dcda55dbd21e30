/**
 * SHA-256, checksums and the canonical encoding of signed data, for all layers, including the I/O-free state machines.
 * Depends only on the JDK.
 */
@NullMarked
package dev.banyan.overlay.base.digest;

import org.jspecify.annotations.NullMarked;
