/**
 * Packets from one member to another, relayed over tree links. Delivery is at most once, and relays keep no state about a sender.
 *
 * <p>Must not be here: retransmission and flow control, which belong to the ends, and the meaning of a payload.
 */
@NullMarked
package dev.banyan.overlay.net.route;

import org.jspecify.annotations.NullMarked;
