package dev.banyan.server.cli.download;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.FreePorts;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.files.fetch.origin.WebServer;
import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.server.admin.request.RecipientFields;
import dev.banyan.server.admin.request.StorageBodies.PinRequest;
import dev.banyan.server.cli.ExitCode;
import dev.banyan.server.cli.TestConsole;
import dev.banyan.server.cli.client.AdminClient;
import dev.banyan.server.cli.client.NodeAddress;
import dev.banyan.server.daemon.StandaloneNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Node a preloads to b, whose cache holds 1 MB, and to c. A web server is both an origin and a registry. */
@Tag("long")
class PinTest {
    private static final String MANIFEST = "application/vnd.oci.image.manifest.v1+json";
    private static final int LAYER_BYTES = 300_000;
    private static final List<StandaloneNode> NODES = new ArrayList<>();

    @TempDir
    static Path directory;

    private static WebServer server;
    private static String registry;
    private static int mirror;

    @BeforeAll
    static void start() throws IOException {
        server = new WebServer();
        registry = server.uri("").getAuthority();
        mirror = FreePorts.next();
        int seed = FreePorts.next();
        for (String name : List.of("a", "b", "c")) {
            Files.writeString(config(name), """
                    banyan { name = %s, light = on, state-directory = "%s", origin.limit = %s }
                    banyan { seed-nodes = ["127.0.0.1:%d"], control.port = %d, mirror.ports { "%d" = "http://%s" } }
                    """.formatted(
                            name,
                            directory.resolve(name),
                            name.equals("b") ? "1MB" : "10MB",
                            seed,
                            name.equals("a") ? seed : 0,
                            name.equals("b") ? mirror : FreePorts.next(),
                            registry));
            NODES.add(StandaloneNode.start(NodeConfig.load(config(name), List.of())));
        }
        await().untilAsserted(() -> assertThat(
                        run(ExitCode.OK, "tree", "--json").out().split("\"attached\":true", -1))
                .hasSize(4));
        await().until(() -> client().members().size() == 3);
    }

    @AfterEach
    void unpinAll() {
        client().storage()
                .pins("")
                .members()
                .values()
                .forEach(listing ->
                        listing.pins().forEach(pin -> client().storage().unpin(pin.name(), List.of())));
    }

    @AfterAll
    static void stop() {
        NODES.parallelStream().forEach(StandaloneNode::close);
        server.close();
    }

    private static Path config(String node) {
        return directory.resolve(node + ".conf");
    }

    private static AdminClient client() {
        return AdminClient.of(NodeAddress.find(config("a"), List.of()));
    }

    private static TestConsole run(int exitCode, String... words) {
        return runOn("a", exitCode, words);
    }

    private static TestConsole runOn(String node, int exitCode, String... words) {
        TestConsole console = new TestConsole();
        int actual = console.run(
                Stream.concat(Stream.of(words), Stream.of("--node", config(node).toString()))
                        .toArray(String[]::new));
        assertThat(actual).as(console.err()).isEqualTo(exitCode);
        return console;
    }

    private static String file(String name) {
        server.file("/" + name, new byte[LAYER_BYTES], "\"" + name + "\"");
        return server.uri("/" + name).toString();
    }

    /** Returns the fields of its descriptor. */
    private static String store(String kind, String content, String... tags) {
        String digest = "sha256:" + Sha256.hex(content);
        Stream.concat(Stream.of(digest), Stream.of(tags))
                .forEach(reference -> server.answer("/v2/app/" + kind + "/" + reference, exchange -> {
                    exchange.getResponseHeaders().set("Content-Type", MANIFEST);
                    exchange.getResponseHeaders().set("Docker-Content-Digest", digest);
                    server.send(exchange, content.getBytes(StandardCharsets.UTF_8), "\"1\"");
                }));
        return "\"digest\":\"%s\",\"size\":%d".formatted(digest, content.length());
    }

