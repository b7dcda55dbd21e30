package dev.banyan.server.cli;

import dev.banyan.overlay.DirectoryOptions;
import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.NodeLimits;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.status.NodeStatus;
import dev.banyan.server.admin.json.AnswersReport;
import dev.banyan.server.admin.json.ConsoleCode;
import dev.banyan.server.admin.json.FetchHeaders;
import dev.banyan.server.admin.json.JournalEntry;
import dev.banyan.server.admin.json.MemberLine;
import dev.banyan.server.admin.json.ReleasesReport;
import dev.banyan.server.admin.json.ReloadReport;
import dev.banyan.server.admin.json.SendReport;
import dev.banyan.server.admin.json.TransferMembers;
import dev.banyan.server.admin.json.TransferReport;
import dev.banyan.server.admin.json.TreeReport;
import dev.banyan.server.admin.json.UploadReport;
import dev.banyan.server.admin.json.ValueLine;
import dev.banyan.server.admin.json.WhyReport;
import dev.banyan.tree.config.BitRate;
import dev.banyan.tree.config.Durations;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Asks a running node through its admin interface. Each method blocks until the node has answered, and throws a {@link
 * CommandFailedException} for the user if it does not or refuses. Used by one thread.
 */
final class AdminClient {
    private static final Duration CONNECT_TIME = Duration.ofSeconds(3);
    /** More than a node takes for any answer. */
    private static final Duration ANSWER_TIME = Duration.ofSeconds(15);
    /** How long a node that answered before may be silent: it rebuilds its control plane when its cluster has excluded it. */
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private static final Duration RETRY_EVERY = Duration.ofMillis(200);

    private static final int UNAUTHORIZED = 401;
    private static final int METHOD_NOT_ALLOWED = 405;
    private static final int UNAVAILABLE = 503;

    private final NodeAddress address;
    private final PlainHttp http = new PlainHttp(CONNECT_TIME, ANSWER_TIME);
    /** For what lasts; made when it is needed. */
    private @Nullable HttpClient streaming;

    private @Nullable String token;

    private record Transfers(List<TransferReport> transfers) {
        private Transfers {
            transfers = List.copyOf(transfers);
        }
    }

    private record Journal(List<JournalEntry> entries) {
        private Journal {
            entries = List.copyOf(entries);
        }
    }

    private record Members(List<MemberLine> members) {
        private Members {
            members = List.copyOf(members);
        }
    }

    private record Tables(List<String> tables) {
        private Tables {
            tables = List.copyOf(tables);
        }
    }

    private record Values(List<ValueLine> values) {
        private Values {
            values = List.copyOf(values);
        }
    }

    private record Refusal(String error) {
        private Refusal {
            Objects.requireNonNull(error);
        }
    }

    private record Nothing() {}

    AdminClient(NodeAddress address) {
        this.address = address;
    }

    /** {@code host:port} of the node's admin interface. */
    String address() {
        return address.hostAndPort();
    }

    /** A file beside the one with the node's token, which only the node's user can read. */
    Path stateFile(String name) {
        return address.tokenFile().resolveSibling(name);
    }

    /** What opens the node's console once. */
    ConsoleCode consoleCode(boolean readOnly) {
        return post("/v1/console", readOnly ? Map.of("readOnly", true) : Map.of(), ConsoleCode.class);
    }

    /** How the node stands. */
    NodeStatus status() {
        return get("/v1/status", null, NodeStatus.class);
    }

    /** The whole tree of the node's group. */
    TreeReport tree() {
        return get("/v1/tree", null, TreeReport.class);
    }

    /** Why a member has its place in the tree. */
    WhyReport why(String member) {
        return get("/v1/members/" + TopicPath.segment(member) + "/why", null, WhyReport.class);
    }

    /** The transfers that the node takes part in, oldest first. */
    List<TransferReport> transfers() {
        return get("/v1/transfers", null, Transfers.class).transfers();
    }

    /** What each member makes of a transfer, as far as the node knows. */
    TransferMembers members(String id) {
        return get("/v1/transfers/" + id + "/members", null, TransferMembers.class);
    }

    /** The newest lines of the node's journal, oldest first; at most so many. */
    List<JournalEntry> journal(int limit) {
        return get("/v1/journal", "limit=" + limit, Journal.class).entries();
    }

