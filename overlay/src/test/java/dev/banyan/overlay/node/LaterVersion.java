package dev.banyan.overlay.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import dev.banyan.overlay.net.link.frame.LinkKind;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The links of some nodes pass through here. What chosen nodes say on them becomes what nodes of a later version would say: each message has
 * one more field, and messages of kinds that nobody knows come in between.
 */
final class LaterVersion implements AutoCloseable {
    private static final int TREE = 16;
    private static final int TRANSFER = 17;
    private static final int LIVE = 18;
    private static final int FOR_ROOT = 19;
    private static final int FOR_ALL = 20;
    private static final int BULK_CONTROL_FIRST = 32;
    private static final int PAGE = 38;
    private static final int BULK_CONTROL_LAST = 47;
    private static final int HAVE_MAP = 49;

    /** A message for others than the neighbour, as it went over one link. */
    record Wide(String from, String to, String message) {}

    private final CBORMapper cbor = new CBORMapper();
    private final Set<String> later = ConcurrentHashMap.newKeySet();
    private final Set<Wide> seen = ConcurrentHashMap.newKeySet();
    private final List<ServerSocket> entrances = new ArrayList<>();
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();

    /** Opens the way to a node's links; returns the port where others dial it. */
    int inFrontOf(String node, int port) throws IOException {
        ServerSocket entrance = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        entrances.add(entrance);
        start(() -> {
            while (true) {
                Socket near = entrance.accept();
                sockets.add(near);
                start(() -> connect(near, node, port));
            }
        });
        return entrance.getLocalPort();
    }

    /** From now on that node is of a later version. */
    void upgrade(String node) {
        later.add(node);
    }

    /** Messages for others than the neighbour that have gone over links. */
    Set<Wide> seen() {
        return seen;
    }

    private void connect(Socket near, String owner, int port) throws IOException {
        Socket far = new Socket(InetAddress.getLoopbackAddress(), port);
        sockets.add(far);
        DataInputStream in = new DataInputStream(near.getInputStream());
        byte[] hello = new byte[in.readInt()];
        in.readFully(hello);
        // A type, four magic bytes, a map.
        JsonNode fields = cbor.readTree(Arrays.copyOfRange(hello, 5, hello.length));
        String dialler = fields.path("from").path("name").textValue();
        boolean isMail = fields.path("group").textValue().equals(LinkKind.Mail.NO_GROUP);
        write(far.getOutputStream(), hello);
        start(() -> pump(new DataInputStream(far.getInputStream()), near, owner, dialler, isMail));
        pump(in, far, dialler, owner, isMail);
    }

    private void pump(DataInputStream in, Socket to, String from, String receiver, boolean isMail) throws IOException {
        try (to) {
            OutputStream out = to.getOutputStream();
            boolean told = false;
            while (true) {
                byte[] frame = new byte[in.readInt()];
                in.readFully(frame);
                int type = frame[0];
                if (type == FOR_ROOT || type == FOR_ALL) {
                    seen.add(new Wide(
                            from,
                            receiver,
                            new String(
                                    frame, 1 + Long.BYTES, frame.length - 1 - Long.BYTES, StandardCharsets.US_ASCII)));
                }
                if (isMail) {
                    frame = later.contains(from) && type == TREE ? longerMail(frame) : frame;
                } else if (later.contains(from) && type >= TREE) {
                    if (!told) {
                        told = true;
                        tellNews(out, type, from);
                    }
                    frame = longer(frame);
                }
                write(out, frame);
            }
        }
    }

    private void tellNews(OutputStream out, int type, String from) throws IOException {
        if (type >= BULK_CONTROL_FIRST) {
            write(out, new byte[] {BULK_CONTROL_LAST, 1, 2, 3});
            return;
        }
        write(out, message(TREE, "A.Later"));
        write(out, message(TRANSFER, "T.Later"));
        write(out, new byte[] {LIVE, 99, 1});
        write(out, new byte[] {23});
        write(out, wide(FOR_ROOT, "to the root from " + from));
        write(out, wide(FOR_ALL, "to all from " + from));
    }

    private byte[] message(int type, String kind) throws IOException {
        ArrayNode message = cbor.createArrayNode().add(kind);
        message.addArray().add(7);
        return framed(type, message);
    }

    private static byte[] wide(int type, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.US_ASCII);
        return ByteBuffer.allocate(1 + Long.BYTES + bytes.length)
                .put((byte) type)
                .putLong(text.hashCode())
                .put(bytes)
                .array();
    }

    /** The message follows the type, the group's name and two incarnations. */
    private byte[] longerMail(byte[] frame) throws IOException {
        int start = 2 + frame[1] + 2 * Long.BYTES;
        JsonNode message = cbor.readTree(Arrays.copyOfRange(frame, start, frame.length));
        ((ArrayNode) message.get(1)).add("later");
        byte[] bytes = cbor.writeValueAsBytes(message);
        return ByteBuffer.allocate(start + bytes.length)
                .put(frame, 0, start)
                .put(bytes)
                .array();
    }

    private byte[] longer(byte[] frame) throws IOException {
        int type = frame[0];
        if (type == TREE || type == TRANSFER) {
            JsonNode message = cbor.readTree(Arrays.copyOfRange(frame, 1, frame.length));
            ((ArrayNode) message.get(1)).add("later");
            return framed(type, message);
        }
        boolean grows = type == LIVE
                || (type >= BULK_CONTROL_FIRST && type <= BULK_CONTROL_LAST && type != PAGE)
                || type == HAVE_MAP;
        return grows ? Arrays.copyOf(frame, frame.length + 1) : frame;
    }

    private byte[] framed(int type, JsonNode message) throws IOException {
        byte[] bytes = cbor.writeValueAsBytes(message);
        return ByteBuffer.allocate(1 + bytes.length).put((byte) type).put(bytes).array();
    }

    private static void write(OutputStream out, byte[] frame) throws IOException {
        out.write(ByteBuffer.allocate(Integer.BYTES + frame.length)
                .putInt(frame.length)
                .put(frame)
                .array());
    }

    private interface Task {
        void run() throws IOException;
    }

    /** Ends with the connection that it serves. */
    private static void start(Task task) {
        Thread thread = new Thread(
                () -> {
                    try {
                        task.run();
                    } catch (IOException e) {
                        // One end has closed it, or the test is over.
                    }
                },
                "later-version");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        for (ServerSocket entrance : entrances) {
            entrance.close();
        }
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
