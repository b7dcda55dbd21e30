/**
 * The messages that open a link, and their encoding.
 *
 * <p>In: handshake payloads. Out: validated messages, or the reason for rejecting them. Not here: the states of a connection.
 */
@NullMarked
package dev.banyan.overlay.link.handshake;

import org.jspecify.annotations.NullMarked;
