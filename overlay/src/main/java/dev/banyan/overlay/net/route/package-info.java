/**
 * Packets from one member to another, relayed over tree links. Delivery is at most once, and relays keep no state about a sender.
 *
 * <p>Retransmission, flow control and the meaning of a payload are left to the sender and the recipient.
 */
@NullMarked
package dev.banyan.overlay.net.route;

import org.jspecify.annotations.NullMarked;
