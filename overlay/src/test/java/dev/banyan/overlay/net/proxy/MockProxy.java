package dev.banyan.overlay.net.proxy;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;

/** A CONNECT proxy that leads every tunnel to one port of the loopback interface, whatever the request names. */
public final class MockProxy implements AutoCloseable {
    public static final String ESTABLISHED = "HTTP/1.0 200 Connection established\r\nProxy-Agent: mock\r\n\r\n";

    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final int targetPort;
    private final UnaryOperator<String> responses;

    private MockProxy(int targetPort, UnaryOperator<String> responses) throws IOException {
        this.targetPort = targetPort;
        this.responses = responses;
        background(() -> {
            while (!server.isClosed()) {
                Socket client = server.accept();
                sockets.add(client);
                background(() -> serve(client));
            }
        });
    }

    /** Opens every tunnel. */
    public static MockProxy to(int port) throws IOException {
        return new MockProxy(port, request -> ESTABLISHED);
    }

    /** Requires these Basic credentials, in Base64. */
    public static MockProxy to(int port, String credentials) throws IOException {
        return new MockProxy(
                port,
                request -> request.contains("\r\nProxy-Authorization: Basic " + credentials + "\r\n")
                        ? ESTABLISHED
                        : "HTTP/1.1 407 Proxy Authentication Required\r\n\r\n");
    }

    /** Sends this text, and keeps the connection open. */
    public static MockProxy responding(String response) throws IOException {
        return new MockProxy(0, request -> response);
    }

    /** As {@code host:port}. */
    public String address() {
        return "127.0.0.1:" + server.getLocalPort();
    }

    /** The headers of all requests so far. */
    public List<String> requests() {
        return List.copyOf(requests);
    }

    private void serve(Socket client) throws IOException {
        DataInputStream in = new DataInputStream(client.getInputStream());
        StringBuilder request = new StringBuilder();
        while (request.indexOf("\r\n\r\n") < 0) {
            request.append((char) in.readUnsignedByte());
        }
        requests.add(request.toString());
        String response = responses.apply(request.toString());
        client.getOutputStream().write(response.getBytes(StandardCharsets.ISO_8859_1));
        if (response.equals(ESTABLISHED)) {
            try (client) {
                Socket target = new Socket(Proxy.NO_PROXY);
                sockets.add(target);
                target.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), targetPort));
                background(() -> {
                    try (target) {
                        in.transferTo(target.getOutputStream());
                    }
                });
                target.getInputStream().transferTo(client.getOutputStream());
            }
        }
    }

    private interface Work {
        void run() throws IOException;
    }

    private static void background(Work work) {
        Thread thread = new Thread(
                () -> {
                    try {
                        work.run();
                    } catch (IOException e) {
                        // One end has closed its socket.
                    }
                },
                "mock-proxy");
        thread.setDaemon(true);
        thread.start();
    }

    /** Closes all connections, as a restart would. */
    public void disconnect() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
        disconnect();
    }
}
