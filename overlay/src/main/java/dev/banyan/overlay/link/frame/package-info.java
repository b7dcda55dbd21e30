/**
 * The framing of a link: frame types, their limits for each kind of link, and the reasons for closing one.
 *
 * <p>In: bytes from a socket, and payloads to send. Out: validated frames, and encoded bytes. Not here: connections, and the meaning of payloads.
 */
@NullMarked
package dev.banyan.overlay.link.frame;

import org.jspecify.annotations.NullMarked;
