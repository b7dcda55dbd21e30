package dev.banyan.dist.processes;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.banyan.server.CommandProcess;
import dev.banyan.server.cli.identity.TokenCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** One node started from a config file, as an operator does; talked to through its admin interface. */
public final class NodeProcess {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** In bits per second; 14 MB take 14 s. */
    static final String SLOWLY = "8mbit";

    final String name;
    public final Path config;
    private final Path directory;
    private final HttpClient http = HttpClient.newBuilder().connectTimeout(SOON).build();
    private List<String> runner = List.of();
    private String classPath = CommandProcess.THIS_BUILD;
    private Process process;
    private int lives;

    /** @param directory of this node alone: config, state, received files, output */
    public NodeProcess(String name, Path directory, String settings) throws IOException {
        this.name = name;
        this.directory = Files.createDirectories(directory);
        this.config = Files.writeString(directory.resolve("node.conf"), settings);
    }

    /** Has it started by a command that runs another and becomes that process, such as {@code unshare}. */
    void startBy(List<String> words) {
        runner = words;
    }

    /** From its next start on it runs the build that has this class path. */
    NodeProcess install(String build) {
        classPath = build;
        return this;
    }

    /** Starts it, again if it ran before; returns at once. */
    public NodeProcess start() throws IOException {
        Files.deleteIfExists(directory.resolve("state/admin.address"));
        Path output = directory.resolve("output-" + ++lives);
        ProcessBuilder builder = CommandProcess.from(classPath, "node", "--config", config.toString());
        builder.command().addAll(0, runner);
        process = builder.redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        return this;
    }

