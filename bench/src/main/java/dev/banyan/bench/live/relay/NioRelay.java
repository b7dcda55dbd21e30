package dev.banyan.bench.live.relay;

import dev.banyan.bench.harness.Loopback;
import dev.banyan.bench.harness.Parallel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** The cheapest relay on the JVM: one thread, blocking channels, one direct buffer and no framing. */
final class NioRelay implements SocketChain.Relay {
    private static final int BUFFER_BYTES = 256 * 1024;

    private final ServerSocketChannel server = Loopback.listen();
    private final List<SocketChannel> children = new CopyOnWriteArrayList<>();

    NioRelay() throws IOException {
        Parallel.startDaemon("relay", this::relay);
    }

    @Override
    public int port() throws IOException {
        return Loopback.port(server);
    }

    @Override
    public void connect(int port) throws IOException {
        children.add(Loopback.connect(port));
    }

    private void relay() throws IOException {
        try (SocketChannel parent = server.accept()) {
            ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
            while (parent.read(buffer) >= 0) {
                buffer.flip();
                for (SocketChannel child : children) {
                    buffer.rewind();
                    Loopback.writeAll(child, buffer);
                }
                buffer.clear();
            }
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
        for (SocketChannel child : children) {
            child.close();
        }
    }
}
