package dev.banyan.overlay.files.fetch.origin;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A web server on loopback that has files, answers ranges, and remembers what it was asked and how much it sent. */
public final class WebServer implements AutoCloseable {
    private static final Pattern RANGE = Pattern.compile("bytes=(\\d+)-(\\d*)");
    private static final int PART_BYTES = 16 * 1024;

    /** Something else than a file. */
    @FunctionalInterface
    public interface Answer {
        /** Answers one request. */
        void to(HttpExchange exchange) throws IOException;
    }

    private final HttpServer server;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Map<String, byte[]> files = new ConcurrentHashMap<>();
    private final Map<String, String> tags = new ConcurrentHashMap<>();
    private final Map<String, Answer> answers = new ConcurrentHashMap<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final AtomicLong sentBytes = new AtomicLong();
    private volatile Answer otherwise = exchange -> exchange.sendResponseHeaders(404, -1);
    private volatile Consumer<HttpExchange> eachPart = exchange -> {};

    /** Listens on any free port. */
    public WebServer() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(threads);
        server.createContext("/", this::answer);
        server.start();
    }

    /** Has that file from now on, with that entity tag. */
    public WebServer file(String path, byte[] content, String tag) {
        files.put(path, content);
        tags.put(path, tag);
        return this;
    }

    /** Answers so from now on. */
    public WebServer answer(String path, Answer answer) {
        answers.put(path, answer);
        return this;
    }

    /** Answers so for paths that have neither a file nor an answer. */
    public WebServer otherwise(Answer answer) {
        otherwise = answer;
        return this;
    }

    /** Called before each part of a body. */
    public void eachPart(Runnable action) {
        eachPart = exchange -> action.run();
    }

    /** As {@link #eachPart}, for tests that tell who asks. */
    public void eachPartOf(Consumer<HttpExchange> action) {
        eachPart = action;
    }

    /** Where that path is. */
    public URI uri(String path) {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort() + path);
    }

    /** Methods and paths, in order. A GET of the first byte is listed as PROBE. */
    public List<String> requests() {
        return List.copyOf(requests);
    }

    /** Bytes of all bodies. */
    public long sentBytes() {
        return sentBytes.get();
    }

    private void answer(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        boolean isProbe = "bytes=0-0".equals(exchange.getRequestHeaders().getFirst("Range"));
        requests.add((isProbe ? "PROBE" : exchange.getRequestMethod()) + " " + path);
        try (exchange) {
            Answer special = answers.get(path);
            byte[] content = files.get(path);
            if (special != null) {
                special.to(exchange);
            } else if (content == null) {
                otherwise.to(exchange);
            } else {
                send(exchange, content, tags.get(path));
            }
        }
    }

    /** Answers with a file, honouring ranges and {@code If-None-Match}. */
    public void send(HttpExchange exchange, byte[] content, String tag) throws IOException {
        exchange.getResponseHeaders().set("ETag", tag);
        if (tag.equals(exchange.getRequestHeaders().getFirst("If-None-Match"))) {
            exchange.sendResponseHeaders(304, -1);
            return;
        }
        Matcher range =
                RANGE.matcher(String.valueOf(exchange.getRequestHeaders().getFirst("Range")));
        int from = 0;
        int to = content.length;
        int status = 200;
        if (range.matches() && Integer.parseInt(range.group(1)) >= content.length) {
            exchange.sendResponseHeaders(416, -1);
            return;
        }
        if (range.matches()) {
            from = Integer.parseInt(range.group(1));
            to = range.group(2).isEmpty() ? to : Integer.parseInt(range.group(2)) + 1;
            status = 206;
            exchange.getResponseHeaders().set("Content-Range", "bytes " + from + "-" + (to - 1) + "/" + content.length);
        }
        if (exchange.getRequestMethod().equals("HEAD")) {
            exchange.getResponseHeaders().set("Content-Length", String.valueOf(to - from));
            exchange.sendResponseHeaders(status, -1);
            return;
        }
        exchange.sendResponseHeaders(status, to == from ? -1 : to - from);
        for (int at = from; at < to; at += PART_BYTES) {
            eachPart.accept(exchange);
            int length = Math.min(PART_BYTES, to - at);
            exchange.getResponseBody().write(content, at, length);
            sentBytes.addAndGet(length);
        }
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }

    /** Blocks an answer until the latch opens or the server closes. */
    public static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** For {@link #eachPart}. */
    public static void orFail(IOException e) {
        throw new UncheckedIOException(e);
    }
}
