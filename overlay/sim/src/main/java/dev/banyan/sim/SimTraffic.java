package dev.banyan.sim;

import dev.banyan.overlay.engine.bulk.coordinator.TransferMessage;
import dev.banyan.tree.protocol.NodeId;

/** Observes the transfer traffic that members receive. Called within the event that delivers the traffic. */
public interface SimTraffic {
    /** An observer that ignores all traffic. */
    SimTraffic IGNORED = (_, _, _) -> {};

    /** A chunk with {@code bytes} of payload has arrived. */
    void chunkArrived(NodeId from, NodeId to, int bytes);

    /** A control message about transfers has arrived from the member's parent or child in the distribution tree. */
    default void messageArrived(NodeId to, TransferMessage message) {}
}
