package dev.banyan.bench.live.relay;

import dev.banyan.bench.harness.Loopback;
import dev.banyan.bench.harness.Parallel;
import dev.banyan.bench.live.MessageLayout;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import org.jspecify.annotations.Nullable;

/**
 * Writes messages to a socket as fast as the socket accepts them. Small messages are batched, so that the receiving
 * relay can read many at once, which minimises its cost per message.
 */
final class SocketSource implements Chain.Source, AutoCloseable {
    private static final int BATCH_BYTES = 64 * 1024;

    private final SocketChannel channel;
    private @Nullable Thread sender;
    private volatile boolean stopped;
    private long nextMessageNumber;

    SocketSource(int port) throws IOException {
        channel = Loopback.connect(port);
    }

    @Override
    public void startSending(int size) {
        stopped = false;
        int count = Math.max(1, BATCH_BYTES / size);
        ByteBuffer messages = ByteBuffer.allocateDirect(count * size);
        sender = Parallel.startDaemon("source", () -> sendUntilStopped(messages, count, size));
    }

    private void sendUntilStopped(ByteBuffer messages, int count, int size) throws IOException {
        while (!stopped) {
            messages.clear();
            long now = System.nanoTime();
            for (int i = 0; i < count; i++) {
                MessageLayout.write(messages, i * size, nextMessageNumber++, now);
            }
            Loopback.writeAll(channel, messages);
        }
    }

    @Override
    public void stop() throws InterruptedException {
        stopped = true;
        if (sender != null) {
            sender.join();
        }
    }

    @Override
    public void close() throws IOException {
        stopped = true;
        channel.close();
    }
}
