package dev.banyan.overlay.net.route;

import dev.banyan.tree.protocol.NodeId;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A routed packet, which fills one frame. See {@code protocol.md} for the format.
 *
 * @param bulk whether the packet has low priority
 * @param to the recipient of a {@link #TO_MEMBER} packet; null for other kinds
 * @param ahead the links still to be followed, if the packet follows a recorded path
 * @param back the links that lead back to the packet's sender
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
record Packet(int kind, boolean bulk, @Nullable NodeId to, List<Integer> ahead, List<Integer> back, byte[] payload) {
    /** The first frame after the handshake. Release 0.3.0 routes nothing to a neighbour that starts with another. */
    static final int HELLO = 0;

    static final int TO_MEMBER = 1;
    static final int ALONG_PATH = 2;
    /** A packet that carries the start of an undeliverable packet's payload back to its sender. */
    static final int NOT_FOUND = 3;

    /** The bit of the encoded {@code kind} that marks a low-priority packet, which other packets may overtake. */
    static final int BULK = 0x40;

    /** The hop limit, which ends routing loops. */
    static final int HOPS_MAX = 255;

    byte[] encode() {
        byte[] name = to == null ? new byte[0] : to.name().getBytes(StandardCharsets.UTF_8);
        byte[] address = to == null ? new byte[0] : to.address().getBytes(StandardCharsets.UTF_8);
        int recipientBytes = to == null ? 0 : Long.BYTES + 2 * Short.BYTES + name.length + address.length;
        ByteBuffer out =
                ByteBuffer.allocate(3 + Integer.BYTES * (ahead.size() + back.size()) + recipientBytes + payload.length);
        out.put((byte) (bulk ? kind | BULK : kind)).put((byte) ahead.size());
        ahead.forEach(out::putInt);
        out.put((byte) back.size());
        back.forEach(out::putInt);
        if (to != null) {
            out.putLong(to.incarnation());
            out.putShort((short) name.length).put(name);
            out.putShort((short) address.length).put(address);
        }
        return out.put(payload).array();
    }

    /** Decodes a frame, and adds the link on which it arrived to the return path. */
    static Packet decode(byte[] frame, int link) throws IOException {
        try {
            ByteBuffer in = ByteBuffer.wrap(frame);
            int kindAndBulkBit = Byte.toUnsignedInt(in.get());
            int kind = kindAndBulkBit & ~BULK;
            List<Integer> ahead = readLinks(in);
            List<Integer> back = readLinks(in);
            back.add(0, link);
            NodeId to = null;
            if (kind == TO_MEMBER) {
                long incarnation = in.getLong();
                to = new NodeId(readText(in), incarnation, readText(in));
            }
            return new Packet(kind, kindAndBulkBit != kind, to, ahead, back, readBytes(in, in.remaining()));
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            throw new IOException("a routed packet of " + frame.length + " bytes is malformed", e);
        }
    }

    private static List<Integer> readLinks(ByteBuffer in) {
        List<Integer> links = new ArrayList<>();
        for (int left = Byte.toUnsignedInt(in.get()); left > 0; left--) {
            links.add(in.getInt());
        }
        return links;
    }

    private static String readText(ByteBuffer in) {
        return new String(readBytes(in, Short.toUnsignedInt(in.getShort())), StandardCharsets.UTF_8);
    }

    private static byte[] readBytes(ByteBuffer in, int count) {
        byte[] bytes = new byte[count];
        in.get(bytes);
        return bytes;
    }
}
