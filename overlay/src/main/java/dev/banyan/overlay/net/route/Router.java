package dev.banyan.overlay.net.route;

import dev.banyan.tree.protocol.NodeId;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Routes packets over one member's tree links. A packet climbs the tree until it reaches a node whose subtree contains the recipient, and
 * then descends. The packet records the links that it crosses, so a reply can retrace them. Confined to the group's event loop.
 */
public final class Router {
    /** The maximum total size of the packets queued for one link. Further packets are dropped. */
    static final int QUEUED_BYTES_MAX = 16 << 20;

    /**
     * The queued bytes to write whenever a link becomes writable, even if it is full again, so that live streams cannot
     * starve packets.
     */
    private static final int BATCH_BYTES = 32 << 10;

    /** This member's view of the tree. */
    public interface Tree {
        Optional<NodeId> parent();

        /** The child whose subtree contains a member. */
        Optional<NodeId> childTowards(NodeId member);

        /** The current incarnation of a member. */
        Optional<NodeId> member(String name);
    }

    /** An open tree link. */
    public interface Wire {
        /** Whether the link has room. If not, the link's owner must call {@link Router#linkWritable} once there is room again. */
        boolean isWritable();

        /** Writes a frame, whether or not the link has room. */
        void write(byte[] frame);
    }

    private static final class Neighbour {

        final NodeId peer;
        final Wire wire;
        /** Sent before {@link #bulk}, so that an acknowledgement does not wait behind a replay of stored messages. */
        final ArrayDeque<byte[]> urgent = new ArrayDeque<>(0);

        final ArrayDeque<byte[]> bulk = new ArrayDeque<>(0);
        int queuedBytes;
        /** Whether the peer has sent HELLO, which shows that it can route packets. */
        boolean helloReceived;

        Neighbour(NodeId peer, Wire wire) {

            this.peer = peer;
            this.wire = wire;
        }

        void send(byte[] frame, boolean isBulk) {
            if (queuedBytes + frame.length <= QUEUED_BYTES_MAX) {
                (isBulk ? bulk : urgent).add(frame);
                queuedBytes += frame.length;
                writeWhileWritable();
            }
        }

        void writeWhileWritable() {
            while (queuedBytes > 0 && wire.isWritable()) {
                writeNext();
            }
        }

        void writeBatch() {
            int bytesToLeaveQueued = Math.max(0, queuedBytes - BATCH_BYTES);
            while (queuedBytes > bytesToLeaveQueued) {
                writeNext();
            }
        }

        private void writeNext() {
            byte[] frame = (urgent.isEmpty() ? bulk : urgent).remove();
            queuedBytes -= frame.length;
            wire.write(frame);
        }
    }

    private final NodeId self;
    private final int frameBytesMax;
    private final Tree tree;
    private final PacketListener listener;
    private final Map<Integer, Neighbour> neighbours = new LinkedHashMap<>();

    /** @param frameBytesMax the longest frame that a link carries */
    public Router(NodeId self, int frameBytesMax, Tree tree, PacketListener listener) {
        this.self = self;
        this.frameBytesMax = frameBytesMax;
        this.tree = tree;
        this.listener = listener;
    }

    /** Registers a link and sends a HELLO packet on it. Call it before anything else is written to the link. */
    public void linkOpened(int link, NodeId peer, Wire wire) {
        neighbours.put(link, new Neighbour(peer, wire));
        wire.write(new Packet(Packet.HELLO, false, null, List.of(), List.of(), new byte[0]).encode());
    }

    /** Unregisters a link, and drops the packets queued for it. */
    public void linkClosed(int link) {
        neighbours.remove(link);
    }

    /** Whether packets wait for room on the link. */
    public boolean hasQueued(int link) {
        Neighbour neighbour = neighbours.get(link);
        return neighbour != null && neighbour.queuedBytes > 0;
    }

