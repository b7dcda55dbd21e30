package dev.banyan.overlay.net.route;

/** Sends packets to other members. Thread-safe. */
public interface PacketSender {
    /**
     * Sends a packet on a best-effort basis: the packet may be dropped without notice.
     *
     * @param bulk whether the packet has low priority, so that other packets overtake it on a full link. Packets with
     *     the same priority and path keep their order
     */
    void send(Destination to, byte[] payload, boolean bulk);

    /** The maximum payload size in bytes; at least 2 KiB. */
    int payloadBytesMax();
}
