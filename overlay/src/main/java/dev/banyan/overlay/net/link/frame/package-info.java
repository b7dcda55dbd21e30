/**
 * The framing of a link (a TCP connection between two nodes): frame types, their limits for each kind of link, and the
 * reasons for closing a link.
 *
 * <p>This package splits the bytes from a socket into validated frames, and encodes frames for sending. It does not
 * manage connections or interpret the payloads of higher layers.
 */
@NullMarked
package dev.banyan.overlay.net.link.frame;

import org.jspecify.annotations.NullMarked;
