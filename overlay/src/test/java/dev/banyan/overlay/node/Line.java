package dev.banyan.overlay.node;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** A way to a port of this machine that can be cut and mended. */
final class Line implements AutoCloseable {
    private static final int PART_BYTES = 8192;

    private final Set<Socket> ends = ConcurrentHashMap.newKeySet();
    private final int from;
    private final int to;
    private final Consumer<String> gate;
    private ServerSocket entrance;

    /** @param from where it begins */
    Line(int from, int to) throws IOException {
        this(from, to, greeting -> {});
    }

    /** @param gate called with the dialler's first bytes before anything passes on that connection, its end too; may hold it up */
    Line(int from, int to, Consumer<String> gate) throws IOException {
        this.gate = gate;
        this.from = from;
        this.to = to;
        this.entrance = open();
    }

    /** Where it begins. */
    int port() {
        return from;
    }

    /** Ends what it passes on; nobody listens any more. */
    void cut() throws IOException {
        entrance.close();
        for (Socket end : ends) {
            end.close();
        }
    }

    void mend() throws IOException {
        entrance = open();
    }

    private ServerSocket open() throws IOException {
        ServerSocket opened = new ServerSocket();
        opened.setReuseAddress(true);
        opened.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), from));
        start(() -> accept(opened));
        return opened;
    }

    private void accept(ServerSocket opened) throws IOException {
        while (true) {
            Socket near = opened.accept();
            ends.add(near);
            start(() -> connect(near));
        }
    }

    /** Ends the connection if nobody listens there. */
    private void connect(Socket near) throws IOException {
        try (near;
                Socket far = new Socket(InetAddress.getLoopbackAddress(), to)) {
            ends.add(far);
            byte[] first = new byte[PART_BYTES];
            int length = Math.max(0, near.getInputStream().read(first));
            String greeting = new String(first, 0, length, StandardCharsets.ISO_8859_1);
            gate.accept(greeting);
            far.getOutputStream().write(first, 0, length);
            start(() -> pass(far, near, greeting));
            pass(near, far, greeting);
        }
    }

    private void pass(Socket one, Socket other, String greeting) throws IOException {
        try (one;
                other;
                InputStream in = one.getInputStream()) {
            other.setTcpNoDelay(true);
            byte[] part = new byte[PART_BYTES];
            for (int length = in.read(part); length >= 0; length = in.read(part)) {
                gate.accept(greeting);
                other.getOutputStream().write(part, 0, length);
            }
            gate.accept(greeting);
        } finally {
            ends.remove(one);
        }
    }

    private interface Work {
        void run() throws IOException;
    }

    private static void start(Work work) {
        Thread thread = new Thread(
                () -> {
                    try {
                        work.run();
                    } catch (IOException e) {
                        // An end was closed, which ends this.
                    }
                },
                "line");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        cut();
    }
}