    /**
     * Has the node send a file or directory to its group.
     *
     * @param file absolute, as the node sees it
     * @param name under which the recipients store it; empty for its own
     */
    SendReport send(Path file, Optional<String> name, SendOptions options) {
        List<String> to = options.receivers();
        DirectoryOptions directory = options.directory();
        Map<String, Object> order = new LinkedHashMap<>();
        order.put("file", file.toString());
        name.ifPresent(other -> order.put("name", other));
        if (options.limitBitsPerSecond() > 0) {
            order.put("limit", new BitRate(options.limitBitsPerSecond()).toString());
        }
        if (!to.isEmpty()) {
            order.put("to", to);
        }
        if (!directory.exclude().isEmpty()) {
            order.put("exclude", directory.exclude());
        }
        if (!directory.include().isEmpty()) {
            order.put("include", directory.include());
        }
        if (directory.withOwners()) {
            order.put("owners", true);
        }
        if (directory.keepVersions() != DirectoryOptions.defaults().keepVersions()) {
            order.put("keepVersions", directory.keepVersions());
        }
        if (options.rehearsal()) {
            order.put("dryRun", true);
        }
        try {
            PlainHttp.Answer answer = http.ask(uri("/v1/send", null), token(), Json.line(order));
            String json = answer.body().stripLeading();
            // What is found out late is told as an answer.
            if (json.startsWith("{\"error\":")) {
                throw refused(answer.status(), json);
            }
            return read(answer, SendReport.class);
        } catch (IOException e) {
            throw noAnswer(e);
        }
    }

    /** The versions of received directories at all members. @param directory name of one of them; empty for all */
    ReleasesReport releases(Optional<String> directory) {
        return get(
                "/v1/releases",
                directory.map(name -> "name=" + TopicPath.encoded(name)).orElse(null),
                ReleasesReport.class);
    }

    /**
     * Has members go back to a version of a directory.
     *
     * @param version its first digits; empty for the one before the present one
     * @param to names and labels of members; empty for all
     */
    SendReport rollback(String directory, Optional<String> version, List<String> to) {
        Map<String, Object> order = new LinkedHashMap<>();
        version.ifPresent(digits -> order.put("version", digits));
        if (!to.isEmpty()) {
            order.put("to", to);
        }
        return post("/v1/releases/" + TopicPath.segment(directory) + "/rollback", order, SendReport.class);
    }

    /**
     * Has the node download content. The caller closes the body.
     *
     * @param position of the first byte that is wanted
     * @param requestId equal in all attempts of one command, so that the node continues the same request
     */
    PlainHttp.Stream fetch(URI uri, FetchOptions options, long position, String requestId) throws IOException {
        Map<String, Object> order = order(uri, options);
        if (options.onlyFromGroup()) {
            order.put("onlyFromGroup", true);
        }
        order.put("position", position);
        return http.open(
                uri("/v1/fetch", null),
                token(),
                Json.line(order),
                Duration.ZERO,
                Map.of(FetchHeaders.REQUEST, requestId));
    }

    private static Map<String, Object> order(URI uri, FetchOptions options) {
        Map<String, Object> order = new LinkedHashMap<>();
        order.put("url", uri.toString());
        options.digest().ifPresent(digest -> order.put("digest", digest));
        if (!options.headers().isEmpty()) {
            order.put("headers", options.headers());
        }
        if (options.limitBitsPerSecond() > 0) {
            order.put("limit", Long.toString(options.limitBitsPerSecond()));
        }
        return order;
    }

    /**
     * Has the node bring content from outside its group to other members.
     *
     * @param to names of those that are to get it; empty for all, or for as many as {@code members} says
     * @param members how many, whichever; 0 for those that are named
     * @param waiting called once if the node has to wait until it can begin
     */
    SendReport preload(URI uri, FetchOptions options, List<String> to, int members, Runnable waiting) {
        Map<String, Object> order = order(uri, options);
        if (members > 0) {
            order.put("to", members);
        } else if (!to.isEmpty()) {
            order.put("to", to);
        }
        try {
            PlainHttp.Stream answer = http.open(uri("/v1/preload", null), token(), Json.line(order), ANSWER_TIME);
            try (InputStream body = answer.body()) {
                int first = body.read();
                if (first == '\n') {
                    waiting.run();
                }
                String json = (char) first + new String(body.readAllBytes(), StandardCharsets.UTF_8);
                UploadReport report = read(new PlainHttp.Answer(answer.status(), json), UploadReport.class);
                if (report.sent() == null) {
                    throw refused(answer.status(), json);
                }
                return report.sent();
            }
        } catch (IOException e) {
            throw noAnswer(e);
        }
    }

    /** Bounds what each node sends of a transfer that this node began; 0 for no limit. */
    SendReport limit(String id, BitRate limit) {
        return post("/v1/transfers/" + id + "/limit", Map.of("limit", limit.toString()), SendReport.class);
    }

    /** What the node may send and take of files now. */
    NodeLimits limits() {
        return get("/v1/limits", null, NodeLimits.class);
    }