    /** What it wrote in its present life, or the last one. */
    String output() {
        try {
            return Files.readString(directory.resolve("output-" + lives));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    boolean isAlive() {
        return process.isAlive();
    }

    long pid() {
        return process.pid();
    }

    /** Ends it without a word, as a crash does. */
    public void kill() throws InterruptedException {
        process.destroyForcibly();
        assertThat(process.waitFor(SOON.toSeconds(), TimeUnit.SECONDS)).isTrue();
    }

    /** Sends a signal: STOP, CONT, TERM. */
    public void signal(String signal) throws IOException, InterruptedException {
        Process kill = new ProcessBuilder("kill", "-" + signal, Long.toString(process.pid())).start();
        assertThat(kill.waitFor()).as("kill -" + signal).isZero();
    }

    /** Waits for its end. */
    int exitCode() throws InterruptedException {
        assertThat(process.waitFor(SOON.toSeconds(), TimeUnit.SECONDS))
                .as(name + " ends; it wrote: " + output())
                .isTrue();
        return process.exitValue();
    }

    public void end() {
        if (process != null && process.isAlive()) {
            process.destroyForcibly();
        }
    }

    /** Adds settings below {@code banyan}, which apply from the next start. */
    void configure(String settings) throws IOException {
        Files.writeString(config, "banyan { " + settings + " }\n", StandardOpenOption.APPEND);
    }

    /** Runs a command of this build against the node, asserts that it succeeds, and returns its output. */
    String run(String command, Object... arguments) {
        Object[] all = Stream.concat(Stream.of(arguments), Stream.of("--node=" + config))
                .toArray();
        return TokenCluster.run(words(command, all)).succeeds().out().strip();
    }

    /** Splits the command at spaces, and appends each argument as one word. */
    static String[] words(String command, Object... arguments) {
        return Stream.concat(
                        Stream.of(command.split(" ", -1)), Stream.of(arguments).map(String::valueOf))
                .toArray(String[]::new);
    }

    public JsonNode get(String path) {
        try {
            return JSON.readTree(exchange(path, null).body());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    JsonNode send(Path file) throws IOException {
        return send(JSON.createObjectNode().put("file", file.toString()));
    }

    /** Sends it so slowly that it can be caught on its way. @return where the admin interface has the transfer */
    String sendSlowly(Path file) throws IOException {
        return sendAt(SLOWLY, file);
    }

    /** The same with that limit. */
    public String sendAt(String limit, Path file) throws IOException {
        ObjectNode order = JSON.createObjectNode().put("file", file.toString()).put("limit", limit);
        return "/v1/transfers/" + send(order).path("id").asText();
    }

    /** From now on the transfer goes as quickly as it can. */
    void hurry(String transfer) throws IOException {
        assertThat(post(transfer + "/limit", "{\"limit\": \"0\"}").statusCode()).isEqualTo(200);
    }

    private JsonNode send(ObjectNode order) throws IOException {
        HttpResponse<String> answer = post("/v1/send", order.toString());
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(202);
        return JSON.readTree(answer.body());
    }

    public HttpResponse<String> post(String path, String body) throws IOException {
        return exchange(path, body);
    }

    /** The lines of an answer that lasts, as they come. */
    Stream<String> lines(String path) throws IOException, InterruptedException {
        return http.send(request(path).build(), HttpResponse.BodyHandlers.ofLines())
                .body();
    }

    /** Opens a WebSocket whose answers nobody reads. */
    WebSocket socket(String path) throws IOException {
        return http.newWebSocketBuilder()
                .connectTimeout(SOON)
                .header("Authorization", authorization())
                .buildAsync(uri("ws", path), new WebSocket.Listener() {})
                .join();
    }

    /** An address that opens its console once. */
    String console() throws IOException {
        return uri(
                        "http",
                        JSON.readTree(post("/v1/console", "{}").body())
                                .path("path")
                                .asText())
                .toString();
    }

    private URI uri(String scheme, String path) throws IOException {
        return URI.create(scheme + "://"
                + Files.readString(directory.resolve("state/admin.address")).strip() + path);
    }

    private String authorization() throws IOException {
        return "Bearer "
                + Files.readString(directory.resolve("state/admin.token")).strip();
    }

    private HttpRequest.Builder request(String path) throws IOException {
        return HttpRequest.newBuilder(uri("http", path)).timeout(SOON).header("Authorization", authorization());
    }

    private HttpResponse<String> exchange(String path, String body) throws IOException {
        HttpRequest.Builder request = request(path);
        if (body != null) {
            request.header("Content-Type", "application/json").POST(HttpRequest.BodyPublishers.ofString(body));
        }
        try {
            return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /** Waits until this node sees a single tree with that many members. */
    public void awaitTreeOf(int members) {
        await(name + " sees a tree of " + members)
                .pollInterval(Duration.ofMillis(200))
                .ignoreExceptions()
                .failFast(() -> assertThat(process.isAlive())
                        .as(name + " runs; it wrote: " + output())
                        .isTrue())
                .until(() -> {
                    JsonNode nodes = get("/v1/tree").path("nodes");
                    int attached = 0;
                    int roots = 0;
                    for (JsonNode node : nodes) {
                        attached += node.path("depth").asInt() >= 0 ? 1 : 0;
                        roots += node.path("depth").asInt() == 0 ? 1 : 0;
                    }
                    return attached == members && roots == 1;
                });
    }

    /** The latest transfer of that file; missing if there is none. */
    JsonNode transfer(Path file) {
        JsonNode latest = MissingNode.getInstance();
        for (JsonNode transfer : get("/v1/transfers").path("transfers")) {
            latest =
                    transfer.path("fileName").asText().equals(file.getFileName().toString()) ? transfer : latest;
        }
        return latest;
    }

    void awaitTransfer(String what, Path file, Predicate<JsonNode> wanted) {
        await(name + " sees " + what).pollInterval(Duration.ofMillis(50)).until(() -> wanted.test(transfer(file)));
    }

    /**
     * Waits until it has left that parent. Earlier moves do not count, and later ones do not hide this one.
     *
     * @return the entry of its journal
     */
    JsonNode awaitMoveFrom(NodeProcess former, Instant since) {
        // A timeout prints the polled journal, which shows whether the node moved earlier or not at all.
        JsonNode journal = await(name + " has another parent than " + former.name + " since " + since)
                .pollInterval(Duration.ofMillis(50))
                .until(
                        () -> get("/v1/journal"),
                        polled -> moveFrom(polled, former, since).isPresent());
        return moveFrom(journal, former, since).orElseThrow();
    }

    private static Optional<JsonNode> moveFrom(JsonNode journal, NodeProcess former, Instant since) {
        return entries(journal, "PARENT_CHANGED", since)
                .filter(entry -> entry.path("from").asText().equals(former.name))
                .filter(entry -> !entry.path("to").asText().equals(former.name))
                .findFirst();
    }

    /** Whether its journal has an entry of that kind from that time or later. */
    boolean journalHas(String kind, Instant since) {
        return entries(get("/v1/journal"), kind, since).findAny().isPresent();
    }

    private static Stream<JsonNode> entries(JsonNode journal, String kind, Instant since) {
        Instant earliest = since.truncatedTo(ChronoUnit.MILLIS);
        return journal.path("entries")
                .valueStream()
                .filter(entry -> entry.path("kind").asText().equals(kind))
                .filter(entry -> !Instant.parse(entry.path("at").asText()).isBefore(earliest));
    }

    /** Members of its cluster as it sees it, itself included. */
    int members() {
        return get("/v1/status").path("membership").path("members").size();
    }

    boolean isMember() {
        return get("/v1/status").path("membership").path("state").asText().equals("MEMBER");
    }

    Path received(String fileName) {
        return directory.resolve("received").resolve(fileName);
    }
}
