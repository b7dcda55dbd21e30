package dev.banyan.sim;

import dev.banyan.overlay.bulk.coordinator.TransferMessage;
import dev.banyan.overlay.bulk.transfer.BulkFrame;
import dev.banyan.overlay.link.frame.Frame;
import dev.banyan.overlay.link.frame.LinkKind;
import dev.banyan.overlay.live.LiveCodec;
import dev.banyan.overlay.live.LiveFrameSize;
import dev.banyan.overlay.live.core.LiveFrame;
import dev.banyan.overlay.seed.core.SeedMessage;
import dev.banyan.overlay.state.core.StateMessage;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeMessage;
import dev.banyan.tree.protocol.WireBytes;
import dev.banyan.tree.sim.SimCategories;
import java.util.List;
import java.util.Optional;

/** What simulated nodes say to each other around the messages of the cores. */
sealed interface SimWire {
    /** Bytes of a frame's header on a link. */
    int FRAME_BYTES = Frame.HEADER_BYTES;

    /** Index of control traffic in {@link #CATEGORIES}. */
    int CONTROL = 0;

    /** Index of payload in {@link #CATEGORIES}. */
    int PAYLOAD = 1;

    /** Tells the bytes of files and streams from all the rest. */
    SimCategories CATEGORIES = new SimCategories(
            List.of("control", "payload"),
            message -> message instanceof Chunk || message instanceof LiveData ? PAYLOAD : CONTROL);

    /** A tree message over the control channel, in its envelope; it is for one life of the recipient alone. */
    record Mail(NodeId from, NodeId to, TreeMessage message) implements SimWire {
        /**
         * What Artery puts around mail: 4 bytes of length and a header of 28. The texts in that header, such as the recipient's path, become
         * numbers once the peer has been told them.
         */
        static final int ARTERY_BYTES = 4 + 28;

        int bytes() {
            return ARTERY_BYTES + WireBytes.RECORD + from.wireBytes() + to.wireBytes() + message.wireBytes();
        }
    }

    /** A message to or from a seed, for whichever incarnation runs at the address. */
    record Seed(NodeId from, SeedMessage message) implements SimWire {
        /** An estimate for all fields except the members. */
        private static final int OTHER_BYTES = 64;

        int bytes() {
            List<NodeId> members = List.of();
            if (message instanceof SeedMessage.Introduce request) {
                members = request.members();
            } else if (message instanceof SeedMessage.Introduction response) {
                members = response.members();
            }
            return FRAME_BYTES + OTHER_BYTES + WireBytes.of(members, NodeId::wireBytes);
        }
    }

    /** A seed's test connection. It arrives only if the seed can dial the node. */
    record DialBack(NodeId from) implements SimWire {
        static final int BYTES = FRAME_BYTES + 64;
    }

    /**
     * The first message of a dialler.
     *
     * @param request asks for a slot in the tree, if there is no reservation
     */
    record Hello(NodeId from, NodeId to, LinkKind kind, Optional<TreeMessage> request) implements SimWire {
        /** Without a request. */
        Hello(NodeId from, NodeId to, LinkKind kind) {
            this(from, to, kind, Optional.empty());
        }
    }

    /** A ping that carries its time, or its echo. */
    record Ping(long sentNanos, boolean echo) implements SimWire {
        static final int BYTES = FRAME_BYTES + 8;
    }

    /** What a transfer directory says to the neighbour's, over the tree link. */
    record Directory(TransferMessage message) implements SimWire {}

    /** What neighbours say about shared values, over the tree link. */
    record State(StateMessage message) implements SimWire {}

    /** A control frame of a bulk link. */
    record Control(BulkFrame frame) implements SimWire {}

    /** A page of digests on a bulk link. */
    record Page(int page, int bytes) implements SimWire {}

    /**
     * A chunk on a bulk link.
     *
     * @param corrupt its bytes are not those of the file
     */
    record Chunk(int index, int bytes, boolean corrupt) implements SimWire {}

    /** What two neighbours say about live streams, over the tree link. */
    record Live(LiveFrame frame) implements SimWire {
        int bytes() {
            return FRAME_BYTES + LiveFrameSize.of(frame);
        }
    }

    /** Bytes of a live stream, over the tree link. */
    record LiveData(int alias, long from, int bytes) implements SimWire {
        int wireBytes() {
            return FRAME_BYTES + LiveCodec.DATA_HEADER_BYTES + bytes;
        }
    }
}
