package dev.banyan.server.cli.download;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.files.fetch.origin.WebServer;
import dev.banyan.server.cli.Json;
import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A hub with the gated repository {@code org/model}. Files that end with {@code .bin} are on its CDN. Listings have one file per page. */
final class MockHub implements AutoCloseable {
    static final String TOKEN = "hf_secret";

    private static final Pattern TARGET =
            Pattern.compile("(?:/api/models)?/org/\\w+/(revision|tree|resolve)/([^/]+)/?(.*)");

    final WebServer api = new WebServer().otherwise(this::answer);
    final WebServer cdn = new WebServer();

    /** The paths whose content differs from the listing. */
    final Set<String> corrupt = ConcurrentHashMap.newKeySet();

    private final Map<String, Map<String, String>> commits = new ConcurrentHashMap<>();
    private volatile String main = "";
    volatile String acceptedToken = TOKEN;
    volatile boolean cdnHasSeenToken;

    MockHub() throws IOException {
        cdn.eachPartOf(exchange -> {
            if (exchange.getRequestHeaders().containsKey("Authorization")) {
                cdnHasSeenToken = true;
            }
        });
    }

    /** Moves the branch to a new commit, and returns that. */
    String commit(Map<String, String> files) {
        String commit = String.valueOf(commits.size() + 1).repeat(40);
        commits.put(commit, new TreeMap<>(files));
        main = commit;
        return commit;
    }

    long resolveCount() {
        return api.requests().stream()
                .filter(line -> line.contains("/resolve/"))
                .count();
    }

    private void answer(HttpExchange exchange) throws IOException {
        Matcher target = TARGET.matcher(exchange.getRequestURI().getPath());
        String commit = !target.matches() ? "" : target.group(2).equals("main") ? main : target.group(2);
        Map<String, String> files = commits.get(commit);
        if (files == null) {
            exchange.getResponseHeaders().set("X-Error-Code", "RevisionNotFound");
            exchange.sendResponseHeaders(404, -1);
        } else if (target.group(1).equals("revision")) {
            json(exchange, Map.of("sha", commit));
        } else if (target.group(1).equals("tree")) {
            list(exchange, List.copyOf(files.entrySet()));
        } else if (!("Bearer " + acceptedToken)
                .equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
            exchange.sendResponseHeaders(401, -1);
        } else {
            exchange.getResponseHeaders().set("X-Repo-Commit", commit);
            resolve(exchange, target.group(3), files);
        }
    }

    private void list(HttpExchange exchange, List<Map.Entry<String, String>> files) throws IOException {
        int index = Integer.parseInt("0" + exchange.getRequestURI().getQuery().replaceAll("\\D", ""));
        if (index + 1 < files.size()) {
            // As from a hub that is itself a mirror.
            String next = cdn.uri(exchange.getRequestURI().getPath()) + "?cursor=" + (index + 1);
            exchange.getResponseHeaders().set("Link", "<" + next + ">; rel=\"next\"");
        }
        String path = files.get(index).getKey();
        String content = files.get(index).getValue();
        Map<String, Object> file =
                new HashMap<>(Map.of("type", "file", "path", path, "size", content.length(), "oid", blob(content)));
        if (path.endsWith(".bin")) {
            file.put("lfs", Map.of("oid", Sha256.hex(content)));
        }
        json(exchange, List.of(Map.of("type", "directory", "path", "any"), file));
    }

    private void resolve(HttpExchange exchange, String path, Map<String, String> files) throws IOException {
        String content = files.get(path);
        if (content == null) {
            exchange.sendResponseHeaders(404, -1);
            return;
        }
        byte[] sent = (corrupt.contains(path) ? "!".repeat(content.length()) : content).getBytes(UTF_8);
        if (path.endsWith(".bin")) {
            String object = "/" + Sha256.hex("xet" + content);
            cdn.file(object, sent, '"' + object.substring(1) + '"');
            exchange.getResponseHeaders().set("Location", cdn.uri(object).toString());
            exchange.getResponseHeaders().set("X-Linked-Etag", '"' + Sha256.hex(content) + '"');
            exchange.getResponseHeaders().set("X-Linked-Size", String.valueOf(sent.length));
            exchange.sendResponseHeaders(302, -1);
        } else {
            exchange.getResponseHeaders().set("Cache-Control", "private");
            api.send(exchange, sent, '"' + blob(content) + '"');
        }
    }

    private static void json(HttpExchange exchange, Object value) throws IOException {
        exchange.sendResponseHeaders(200, 0);
        exchange.getResponseBody().write(Json.line(value).getBytes(UTF_8));
    }

    private static String blob(String content) {
        try {
            byte[] object = ("blob " + content.length() + "\0" + content).getBytes(UTF_8);
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1").digest(object));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        api.close();
        cdn.close();
    }
}
