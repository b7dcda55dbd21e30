package dev.banyan.overlay.net.route;

/** Receives the packets for this member. Called on the group's event loop; must not block. */
public interface PacketListener {
    /** The maximum number of leading bytes of an undeliverable payload that are returned to the sender. */
    int RETURNED_BYTES = 32;

    /** A packet has arrived. */
    void received(Destination.Path from, byte[] payload);

    /**
     * A packet to a {@link Destination.Member} could not be delivered, because no route to the member was found.
     *
     * @param head the start of its payload, at most {@link #RETURNED_BYTES} bytes
     */
    void undeliverable(byte[] head);
}
