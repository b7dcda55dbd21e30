package dev.banyan.overlay.net.route;

/** Sends packets to other members. Any thread. */
public interface PacketSender {
    /**
     * Sends a packet, or drops it.
     *
     * @param bulk whether other packets overtake it on a full link; otherwise, packets on one path keep their order
     */
    void send(Destination to, byte[] payload, boolean bulk);

    /** The longest payload. At least 2 KiB. */
    int payloadBytesMax();
}
