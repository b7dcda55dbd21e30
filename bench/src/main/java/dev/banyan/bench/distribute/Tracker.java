package dev.banyan.bench.distribute;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A minimal BitTorrent tracker. It gives each peer all peers that announced earlier (BEP 3, BEP 23). */
final class Tracker implements AutoCloseable {
    private static final Pattern PORT = Pattern.compile("(?:^|&)port=(\\d{1,5})(?:&|$)");
    private static final int COMPACT_PEER_BYTES = 6;
    private static final int BAD_REQUEST = 400;
    private static final int OK = 200;
    /** The announce interval. It is longer than any measurement, so no peer makes a periodic announcement. */
    private static final int INTERVAL_SECONDS = 3600;

    private final HttpServer server;
    private final Set<ByteBuffer> peers = new LinkedHashSet<>();
    private final CountDownLatch firstAnnouncement = new CountDownLatch(1);

    Tracker(String host) throws IOException {
        server = HttpServer.create(new InetSocketAddress(host, 0), 0);
        server.createContext("/announce", this::announce);
        server.start();
    }

    String url() {
        InetSocketAddress address = server.getAddress();
        return "http://" + address.getAddress().getHostAddress() + ":" + address.getPort() + "/announce";
    }

    /** Waits for the first announcement, and returns false on timeout. */
    boolean awaitAnnouncement(long timeoutSeconds) throws InterruptedException {
        return firstAnnouncement.await(timeoutSeconds, TimeUnit.SECONDS);
    }

    private void announce(HttpExchange exchange) throws IOException {
        Matcher port = PORT.matcher(String.valueOf(exchange.getRequestURI().getRawQuery()));
        byte[] response = port.find()
                ? registerAndListPeers(
                        exchange.getRemoteAddress().getAddress().getAddress(), Integer.parseInt(port.group(1)))
                : new byte[0];
        exchange.sendResponseHeaders(
                response.length == 0 ? BAD_REQUEST : OK, response.length == 0 ? -1 : response.length);
        try (OutputStream out = exchange.getResponseBody()) {
            out.write(response);
        }
        firstAnnouncement.countDown();
    }

    @SuppressWarnings("ByteBufferBackingArray") // each buffer has an array of its own
    private synchronized byte[] registerAndListPeers(byte[] address, int port) {
        ByteBuffer announcer = ByteBuffer.allocate(COMPACT_PEER_BYTES)
                .put(address)
                .putShort((short) port)
                .flip();
        ByteArrayOutputStream others = new ByteArrayOutputStream();
        peers.stream().filter(peer -> !peer.equals(announcer)).forEach(peer -> others.writeBytes(peer.array()));
        peers.add(announcer);
        ByteArrayOutputStream response = new ByteArrayOutputStream();
        response.writeBytes(Torrent.ascii("d8:intervali" + INTERVAL_SECONDS + "e5:peers" + others.size() + ":"));
        response.writeBytes(others.toByteArray());
        response.writeBytes(Torrent.ascii("e"));
        return response.toByteArray();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
