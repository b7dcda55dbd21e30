package dev.banyan.server.cli.download;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.banyan.overlay.FreePorts;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.base.platform.RootAccess;
import dev.banyan.overlay.engine.bulk.disk.StoredName;
import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.server.CommandProcess;
import dev.banyan.server.cli.ExitCode;
import dev.banyan.server.cli.TestConsole;
import dev.banyan.server.daemon.StandaloneNode;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that mirrors a hub shares its files with {@code get}, and saves the hub's requests. */
@Tag("long")
class HubMirrorTest {
    private static final Map<String, String> FILES =
            Map.of("config.json", "{}", "weights.bin", "0123456789".repeat(10_000));
    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir
    Path directory;

    private final TestConsole console = new TestConsole();
    private final int port = FreePorts.next();
    private MockHub hub;
    private StandaloneNode node;
    private String commit;

    @BeforeEach
    void startHub() throws IOException {
        hub = new MockHub();
        commit = hub.commit(FILES);
    }

    @AfterEach
    void stop() {
        node.close();
        hub.close();
    }

    private void startNode(boolean mirrors, String... settings) throws IOException {
        String mirror = mirrors ? "banyan.mirror.http.%d = \"%s\"".formatted(port, hub.api.uri("")) : "";
        Path config = Files.writeString(directory.resolve("a.conf"), """
                banyan { name = a, light = on, state-directory = "%s" }
                %s
                """.formatted(directory.resolve("a"), mirror));
        node = StandaloneNode.start(NodeConfig.load(config, List.of(settings)));
    }

    private int get(String token, String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--node", directory + "/a.conf"));
        Map<String, String> environment =
                Map.of("HOME", directory.toString(), "HF_ENDPOINT", "http://127.0.0.1:" + port, "HF_TOKEN", token);
        return console.run(
                new GetCommand(System.in, OutputStream.nullOutputStream(), environment), all.toArray(String[]::new));
    }

    private void getByUrl(MockHub from) {
        String url = from.api.uri("/org/model/resolve/main/weights.bin").toString();
        assertThat(get("", url, "-H", "Authorization: Bearer " + MockHub.TOKEN, "-o", directory + "/file"))
                .as(console.err())
                .isZero();
    }

