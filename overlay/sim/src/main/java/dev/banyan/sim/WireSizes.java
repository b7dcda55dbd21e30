package dev.banyan.sim;

import dev.banyan.overlay.engine.bulk.coordinator.TransferMessage;
import dev.banyan.overlay.engine.bulk.transfer.BulkFrame;
import dev.banyan.overlay.engine.state.core.StateMessage;
import dev.banyan.overlay.net.link.frame.LinkKind;
import dev.banyan.tree.protocol.NodeId;

/**
 * Gives the simulator the encoded sizes of messages, where computing them requires the codecs that real nodes use. All
 * sizes are payload bytes, without the frame header. A <em>link</em> is a connection between two nodes; a <em>bulk
 * link</em> carries the data of one file transfer.
 */
public interface WireSizes {
    /**
     * The size of a control message about file transfers, such as the announcement of a transfer or a member's report
     * of its progress.
     */
    int directory(TransferMessage message);

    /** The size of a message about the tables that all members replicate. */
    int state(StateMessage message);

    /** The size of a control frame on a bulk link. */
    int bulk(BulkFrame frame);

    /**
     * The size of a digest page (the digests of a range of chunks) on a bulk link.
     *
     * @param digestBytes the size of the page's content
     */
    int page(int digestBytes);

    /**
     * The size of a chunk on a bulk link.
     *
     * @param fileBytes the size of the file data in the chunk
     */
    int chunk(int fileBytes);

    /** The size of the message that requests a new link. */
    int hello(NodeId from, NodeId to, LinkKind kind);

    /** The size of the response that accepts a link. */
    int welcome(NodeId from);

    /** The size of the response that refuses a link. */
    int refusal(NodeId from, String reason);
}
