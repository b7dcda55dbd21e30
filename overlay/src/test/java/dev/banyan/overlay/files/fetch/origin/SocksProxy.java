package dev.banyan.overlay.files.fetch.origin;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** A SOCKS5 proxy that connects all clients to one port on loopback, and forbids other ports. */
final class SocksProxy implements AutoCloseable {
    final List<String> hosts = new CopyOnWriteArrayList<>();

    private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final int port;
    private final String login;

    /** @param login empty if none is required */
    SocksProxy(int port, String login) throws IOException {
        this.port = port;
        this.login = login;
        var _ = threads.submit(this::serve);
    }

    String authority() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    private long serve() throws IOException {
        try (Socket client = listener.accept()) {
            var _ = threads.submit(this::serve);
            DataInputStream in = new DataInputStream(client.getInputStream());
            OutputStream out = client.getOutputStream();
            in.skipNBytes(1);
            field(in);
            out.write(new byte[] {5, (byte) (login.isEmpty() ? 0 : 2)});
            if (!login.isEmpty()) {
                in.skipNBytes(1);
                out.write(new byte[] {1, (byte) (login.equals(field(in) + ":" + field(in)) ? 0 : 1)});
            }
            in.skipNBytes(3);
            hosts.add(
                    in.read() == 3
                            ? field(in)
                            : InetAddress.getByAddress(in.readNBytes(4)).getHostAddress());
            out.write(new byte[] {5, (byte) (in.readUnsignedShort() == port ? 0 : 2), 0, 1, 0, 0, 0, 0, 0, 0});
            try (Socket server = new Socket(InetAddress.getLoopbackAddress(), port)) {
                var _ = threads.submit(() -> server.getInputStream().transferTo(out));
                return in.transferTo(server.getOutputStream());
            }
        }
    }

    private static String field(DataInputStream in) throws IOException {
        return new String(in.readNBytes(in.readUnsignedByte()), StandardCharsets.UTF_8);
    }

    @Override
    public void close() throws IOException {
        listener.close();
        threads.shutdownNow();
    }
}
