package dev.banyan.bench.live.relay;

import dev.banyan.bench.harness.Loopback;
import dev.banyan.bench.harness.Parallel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;

/** Counts the bytes of one incoming connection. */
final class SocketLeaf implements Chain.Leaf, AutoCloseable {
    private static final int READ_BYTES = 256 * 1024;

    private final ServerSocketChannel server = Loopback.listen();
    private volatile long bytes;

    SocketLeaf() throws IOException {
        Parallel.startDaemon("leaf", this::read);
    }

    int port() throws IOException {
        return Loopback.port(server);
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // only one thread writes; volatile publishes the count
    private void read() throws IOException {
        try (SocketChannel parent = server.accept()) {
            ByteBuffer buffer = ByteBuffer.allocateDirect(READ_BYTES);
            for (int read = parent.read(buffer); read >= 0; read = parent.read(buffer.clear())) {
                bytes += read;
            }
        }
    }

    @Override
    public long receivedBytes() {
        return bytes;
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