    /**
     * Changes some of the node's limits; returns what they are now.
     *
     * @param changes rates, as {@link BitRate} writes them, for {@code up}, {@code down} or {@code source}
     */
    NodeLimits limits(Map<String, String> changes) {
        return post("/v1/limits", changes, NodeLimits.class);
    }

    /** Ends a transfer that this node began, for the whole group. */
    SendReport cancel(String id) {
        return post("/v1/transfers/" + id + "/cancel", Map.of(), SendReport.class);
    }

    /**
     * How far a file is that the node sends. A node that does not answer is asked again for a while.
     *
     * @param id names the transfer
     */
    SendReport sent(String id) {
        URI uri = uri("/v1/transfers/" + id, null);
        long startNanos = System.nanoTime();
        while (true) {
            boolean patient = System.nanoTime() - startNanos < PATIENCE.toNanos();
            try {
                PlainHttp.Answer answer = http.ask(uri, token(), null);
                if (!patient || answer.status() != UNAVAILABLE) {
                    return read(answer, SendReport.class);
                }
            } catch (IOException e) {
                if (!patient) {
                    throw noAnswer(e);
                }
            }
            Waiting.pause(RETRY_EVERY);
        }
    }

    /** The members of the node's group, by their names. */
    List<MemberLine> members() {
        return get("/v1/members", null, Members.class).members();
    }

    /** Names of the tables in which some member of the node's group has a value. */
    List<String> tables() {
        return get(StatePath.TABLES, null, Tables.class).tables();
    }

    /** What all members have in a table, by their names. */
    List<ValueLine> values(String table) {
        return get(StatePath.of(table), null, Values.class).values();
    }

    /** Writes the node's value in a table. */
    void putValue(String table, String value) {
        post(StatePath.of(table), Map.of("value", value), Nothing.class);
    }

    /** Removes the node's value from a table. */
    void removeValue(String table) {
        post(StatePath.remove(table), Map.of(), Nothing.class);
    }

    /**
     * Asks the members of the node's group.
     *
     * @param to names and labels; empty: all
     */
    AnswersReport ask(String topic, String text, Duration within, List<String> to) {
        Map<String, Object> question = new LinkedHashMap<>();
        question.put("question", text);
        question.put("withinMillis", within.toMillis());
        if (!to.isEmpty()) {
            question.put("to", to);
        }
        AnswersReport report = post(QuestionPath.of(topic), question, AnswersReport.class);
        if (report.error() != null) {
            throw new CommandFailedException("the query failed: " + report.error());
        }
        return report;
    }

    /** Answers a question that the node was asked. */
    void answer(String id, String answer) {
        post(QuestionPath.ANSWERS, Map.of("id", id, "answer", answer), Nothing.class);
    }

    /** Tells the member that asked why there is no answer. */
    void failAnswer(String id, String cause) {
        try {
            post(QuestionPath.ANSWERS, Map.of("id", id, "error", cause), Nothing.class);
        } catch (CommandFailedException e) {
            // An older node refuses the field.
            post(QuestionPath.ANSWERS, Map.of("id", id), Nothing.class);
        }
    }

    /** Has the node read its configuration again. */
    ReloadReport reload() {
        return post("/v1/reload", Map.of(), ReloadReport.class);
    }

    /** Has the node leave; returns when it has begun to. */
    void leave() {
        post("/v1/leave", Map.of(), Nothing.class);
    }

