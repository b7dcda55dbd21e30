package dev.banyan.sim;

import dev.banyan.overlay.engine.bulk.coordinator.TransferMessage;
import dev.banyan.overlay.engine.bulk.transfer.BulkFrame;
import dev.banyan.overlay.engine.live.LiveCodec;
import dev.banyan.overlay.engine.live.LiveFrameSize;
import dev.banyan.overlay.engine.live.core.LiveFrame;
import dev.banyan.overlay.engine.state.core.StateMessage;
import dev.banyan.overlay.group.seed.core.SeedMessage;
import dev.banyan.overlay.net.link.frame.Frame;
import dev.banyan.overlay.net.link.frame.LinkKind;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeMessage;
import dev.banyan.tree.protocol.WireBytes;
import dev.banyan.tree.sim.SimCategories;
import java.util.List;
import java.util.Optional;

/** The messages between simulated nodes. Most are envelopes for the messages of the real protocols. */
sealed interface SimWire {
    /** Bytes of a frame's header on a link. */
    int FRAME_HEADER_BYTES = Frame.HEADER_BYTES;

    /** Index of control traffic in {@link #CATEGORIES}. */
    int CONTROL = 0;

    /** Index of payload in {@link #CATEGORIES}. */
    int PAYLOAD = 1;

    /** Classifies the data of files and streams as payload, and everything else as control traffic. */
    SimCategories CATEGORIES = new SimCategories(
            List.of("control", "payload"),
            message -> message instanceof Chunk || message instanceof LiveData ? PAYLOAD : CONTROL);

    /** A tree protocol's message, sent as a datagram. A restarted node discards mail addressed to its old ID. */
    record Mail(NodeId from, NodeId to, TreeMessage message) implements SimWire {
        /** The approximate overhead of a message on a mail link: the frame header, the group and TLS. */
        static final int OVERHEAD_BYTES = 32;

        int bytes(WireSizes sizes) {
            return OVERHEAD_BYTES + WireBytes.RECORD + from.wireBytes() + to.wireBytes() + sizes.treeMessage(message);
        }
    }

    /** A message to or from a seed node. It has no recipient ID, so a restarted node still accepts it. */
    record Seed(NodeId from, SeedMessage message) implements SimWire {
        /** The estimated size of all fields of the message except its list of members. */
        private static final int OTHER_BYTES = 64;

        int bytes() {
            List<NodeId> members = List.of();
            if (message instanceof SeedMessage.Introduce request) {
                members = request.members();
            } else if (message instanceof SeedMessage.Introduction response) {
                members = response.members();
            }
            return FRAME_HEADER_BYTES + OTHER_BYTES + WireBytes.of(members, NodeId::wireBytes);
        }
    }

    /** A seed's test of whether a node is reachable. It arrives only if the seed can dial the node. */
    record DialBack(NodeId from) implements SimWire {
        static final int BYTES = FRAME_HEADER_BYTES + 64;
    }

    /**
     * The first message on a link, sent by the node that opens it.
     *
     * @param request a request to become the peer's child in the tree; empty if the peer has already reserved a slot
     *     for the sender, or if this is not a tree link
     */
    record Hello(NodeId from, NodeId to, LinkKind kind, Optional<TreeMessage> request) implements SimWire {
        /** Creates a hello without a request. */
        Hello(NodeId from, NodeId to, LinkKind kind) {
            this(from, to, kind, Optional.empty());
        }
    }

    /** A ping with its send time, or the reply that echoes that time. */
    record Ping(long sentNanos, boolean echo) implements SimWire {
        static final int BYTES = FRAME_HEADER_BYTES + 8;
    }

    /** A transfer coordinator's message, such as an announcement, on a tree link. */
    record Coordination(TransferMessage message) implements SimWire {}

    /** A message about the tables that all members replicate, on a tree link. */
    record State(StateMessage message) implements SimWire {}

    /** A control frame on a bulk link. */
    record Control(BulkFrame frame) implements SimWire {}

    /** A digest page (the digests of consecutive chunks) on a bulk link. */
    record Page(int page, int bytes) implements SimWire {}

    /** A chunk on a bulk link; {@code corrupt} if it will fail verification. */
    record Chunk(int index, int bytes, boolean corrupt) implements SimWire {}

    /** A control frame of live streams, on a tree link. */
    record Live(LiveFrame frame) implements SimWire {
        int bytes() {
            return FRAME_HEADER_BYTES + LiveFrameSize.of(frame);
        }
    }

    /** Data of a live stream from the offset {@code from}, on a tree link. {@code alias} identifies the stream on that link. */
    record LiveData(int alias, long from, int bytes) implements SimWire {
        int wireBytes() {
            return FRAME_HEADER_BYTES + LiveCodec.DATA_HEADER_BYTES + bytes;
        }
    }
}
