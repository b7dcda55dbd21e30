/** The messages that open a link, and their encoding. This package does not track the state of a connection. */
@NullMarked
package dev.banyan.overlay.net.link.handshake;

import org.jspecify.annotations.NullMarked;
