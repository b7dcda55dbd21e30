package dev.banyan.bench.live.fetch;

import dev.banyan.bench.harness.Loopback;
import dev.banyan.bench.harness.Parallel;
import dev.banyan.bench.harness.Pause;
import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;

/** A TCP proxy on loopback that adds a round-trip time to each request. Bandwidth and connection setup are not affected. */
final class DelayingProxy implements AutoCloseable {
    private static final int BUFFER_BYTES = 128 * 1024;

    private final ServerSocketChannel listening = Loopback.listen();

    DelayingProxy(int targetPort, Duration roundTrip) throws IOException {
        Parallel.startDaemon(
                "proxy",
                () -> runQuietly(() -> {
                    while (listening.isOpen()) {
                        SocketChannel client = listening.accept().setOption(StandardSocketOptions.TCP_NODELAY, true);
                        SocketChannel server = Loopback.connect(targetPort);
                        Parallel.startDaemon("requests", () -> runQuietly(() -> copy(client, server, roundTrip)));
                        Parallel.startDaemon("responses", () -> runQuietly(() -> copy(server, client, Duration.ZERO)));
                    }
                }));
    }

    int port() throws IOException {
        return Loopback.port(listening);
    }

    private static void runQuietly(Parallel.Task work) {
        try {
            work.run();
        } catch (IOException e) {
            // Either side may close at any time. A real error fails the download, and with it the benchmark.
        }
    }

    private static void copy(SocketChannel from, SocketChannel to, Duration delay) throws IOException {
        try (from;
                to) {
            ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
            while (from.read(buffer.clear()) >= 0) {
                Pause.of(delay);
                buffer.flip();
                Loopback.writeAll(to, buffer);
            }
        }
    }

    @Override
    public void close() throws IOException {
        listening.close();
    }
}
