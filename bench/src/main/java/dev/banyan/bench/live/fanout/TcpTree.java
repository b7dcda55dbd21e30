package dev.banyan.bench.live.fanout;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.bench.harness.JsonTrees;
import dev.banyan.bench.harness.Loopback;
import dev.banyan.bench.harness.Parallel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The baseline: a fixed tree of blocking sockets with length-prefixed messages. Each member forwards the bytes that it reads,
 * and then delivers the messages in them. There is no repair or acknowledgement, and one slow member stalls all.
 */
public final class TcpTree implements Peer {
    private static final int BUFFER_BYTES = 256 * 1024;
    private static final int BATCH_BYTES = 64 * 1024;
    private static final int LENGTH_BYTES = Integer.BYTES;

    private final List<SocketChannel> children = new ArrayList<>();
    private ByteBuffer batch = ByteBuffer.allocateDirect(0);
    private @Nullable ServerSocketChannel server;
    private @Nullable SocketChannel parent;
    private @Nullable Setup setup;
    private @Nullable Receiver receiver;

    @Override
    public JsonNode open(Setup setup, JsonNode publisherContact, Receiver receiver) throws IOException {
        this.setup = setup;
        this.receiver = receiver;
        batch = ByteBuffer.allocateDirect(Math.max(BATCH_BYTES, LENGTH_BYTES + setup.sizeBytes()));
        server = ServerSocketChannel.open().bind(new InetSocketAddress(setup.host(), 0));
        return JsonTrees.object().put("host", setup.host()).put("port", Loopback.port(server));
    }

    @Override
    public void connect(List<JsonNode> contacts) throws IOException {
        Setup ownSetup = Objects.requireNonNull(setup);
        ServerSocketChannel listening = Objects.requireNonNull(server);
        if (!ownSetup.publishes()) {
            JsonNode parentContact = contacts.get((ownSetup.index() - 1) / ownSetup.fanOut());
            parent = SocketChannel.open(new InetSocketAddress(
                            parentContact.path("host").asText(),
                            parentContact.path("port").asInt()))
                    .setOption(StandardSocketOptions.TCP_NODELAY, true);
        }
        int firstChild = ownSetup.index() * ownSetup.fanOut() + 1;
        for (int child = firstChild; child < firstChild + ownSetup.fanOut() && child < contacts.size(); child++) {
            children.add(listening.accept());
        }
        if (parent != null) {
            SocketChannel parentChannel = parent;
            Parallel.startDaemon("relay", () -> relay(parentChannel));
        }
    }

    private void relay(SocketChannel parentChannel) throws IOException {
        Receiver target = Objects.requireNonNull(receiver);
        ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES + batch.capacity());
        int forwardedBytes = 0; // the buffered bytes of an incomplete message, already forwarded
        while (parentChannel.read(buffer) >= 0) {
            buffer.flip();
            for (SocketChannel child : children) {
                buffer.position(forwardedBytes);
                Loopback.writeAll(child, buffer);
            }
            buffer.position(0);
            deliver(buffer, target);
            forwardedBytes = buffer.remaining();
            buffer.compact();
        }
    }

    private static void deliver(ByteBuffer buffer, Receiver target) {
        while (buffer.remaining() >= LENGTH_BYTES) {
            int length = buffer.getInt(buffer.position());
            if (buffer.remaining() < LENGTH_BYTES + length) {
                return;
            }
            target.received(buffer, buffer.position() + LENGTH_BYTES);
            buffer.position(buffer.position() + LENGTH_BYTES + length);
        }
    }

    @Override
    public void publish(ByteBuffer message) throws IOException {
        if (batch.remaining() < LENGTH_BYTES + message.remaining()) {
            flush();
        }
        batch.putInt(message.remaining()).put(message);
    }

    @Override
    public void flush() throws IOException {
        batch.flip();
        for (SocketChannel child : children) {
            batch.rewind();
            Loopback.writeAll(child, batch);
        }
        batch.clear();
    }

    @Override
    public void close() throws IOException {
        if (server != null) {
            server.close();
        }
        if (parent != null) {
            parent.close();
        }
        for (SocketChannel child : children) {
            child.close();
        }
    }
}
