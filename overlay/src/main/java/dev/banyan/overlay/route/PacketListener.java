package dev.banyan.overlay.route;

/** Receives the packets for this member. Called on the group's event loop; must not block. */
public interface PacketListener {
    /** How much of an undeliverable payload is returned. */
    int RETURNED_BYTES = 32;

    /** A packet has arrived. */
    void received(Destination.Path from, byte[] payload);

    /**
     * A packet to a {@link Destination.Member} could not be delivered.
     *
     * @param head the start of its payload
     * @param unsupported whether the path leads to a node that does not route packets; otherwise the member was not found
     */
    void returned(byte[] head, boolean unsupported);
}
