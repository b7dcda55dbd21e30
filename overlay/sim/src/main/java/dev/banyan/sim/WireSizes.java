package dev.banyan.sim;

import dev.banyan.overlay.engine.bulk.coordinator.TransferMessage;
import dev.banyan.overlay.engine.bulk.transfer.BulkFrame;
import dev.banyan.overlay.engine.state.core.StateMessage;
import dev.banyan.overlay.net.link.frame.LinkKind;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeMessage;

/**
 * The payload sizes of messages, in bytes without the frame header. Decouples the simulated node from the real codecs.
 */
public interface WireSizes {
    /** The size of a message of a tree protocol. */
    int treeMessage(TreeMessage message);

    /** The size of a control message about file transfers. */
    int transferMessage(TransferMessage message);

    /** The size of a message about the tables that all members replicate. */
    int state(StateMessage message);

    /** The size of a control frame on a bulk link, which carries the chunks of a file. */
    int bulk(BulkFrame frame);

    /** The size of a page of chunk digests with this many bytes of digests and checksums. */
    int page(int digestBytes);

    /** The size of a chunk with this many bytes of file data. */
    int chunk(int dataBytes);

    /** The size of the message that requests a new link. */
    int hello(NodeId from, NodeId to, LinkKind kind);

    /** The size of the response that accepts a link. */
    int welcome(NodeId from);

    /** The size of the response that refuses a link. */
    int refusal(NodeId from, String reason);
}