    private HttpResponse<String> send(String method, String path, String token) throws Exception {
        return CLIENT.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/org/model/resolve/" + path))
                        .method(method, HttpRequest.BodyPublishers.noBody())
                        .headers("User-Agent", "hf_hub/1.0", "Authorization", "Bearer " + token)
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    /** Downloads as the hub's client does. */
    private void load(String revision, String name) throws Exception {
        assertThat(send("HEAD", revision + "/" + name, MockHub.TOKEN).statusCode())
                .isEqualTo(200);
        assertThat(send("GET", revision + "/" + name, MockHub.TOKEN).body()).isEqualTo(FILES.get(name));
    }

    private long sentBytes() {
        return hub.api.sentBytes() + hub.cdn.sentBytes();
    }

    @Test
    void aCorruptFileFromGitIsNeitherPreloadedNorCached() throws Exception {
        startNode(true);
        hub.corrupt.add("config.json");
        String url = hub.api.uri("/org/model/resolve/main/config.json").toString();

        assertThat(console.run(
                        "preload",
                        url,
                        "-H",
                        "Authorization: Bearer " + MockHub.TOKEN,
                        "--node",
                        directory + "/a.conf"))
                .isEqualTo(ExitCode.FAILED);
        assertThat(console.err()).contains("the content has the digest git:");

        hub.corrupt.clear();
        load(commit, "config.json");
    }

    @Test
    void servesADownloadedModelUnderEveryRevisionButOnlyWithItsToken() throws Exception {
        startNode(true);
        assertThat(get(MockHub.TOKEN, "hf://org/model", "--output-dir", directory + "/out"))
                .as(console.err())
                .isZero();

        for (String revision : List.of(commit, "main", hub.commit(FILES))) {
            for (String name : FILES.keySet()) {
                load(revision, name);
                assertThat(send("GET", revision + "/" + name, "other").statusCode())
                        .isEqualTo(401);
            }
        }
        getByUrl(hub);
        assertThat(get("other", "hf://org/model", "--output-dir", directory + "/denied"))
                .isEqualTo(ExitCode.FAILED);
        assertThat(directory.resolve("denied/.banyan-hub")).isDirectoryNotContaining("glob:**staged*");
        assertThat(sentBytes()).isEqualTo(100_002);

        long requests = hub.resolveCount();
        load(commit, "weights.bin");
        assertThat(hub.resolveCount()).isEqualTo(requests + 1);
        hub.acceptedToken = "renewed";
        assertThat(send("HEAD", commit + "/weights.bin", MockHub.TOKEN).statusCode())
                .isEqualTo(401);
        assertThat(send("GET", commit + "/weights.bin", MockHub.TOKEN).statusCode())
                .isEqualTo(401);

        // A server that is not mirrored cannot obtain the cached file by naming its digest.
        try (MockHub stranger = new MockHub()) {
            stranger.commit(FILES);
            stranger.corrupt.add("weights.bin");
            getByUrl(stranger);
            assertThat(directory.resolve("file")).content().startsWith("!");
        }
    }

    /** Downloads as a user who is not in {@code banyan.mirror.users}. */
    private String loadAsNobody(String path) throws IOException {
        List<String> command = new ArrayList<>(
                List.of("setpriv --reuid=65534 --regid=65534 --clear-groups curl -qs --noproxy * -m 60 -H".split(" ")));
        command.addAll(List.of("Authorization: Bearer " + MockHub.TOKEN, "http://127.0.0.1:" + port + path));
        try (CommandProcess curl = CommandProcess.start(new ProcessBuilder(command))) {
            return curl.out();
        }
    }

    @Test
    void aStatedDigestOpensTheCacheToOtherUsersOnlyForAPinnedCommit() throws Exception {
        assumeTrue(RootAccess.isRoot()
                && Files.isExecutable(Path.of("/usr/bin/setpriv"))
                && Files.isExecutable(Path.of("/usr/bin/curl")));
        String weights = FILES.get("weights.bin");
        Files.writeString(
                Files.createDirectories(directory.resolve("cache/pins")).resolve(Sha256.hex("model")),
                "format 1\nmodel\n%s\n%s 100000\n".formatted(commit, StoredName.of("sha256:" + Sha256.hex(weights))));
        startNode(true, "banyan.origin.directory=\"" + directory.resolve("cache") + '"');
        load(commit, "weights.bin");
        String forged = hub.commit(FILES);
        hub.corrupt.add("weights.bin");

        assertThat(loadAsNobody("/org/other/resolve/" + forged + "/weights.bin"))
                .startsWith("!");
        assertThat(loadAsNobody("/org/model/resolve/" + commit + "/weights.bin"))
                .startsWith("0123");
    }

    @Test
    void twentyWorkersCostOneCheckOfEachFileIfAuthorizationsAreReused() throws Exception {
        startNode(true, "banyan.origin.reuse-authorization=60s");

        for (int worker = 0; worker < 20; worker++) {
            load(commit, "weights.bin");
            assertThat(send("HEAD", commit + "/optional.json", MockHub.TOKEN).statusCode())
                    .isEqualTo(404);
        }

        assertThat(hub.resolveCount()).as("two checks and the download").isEqualTo(3);
        assertThat(send("GET", commit + "/weights.bin", "other").statusCode()).isEqualTo(401);
        load("main", "config.json");
        hub.commit(Map.of("config.json", "moved"));
        assertThat(send("GET", "main/config.json", MockHub.TOKEN).body()).isEqualTo("moved");
    }

    @Test
    @Tag("extended")
    void sharesAFileThatExceedsTheCacheInSegments() throws Exception {
        String large = "0123456789".repeat(800_000);
        String revision = hub.commit(Map.of("large.bin", large));
        startNode(true, "banyan.origin.limit=5MiB", "banyan.origin.segment-size=1MiB");

        assertThat(get(MockHub.TOKEN, "hf://org/model", "--output-dir", directory + "/out"))
                .as(console.err())
                .isZero();
        HttpResponse<String> response = send("GET", revision + "/large.bin", MockHub.TOKEN);

        assertThat(console.err()).doesNotContain("not shared");
        assertThat(response.headers().firstValue("Banyan-From")).isPresent();
        assertThat(response.body().equals(large)).isTrue();
    }

    @Test
    void keepsAFileThatWasCachedUnderItsValidator() throws Exception {
        startNode(false);
        getByUrl(hub);
        // A client gets its last byte when the content is verified, which precedes the commit to the cache.
        await().untilAsserted(() -> assertThat(directory.resolve("a"))
                .isDirectoryRecursivelyContaining(file -> file.toFile().length() == 100_000
                        && !file.getFileName().toString().startsWith(".")));
        node.close();
        startNode(true);

        load("main", "weights.bin");

        assertThat(sentBytes()).isEqualTo(100_000);
    }
}
