package dev.banyan.dist.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.banyan.overlay.Recording;
import dev.banyan.overlay.files.fetch.origin.WebServer;
import dev.banyan.server.Main;
import dev.banyan.server.cli.RecordedConsole;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes and commands still provide the paths, statuses, JSON fields and metrics of the last release. */
@Tag("long")
class ReleasedAdminApiTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    static Path directory;

    private static ProcessFleet fleet;
    private static NodeProcess node;

    private final Set<String> facts = new TreeSet<>();

    @BeforeAll
    static void startNodes() throws IOException {
        fleet = new ProcessFleet(directory, 2, "labels.role = web").startAll();
        node = fleet.node("n1");
    }

    @AfterAll
    static void stopNodes() {
        fleet.close();
    }

    @Test
    void everyReleasedPathFieldAndMetricRemains() throws Exception {
        Recording recording = Recording.of("admin-api");
        String transfer = command(fleet, node);
        // Round trips and rates appear when they have been measured.
        await().untilAsserted(() -> {
            read(node, transfer);
            recording.verify(facts);
        });
    }

    /** Commands that are absent here print a response of the admin API unchanged. */
    @Test
    void everyReleasedFieldOfCommandOutputRemains() throws Exception {
        Path site = Files.createDirectory(directory.resolve("site"));
        Files.writeString(site.resolve("index"), "1");
        run("send DIRECTORY", "send", site.toString());
        Files.writeString(site.resolve("index"), "22");
        run("send --dry-run", "send", site.toString(), "--dry-run");
        run("send DIRECTORY", "send", site.toString());
        run("release list", "release", "list", "site");
        run("rollback", "rollback", "site", "--to", "n2");
        run("send FILE", "send", site.resolve("index").toString());
        try (WebServer origin = new WebServer().file("/a", new byte[100], "1").file("/b", new byte[200], "2")) {
            run(
                    "get",
                    "get",
                    origin.uri("/a").toString(),
                    "-o",
                    directory.resolve("a").toString());
            run("preload", "preload", origin.uri("/b").toString());
        }
        run("store list", "store", "list");
        Thread subscriber = new Thread(() ->
                Main.run(RecordedConsole.piped().console(), "subscribe", "news", "--count=1", "--node=" + node.config));
        subscriber.setDaemon(true);
        subscriber.start();
        run(
                "publish",
                "publish",
                "news",
                "--min-members",
                "1",
                "--file",
                site.resolve("index").toString());
        node.post("/v1/state/load", "{\"value\": \"1\"}");
        run("state list", "state", "list");
        run("state get", "state", "get", "load");
        run("state get MEMBER", "state", "get", "load", "n1");
        run("journal", "journal");
        run("doctor", "doctor");

        Recording.of("command-output").verify(facts);
    }

    private void run(String label, String... words) throws IOException {
        RecordedConsole console = RecordedConsole.piped();
        String[] arguments = Stream.concat(Stream.of(words), Stream.of("--json", "--node", node.config.toString()))
                .toArray(String[]::new);
        int code = Main.run(console.console(), arguments);
        assertThat(console.out())
                .as("%s exits with %d: %s", label, code, console.err())
                .isNotEmpty();
        for (String line : console.out().lines().toList()) {
            describe(label + " ", JSON.readTree(line));
        }
    }

    /** Makes every kind of change once. Returns the path of a finished transfer. */
    private String command(ProcessFleet fleet, NodeProcess node) throws IOException {
        Path app = Files.createDirectory(directory.resolve("app"));
        for (String version : List.of("1", "22")) {
            Files.writeString(app.resolve("version"), version);
            awaitComplete(node, post(node, "/v1/send", "/v1/send", "{\"file\": \"" + app + "\"}"));
        }
        String finished = awaitComplete(
                node, post(node, "/v1/releases/NAME/rollback", "/v1/releases/app/rollback", "{\"to\": [\"n2\"]}"));
        String slow = node.sendAt("64kbit", fleet.randomFile("slow", 4_000_000));
        post(node, "/v1/transfers/ID/limit", slow + "/limit", "{\"limit\": \"65kbit\"}");
        post(node, "/v1/transfers/ID/cancel", slow + "/cancel", "{}");
        post(node, "/v1/state/TABLE", "/v1/state/gone", "{\"value\": \"1\"}");
        post(node, "/v1/state/TABLE/remove", "/v1/state/gone/remove", "{}");
        post(node, "/v1/state/TABLE", "/v1/state/load", "{\"value\": \"1\"}");
        post(node, "/v1/questions/TOPIC", "/v1/questions/q", "{\"question\": \"?\", \"withinMillis\": 100}");
        for (String path :
                List.of("/v1/limits", "/v1/reload", "/v1/console", "/v1/answers", "/v1/fetch", "/v1/preload")) {
            post(node, path, path, path.equals("/v1/limits") ? "{\"up\": \"1gbit\"}" : "{}");
        }
        return finished;
    }

    private static String awaitComplete(NodeProcess node, JsonNode sent) {
        String path = "/v1/transfers/" + sent.path("id").asText();
        await().until(() -> node.get(path).path("done").asBoolean());
        return path;
    }

    private JsonNode post(NodeProcess node, String pattern, String path, String body) throws IOException {
        HttpResponse<String> response = node.post(path, body);
        JsonNode json = JSON.readTree(response.body());
        describe("POST " + pattern + " " + response.statusCode() + " ", json);
        return json;
    }

    private void read(NodeProcess node, String transfer) throws IOException, InterruptedException {
        for (String path : List.of(
                "/health",
                "/v1/status",
                "/v1/tree",
                "/v1/members",
                "/v1/members/n2/why",
                "/v1/transfers",
                "/v1/journal",
                "/v1/topics",
                "/v1/state",
                "/v1/state/load",
                "/v1/releases",
                "/v1/limits")) {
            describe("GET " + path + " ", node.get(path));
        }
        describe("GET /v1/transfers/ID ", node.get(transfer));
        describe("GET /v1/transfers/ID/members ", node.get(transfer + "/members"));
        try (Stream<String> lines = node.lines("/metrics")) {
            lines.filter(line -> line.startsWith("# TYPE banyan_"))
                    .forEach(line -> facts.add("metric " + line.substring("# TYPE ".length())));
        }
    }

    private void describe(String prefix, JsonNode json) {
        facts.add(prefix.strip());
        if (json.isArray()) {
            json.forEach(element -> describe(prefix + "[]", element));
        } else {
            json.properties().forEach(field -> describe(prefix + "." + field.getKey(), field.getValue()));
        }
    }
}
