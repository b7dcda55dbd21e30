package dev.banyan.bench.chaos.workload;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The HTTP origin server for {@link Downloader}, with strong ETags and range requests. It runs until the JVM exits. Thread-safe. */
final class Origin {
    /** Generous, because paused nodes can block several server threads. */
    private static final int THREADS = 16;

    private static final Pattern RANGE = Pattern.compile("bytes=(\\d{1,9})-(\\d{0,9})");

    @SuppressWarnings("ArrayRecordComponent") // never compared, and the bytes never change
    private record Entry(String tag, byte[] data) {}

    private final Map<String, Entry> entries = new ConcurrentHashMap<>();
    private final String baseUrl;

    Origin(String address) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(address, 0), 0);
        server.setExecutor(Executors.newFixedThreadPool(THREADS));
        server.createContext("/", this::serve);
        server.start();
        baseUrl = "http://" + address + ":" + server.getAddress().getPort() + "/";
    }

    /** Adds or replaces the file that is served at {@link #url}. The version becomes part of its ETag. */
    void put(String name, int version, byte[] data) {
        entries.put("/" + name, new Entry("\"" + name + "-" + version + "\"", data));
    }

    String url(String name) {
        return baseUrl + name;
    }

    private void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            Entry entry = entries.get(exchange.getRequestURI().getPath());
            if (entry == null) {
                exchange.sendResponseHeaders(404, -1);
                return;
            }
            int length = entry.data().length;
            exchange.getResponseHeaders().set("ETag", entry.tag());
            exchange.getResponseHeaders().set("Accept-Ranges", "bytes");
            if (exchange.getRequestMethod().equals("HEAD")) {
                exchange.getResponseHeaders().set("Content-Length", Integer.toString(length));
                exchange.sendResponseHeaders(200, -1);
                return;
            }
            Matcher range =
                    RANGE.matcher(String.valueOf(exchange.getRequestHeaders().getFirst("Range")));
            String condition = exchange.getRequestHeaders().getFirst("If-Range");
            boolean partial = range.matches()
                    && Integer.parseInt(range.group(1)) < length
                    && (condition == null || condition.equals(entry.tag()));
            int from = partial ? Integer.parseInt(range.group(1)) : 0;
            int to = partial && !range.group(2).isEmpty()
                    ? Math.min(length, Integer.parseInt(range.group(2)) + 1)
                    : length;
            if (partial) {
                exchange.getResponseHeaders().set("Content-Range", "bytes " + from + "-" + (to - 1) + "/" + length);
            }
            exchange.sendResponseHeaders(partial ? 206 : 200, to - from);
            exchange.getResponseBody().write(entry.data(), from, to - from);
        }
    }
}
