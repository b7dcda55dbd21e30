package dev.banyan.sim;

import dev.banyan.overlay.bulk.coordinator.TransferMessage;
import dev.banyan.tree.protocol.NodeId;

/** Hears what simulated members receive of transfers; called within the event that causes it. */
public interface SimTraffic {
    /** Looks at nothing. */
    SimTraffic UNSEEN = (from, to, bytes) -> {};

    /** A chunk with that payload has arrived. */
    void chunk(NodeId from, NodeId to, int bytes);

    /** A message about transfers has arrived over a tree link. */
    default void message(NodeId to, TransferMessage message) {}
}
