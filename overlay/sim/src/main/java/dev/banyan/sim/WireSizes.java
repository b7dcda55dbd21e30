package dev.banyan.sim;

import dev.banyan.overlay.bulk.coordinator.TransferMessage;
import dev.banyan.overlay.bulk.transfer.BulkFrame;
import dev.banyan.overlay.link.frame.LinkKind;
import dev.banyan.overlay.state.core.StateMessage;
import dev.banyan.tree.protocol.NodeId;

/** How long messages on links are that only the codecs of real nodes can measure: bytes of payload, without a frame's header. */
public interface WireSizes {
    /** A message of the transfer directory over a tree link. */
    int directory(TransferMessage message);

    /** A message about shared values over a tree link. */
    int state(StateMessage message);

    /** A control frame of a bulk link. */
    int bulk(BulkFrame frame);

    /**
     * A page of digests on a bulk link.
     *
     * @param digestBytes of its digests alone
     */
    int page(int digestBytes);

    /**
     * A chunk on a bulk link.
     *
     * @param fileBytes of the file alone
     */
    int chunk(int fileBytes);

    /** The first message of a dialler. */
    int hello(NodeId from, NodeId to, LinkKind kind);

    /** The acceptor's consent. */
    int welcome(NodeId from);

    /** The acceptor's refusal. */
    int refusal(NodeId from, String reason);
}