    /** Writes a batch of packets. Call {@link #resume} for the rest after other traffic has run. */
    public void linkWritable(int link) {
        Neighbour neighbour = neighbours.get(link);
        if (neighbour != null) {
            neighbour.writeBatch();
        }
    }

    /** Writes queued packets while the link has room. */
    public void resume(int link) {
        Neighbour neighbour = neighbours.get(link);
        if (neighbour != null) {
            neighbour.writeWhileWritable();
        }
    }

    /** Sends a packet that originates at this member. */
    public void send(Destination destination, byte[] payload, boolean bulk) {
        switch (destination) {
            case Destination.Path path ->
                followPath(new Packet(Packet.ALONG_PATH, bulk, null, path.links(), List.of(), payload));
            case Destination.Member member -> {
                NodeId to = tree.member(member.name()).orElse(null);
                Packet packet = new Packet(Packet.TO_MEMBER, bulk, to, List.of(), List.of(), payload);
                if (to == null) {
                    returnToSender(packet);
                } else {
                    routeToMember(packet, to, null);
                }
            }
        }
    }

    /**
     * Delivers or forwards a frame.
     *
     * @return false if this release does not know the kind of packet
     * @throws IOException if the frame is malformed
     */
    public boolean received(int link, byte[] frame) throws IOException {
        if (frame.length > 0 && (Byte.toUnsignedInt(frame[0]) & ~Packet.BULK) > Packet.NOT_FOUND) {
            return false;
        }
        Packet packet = Packet.decode(frame, link);
        Neighbour from = neighbours.get(link);
        if (from == null || packet.back().size() > Packet.HOPS_MAX) {
            return true;
        }
        NodeId to = packet.to();
        if (packet.kind() == Packet.HELLO) {
            from.helloReceived = true;
        } else if (to != null) {
            routeToMember(packet, to, from);
        } else {
            followPath(packet);
        }
        return true;
    }

    private void routeToMember(Packet packet, NodeId to, @Nullable Neighbour from) {
        if (to.equals(self)) {
            listener.received(new Destination.Path(packet.back()), packet.payload());
            return;
        }
        Neighbour next = neighbour(Optional.of(to));
        if (next == null) {
            next = neighbour(tree.childTowards(to));
        }
        if (next == null || next == from) {
            // Also try the parent if the packet came from the child that should lead to the member, because the member
            // may have left that child's subtree.
            next = neighbour(tree.parent());
        }
        if (next == null || next == from || !next.helloReceived) {
            returnToSender(packet);
        } else {
            forward(next, packet);
        }
    }

    private @Nullable Neighbour neighbour(Optional<NodeId> peer) {
        for (Neighbour neighbour : neighbours.values()) {
            if (neighbour.peer.equals(peer.orElse(null))) {
                return neighbour;
            }
        }
        return null;
    }

    private void returnToSender(Packet packet) {
        byte[] payloadStart =
                Arrays.copyOf(packet.payload(), Math.min(packet.payload().length, PacketListener.RETURNED_BYTES));
        followPath(new Packet(Packet.NOT_FOUND, false, null, packet.back(), List.of(), payloadStart));
    }

    private void followPath(Packet packet) {
        List<Integer> ahead = packet.ahead();
        if (!ahead.isEmpty()) {
            Neighbour next = neighbours.get(ahead.getFirst());
            if (next != null) {
                List<Integer> rest = ahead.subList(1, ahead.size());
                forward(next, new Packet(packet.kind(), packet.bulk(), null, rest, packet.back(), packet.payload()));
            }
        } else if (packet.kind() == Packet.ALONG_PATH) {
            listener.received(new Destination.Path(packet.back()), packet.payload());
        } else {
            listener.undeliverable(packet.payload());
        }
    }

    private void forward(Neighbour next, Packet packet) {
        byte[] frame = packet.encode();
        if (frame.length <= frameBytesMax) {
            next.send(frame, packet.bulk());
        }
    }
}