    /** Stores an image with a layer for each letter. */
    private static String image(String letters, String... tags) {
        List<String> layers = letters.chars()
                .mapToObj(letter ->
                        "{" + store("blobs", Character.toString(letter).repeat(LAYER_BYTES)) + "}")
                .toList();
        return store("manifests", "{\"config\":{%s},\"layers\":%s}".formatted(store("blobs", "{}"), layers), tags);
    }

    private static String pull(String path) throws Exception {
        HttpResponse<String> response = HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + mirror + "/v2/app/" + path))
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.headers().firstValue("Banyan-From")).contains("STORE");
        return response.body();
    }

    @Test
    void anImageThatOneRecipientCannotHoldIsRefusedBeforeItsFirstLayer() {
        image("ABCD", "large");
        long sentBytes = server.sentBytes();

        assertThat(run(ExitCode.FAILED, "preload", registry + "/app:large").err())
                .contains("on b: it needs 1.2 MB, but pins may use 900.0 kB", "banyan.origin.limit");
        assertThat(server.sentBytes() - sentBytes).isLessThan(LAYER_BYTES);
        assertThat(run(ExitCode.OK, "pin", "list").out()).isEqualTo("no pins\n");
    }

    @Test
    void severalPlatformsStayCachedAndTheirPullCostsOneRequestForEachPart() throws Exception {
        String entry = "{%s,\"platform\":{\"os\":\"linux\",\"architecture\":\"%s\"}}";
        store(
                "manifests",
                "{\"manifests\":"
                        + List.of(
                                entry.formatted(image("x"), "amd64"),
                                entry.formatted(image("y"), "arm64"),
                                entry.formatted(image("z"), "s390x"))
                        + "}",
                "multi");

        assertThat(run(
                                ExitCode.OK,
                                "preload",
                                registry + "/app:multi",
                                "--to",
                                "b",
                                "--platform",
                                "linux/amd64",
                                "--platform",
                                "linux/arm64/v8")
                        .err())
                .contains("left out linux/s390x;", "pinned on b until", "60% of a cache");
        for (String name : List.of("other-1", "other-2")) {
            run(ExitCode.OK, "preload", file(name), "--no-pin");
        }
        int before = server.requests().size();
        assertThat(pull("manifests/multi")).contains("s390x");
        for (String letter : List.of("x", "y")) {
            pull("blobs/sha256:" + Sha256.hex(letter.repeat(LAYER_BYTES)));
        }
        assertThat(server.requests().stream().skip(before)).hasSize(3).allMatch(line -> line.startsWith("PROBE "));
    }

    @Test
    void aNameReplacesItsEarlierSetAndIsRemovedFromOnePlace() throws IOException {
        for (String day : List.of("monday", "tuesday")) {
            Path list = Files.write(directory.resolve(day), List.of(file(day + "-1"), file(day + "-2")));
            run(ExitCode.OK, "preload", "-i", list.toString(), "--pin", "daily");
        }

        assertThat(run(ExitCode.OK, "pin", "list").out()).containsPattern("daily +2 +600\\S* kB +a, b, c\n");
        assertThat(runOn("b", ExitCode.FAILED, "store", "remove", file("tuesday-1"))
                        .err())
                .contains("banyan pin remove daily");
        assertThat(runOn("c", ExitCode.OK, "pin", "remove", "daily", "--to", "b")
                        .out())
                .isEqualTo("unpinned daily on b\n");
        assertThat(run(ExitCode.OK, "pin", "remove", "daily").out()).isEqualTo("unpinned daily on a, c\n");
        assertThat(run(ExitCode.FAILED, "pin", "remove", "daily").err()).contains("no selected member has a pin");
    }

    @Test
    void theNodeThatRunsThePreloadPinsTheContentIfItIsSelected() {
        run(ExitCode.OK, "preload", file("own"), "--to", "a,c", "--pin", "own");
        run(ExitCode.OK, "preload", file("matched"), "--where", "role!=db", "--pin", "matched");
        run(ExitCode.OK, "preload", file("counted"), "--to", "3", "--pin", "counted");

        assertThat(run(ExitCode.OK, "pin", "list").out())
                .containsPattern("counted +1 +300\\S* kB +a, b, c\n")
                .containsPattern("own +1 +300\\S* kB +a, c\n")
                .containsPattern("matched +1 +300\\S* kB +a, b, c\n");
        assertThat(run(ExitCode.FAILED, "preload", file("alone"), "--to", "a").err())
                .contains("only a is selected");
    }

    @Test
    void anEmptyFileIsPartOfItsSet() throws IOException {
        server.file("/empty", new byte[0], "\"0\"");
        Path list = Files.write(
                directory.resolve("with-empty"),
                List.of(file("full"), server.uri("/empty").toString()));
        run(ExitCode.OK, "preload", "-i", list.toString());

        assertThat(run(ExitCode.OK, "pin", "list").out()).containsPattern("with-empty +2 +300\\S* kB +a, b, c\n");
    }

    @Test
    void aFailedPreloadKeepsTheEarlierSet() {
        run(ExitCode.OK, "preload", file("good"), "--pin", "data");
        run(ExitCode.FAILED, "preload", server.uri("/absent").toString(), "--pin", "data");

        assertThat(run(ExitCode.OK, "pin", "list", "da").out()).containsPattern("data +1 +300\\S* kB +a, b, c\n");
    }

    @Test
    void aFailedFirstPreloadReportsItsPinAsIncomplete() {
        String digest = "sha256:" + Sha256.hex("other content");

        assertThat(run(ExitCode.FAILED, "preload", file("wrong"), "--digest", digest, "--pin", "wrong")
                        .err())
                .contains("the pin is incomplete", "banyan pin remove wrong", "the origin sent wrong content")
                .doesNotContain("pinned on");
    }

    @Test
    void theEarlierImageStaysPinnedUntilItsSuccessorHasArrived() {
        image("e", "daily");
        run(ExitCode.OK, "preload", registry + "/app:daily");
        String earlier = run(ExitCode.OK, "pin", "list", "--json").out();
        image("f", "daily");
        server.answer(
                "/v2/app/blobs/sha256:" + Sha256.hex("f".repeat(LAYER_BYTES)),
                exchange -> exchange.sendResponseHeaders(403, -1));

        run(ExitCode.FAILED, "preload", registry + "/app:daily");
        assertThat(run(ExitCode.OK, "pin", "list", "--json").out()).isEqualTo(earlier);

        image("gh", "daily");
        run(ExitCode.OK, "preload", registry + "/app:daily", "--to", "c");
        assertThat(run(ExitCode.OK, "pin", "list").out())
                .containsPattern("daily +\\p{XDigit}{12} +4 +600\\S* kB +c\n")
                .doesNotContain("incoming");
    }

    @Test
    void aFileThatChangesAfterItWasPinnedFailsTheCommand() {
        AtomicInteger checks = new AtomicInteger();
        server.answer("/moving", exchange -> {
            int version =
                    Math.min(2, checks.addAndGet(exchange.getRequestMethod().equals("HEAD") ? 1 : 0));
            server.send(exchange, new byte[100_000], "\"" + version + "\"");
        });

        assertThat(run(ExitCode.FAILED, "preload", server.uri("/moving").toString())
                        .err())
                .contains("not completely pinned on a, b, c");
    }

    @Test
    void aSetMayExceedOneRequestAndOneQuery() {
        List<PinRequest.File> files = IntStream.range(0, 700)
                .mapToObj(index -> PinRequest.File.of(
                        server.uri("/" + index),
                        FetchOptions.defaults().withDigest("sha256:" + Sha256.hex("" + index)),
                        Optional.of(1000L)))
                .toList();
        client().storage().pin(new PinRequest("many", Optional.empty(), files, RecipientFields.of(List.of())));

        assertThat(run(ExitCode.OK, "pin", "list").out())
                .containsPattern("many +700 +700\\S* kB +700\\S* kB +a, b, c\n");
    }
}
