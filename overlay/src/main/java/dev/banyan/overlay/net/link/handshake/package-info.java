/**
 * The messages that open a link (a TCP connection between two nodes), and their encoding.
 *
 * <p>This package decodes handshake payloads into validated messages, or gives the reason for rejecting them. It does
 * not track the state of a connection.
 */
@NullMarked
package dev.banyan.overlay.net.link.handshake;

import org.jspecify.annotations.NullMarked;
