package dev.banyan.overlay;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/** Passes connections to a port of loopback on to another one, and can hold up or spoil what the server sends. */
public final class Forwarder implements AutoCloseable {
    private static final int PART_BYTES = 16 * 1024;

    private final ServerSocket listening;
    private final int to;
    private final long holdAt;
    private final long flipAt;
    private final Predicate<InetAddress> admits;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final CountDownLatch released = new CountDownLatch(1);
    /** What servers have sent, over all connections. */
    private final AtomicLong passedBytes = new AtomicLong();

    private Forwarder(int port, int to, long holdAt, long flipAt, Predicate<InetAddress> admits) throws IOException {
        this.admits = admits;
        this.listening = new ServerSocket(port, 50, InetAddress.getLoopbackAddress());
        this.to = to;
        this.holdAt = holdAt;
        this.flipAt = flipAt;
        threads.execute(this::accept);
    }

    /** One that passes on no more than so many bytes from the server on each connection, until it is released. */
    public static Forwarder holdingAt(long bytes, int port, int to) throws IOException {
        return new Forwarder(port, to, bytes, Long.MAX_VALUE, any -> true);
    }

    /** One that changes a bit of the byte behind so many from the server. */
    public static Forwarder spoiling(long byteAt, int port, int to) throws IOException {
        return new Forwarder(port, to, Long.MAX_VALUE, byteAt, any -> true);
    }

    /** A firewall: closes connections from any other address. */
    public static Forwarder onlyFrom(InetAddress client, int port, int to) throws IOException {
        return new Forwarder(port, to, Long.MAX_VALUE, Long.MAX_VALUE, client::equals);
    }

    /** How much has come from the server. */
    public long passedBytes() {
        return passedBytes.get();
    }

    /** Nothing is held any more. */
    public void release() {
        released.countDown();
    }

    private void accept() {
        try {
            while (true) {
                Socket client = listening.accept();
                if (!admits.test(client.getInetAddress())) {
                    client.close();
                    continue;
                }
                Socket server = new Socket(InetAddress.getLoopbackAddress(), to);
                sockets.addAll(List.of(client, server));
                threads.execute(() -> pass(client, server, false));
                threads.execute(() -> pass(server, client, true));
            }
        } catch (IOException e) {
            // Closed.
        }
    }

    private void pass(Socket from, Socket into, boolean fromServer) {
        try (from;
                into) {
            InputStream in = from.getInputStream();
            OutputStream out = into.getOutputStream();
            byte[] part = new byte[PART_BYTES];
            long passed = 0;
            for (int length = in.read(part); length >= 0; length = in.read(part)) {
                passed += length;
                if (fromServer) {
                    look(part, length, passed);
                }
                out.write(part, 0, length);
            }
        } catch (IOException | InterruptedException e) {
            // One of both ends is gone, and with it the other.
        }
    }

    private void look(byte[] part, int length, long passed) throws InterruptedException {
        long end = passedBytes.addAndGet(length);
        if (passed > holdAt) {
            released.await();
        }
        long at = flipAt - (end - length);
        if (at >= 0 && at < length) {
            part[(int) at] ^= 1;
        }
    }

    @Override
    public void close() throws IOException {
        release();
        listening.close();
        for (Socket socket : sockets) {
            socket.close();
        }
        threads.shutdownNow();
    }
}