    /** Whether anything answers. */
    boolean answers() {
        try {
            http.ask(uri("/health", null), null, null);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Takes an answer that lasts. */
    @FunctionalInterface
    interface LineReader {
        /**
         * Takes a line.
         *
         * @return whether it wants more
         * @throws IOException if this is no line of such an answer
         */
        boolean read(String line) throws IOException;
    }

    /**
     * Reads an answer that lasts, but for its empty lines, which only say that the node lives.
     *
     * @param answer of {@link #stream}; closed at the end
     * @param what names it in the error if it breaks off
     * @return whether the node has ended it; false if the reader has enough
     */
    boolean readLines(InputStream answer, String what, LineReader reader) {
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(answer, StandardCharsets.UTF_8))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (!line.isEmpty() && !reader.read(line)) {
                    return false;
                }
            }
            return true;
        } catch (IOException e) {
            throw new CommandFailedException(
                    what + " from " + address() + " was interrupted: " + e.getMessage()
                            + "; the node may have stopped, or the output was not read for too long",
                    e);
        }
    }

    /** A request with the token, for what answers as long as it lasts. */
    InputStream stream(String path, @Nullable String query) {
        HttpRequest request = HttpRequest.newBuilder(uri(path, query))
                .header("Authorization", "Bearer " + token())
                .GET()
                .build();
        try {
            HttpResponse<InputStream> response = await(streaming().sendAsync(request, BodyHandlers.ofInputStream()));
            if (response.statusCode() / 100 != 2) {
                try (InputStream body = response.body()) {
                    throw refused(response.statusCode(), new String(body.readAllBytes(), StandardCharsets.UTF_8));
                }
            }
            return response.body();
        } catch (IOException e) {
            throw noAnswer(e);
        }
    }

    /** Opens a WebSocket with the token. */
    WebSocket open(String path, @Nullable String query, WebSocket.Listener listener) {
        URI uri = URI.create("ws" + uri(path, query).toString().substring("http".length()));
        CompletableFuture<WebSocket> opening = streaming()
                .newWebSocketBuilder()
                .header("Authorization", "Bearer " + token())
                .connectTimeout(CONNECT_TIME)
                .buildAsync(uri, listener);
        try {
            return await(opening);
        } catch (WebSocketHandshakeException e) {
            if (e.getResponse().statusCode() == METHOD_NOT_ALLOWED) {
                throw new CommandFailedException(
                        "the node at " + address()
                                + " runs an older release that does not support this; restart it with the same release as this command",
                        e);
            }
            Object body = e.getResponse().body();
            throw refused(e.getResponse().statusCode(), body instanceof String text ? text : "");
        } catch (IOException e) {
            throw noAnswer(e);
        }
    }

    private HttpClient streaming() {
        if (streaming == null) {
            streaming = HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .proxy(HttpClient.Builder.NO_PROXY)
                    .connectTimeout(CONNECT_TIME)
                    .build();
        }
        return streaming;
    }

    private <T> T get(String path, @Nullable String query, Class<T> type) {
        return ask(path, query, null, type);
    }

    private <T> T post(String path, Object body, Class<T> type) {
        return ask(path, null, Json.line(body), type);
    }

    private <T> T ask(String path, @Nullable String query, @Nullable String json, Class<T> type) {
        try {
            return read(http.ask(uri(path, query), token(), json), type);
        } catch (IOException e) {
            throw noAnswer(e);
        }
    }

    private <T> T read(PlainHttp.Answer answer, Class<T> type) {
        if (answer.status() / 100 != 2) {
            throw refused(answer.status(), answer.body());
        }
        try {
            return Json.read(answer.body(), type);
        } catch (IOException e) {
            throw notANode(answer.status(), e);
        }
    }

    CommandFailedException refused(int status, String body) {
        try {
            if (status == UNAUTHORIZED) {
                return new CommandFailedException("the node at " + address() + " rejected the token in "
                        + address.tokenFile()
                        + ", which belongs to another node or to an earlier run of this one; check that "
                        + address.config() + " is the configuration of the node at that address");
            }
            return new CommandFailedException("the node at " + address() + " returned an error: "
                    + Json.read(body, Refusal.class).error());
        } catch (IOException e) {
            return notANode(status, e);
        }
    }

    private CommandFailedException notANode(int status, IOException e) {
        return new CommandFailedException(
                address() + " is not a Banyan admin API (unexpected response, HTTP " + status
                        + "); check banyan.admin.port in " + address.config(),
                e);
    }

    private CommandFailedException noAnswer(IOException e) {
        String why = e.getMessage() == null ? "" : " (" + e.getMessage() + ")";
        return new CommandFailedException(
                "no response from " + address() + why + ", the admin address in " + address.config()
                        + "; if the node is not running, " + address.howToStart(),
                e);
    }

    private static <T> T await(CompletableFuture<T> answer) throws IOException {
        try {
            return answer.get(ANSWER_TIME.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException io ? io : new IOException(e.getCause());
        } catch (TimeoutException e) {
            answer.cancel(true);
            throw new HttpTimeoutException("timed out after " + Durations.text(ANSWER_TIME));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandFailedException("interrupted", e);
        }
    }

    private URI uri(String path, @Nullable String query) {
        try {
            return new URI("http://" + address() + path + (query == null ? "" : "?" + query));
        } catch (URISyntaxException e) {
            throw new CommandFailedException(
                    "'" + address() + "' is not a valid address; check banyan.admin.host in " + address.config(), e);
        }
    }

    /** Without a token it matters more that the node does not run, if so. */
    private String token() {
        if (token == null) {
            try {
                token = address.token();
            } catch (CommandFailedException unreadable) {
                requireAnswer();
                throw unreadable;
            }
        }
        return token;
    }

    private void requireAnswer() {
        try {
            http.ask(uri("/health", null), null, null);
        } catch (IOException e) {
            throw noAnswer(e);
        }
    }
}
