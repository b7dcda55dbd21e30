package dev.banyan.server.cli.download;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.FreePorts;
import dev.banyan.overlay.files.fetch.origin.WebServer;
import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.server.cli.ExitCode;
import dev.banyan.server.cli.TestConsole;
import dev.banyan.server.daemon.StandaloneNode;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Phaser;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code get -i} and {@code preload -i} against a web server on loopback. */
class DownloadListTest {
    private static final byte[] CONTENT = "abc".getBytes(UTF_8);
    private static final String DIGEST = "sha256:ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad";

    @TempDir
    Path directory;

    private final TestConsole console = TestConsole.watched(false);
    private WebServer server;

    @BeforeEach
    void start() throws IOException {
        server = new WebServer().file("/a", CONTENT, "\"1\"").file("/b", CONTENT, "\"2\"");
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private String urls(String list) {
        return list.replace("~", server.uri("/").toString());
    }

    private Path out(String name) {
        return directory.resolve("out").resolve(name);
    }

    private int get(String list, String... options) {
        return get(urls(list).getBytes(UTF_8), options);
    }

    private int get(byte[] list, String... options) {
        List<String> all = new ArrayList<>(List.of(options));
        all.addAll(List.of("-i", "-", "--output-dir", out("").toString(), "--node", directory + "/a.conf"));
        return console.run(
                new GetCommand(
                        new ByteArrayInputStream(list),
                        OutputStream.nullOutputStream(),
                        Map.of("HOME", directory.toString())),
                all.toArray(String[]::new));
    }

    /** Users of aria2 report that a byte order mark becomes part of the first URL. */
    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void readsAListFromAnyEditor(Charset charset) throws IOException {
        String list = "\uFEFF~a \r\n\r\n# comment\r\n~a\r~b\t" + DIGEST + " out=sub/my file # comment";
        assertThat(get(urls(list).getBytes(charset))).as(console.err()).isZero();
        assertThat(out("a")).hasBinaryContent(CONTENT);
        assertThat(out("sub/my file")).hasBinaryContent(CONTENT);
        assertThat(console.err()).contains("2 of 2 files").containsOnlyOnce("directly");
    }

    /** The first two are from aria2 reports: URLs that differ only in the query, and two URLs on one line. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "~a?secret",
                "~b ~c?secret",
                "~A",
                "~b out=a/b",
                "~b out=../b",
                "~b out=/b",
                "~b out=.",
                "~%2e%2e",
                "~?secret",
                "ftp://u:secret@localhost/b",
                "~b sha256:1",
                "~b out=b " + DIGEST
            })
    void rejectsAnInvalidLineBeforeAnyDownload(String line) {
        assertThat(get("~a\n" + line)).isEqualTo(ExitCode.USAGE);
        assertThat(console.err()).contains("stdin: line 2: ").doesNotContain("secret");
        assertThat(out("")).doesNotExist();
    }

    @Test
    void checksTheDigestInAFragment() {
        assertThat(get("~a\n~a#sha256=" + "0".repeat(64) + "\n~b#" + DIGEST)).isEqualTo(ExitCode.FAILED);
        assertThat(out("a")).doesNotExist();
        assertThat(out("b")).hasBinaryContent(CONTENT);
    }

    @Test
    void rejectsTooManyEntriesAndOverlongLines() {
        assertThat(get("~a\n".repeat(DownloadList.ENTRIES_MAX + 1))).isEqualTo(ExitCode.USAGE);
        assertThat(get("~" + "a".repeat(70_000))).isEqualTo(ExitCode.USAGE);
        assertThat(console.err()).contains("split it", "line 1: longer than");
    }

    @Test
    void rejectsAnEmptyList() {
        assertThat(get("# nothing")).isEqualTo(ExitCode.USAGE);
        assertThat(console.err()).contains("no entries");
    }

    @Test
    void rejectsHeadersForSeveralServers() throws IOException {
        try (WebServer other = new WebServer()) {
            assertThat(get("~a\n" + other.uri("/b"), "-H", "X-Key: 1")).isEqualTo(ExitCode.USAGE);
        }
        assertThat(get("~a\n~b", "-H", "X-Key: 1")).isZero();
    }

    @Test
    void rejectsConflictingOptions() {
        assertThat(List.of(
                        get("~a", "-o", "a"),
                        get("~a", "--parallel", "0"),
                        get("~a", urls("~b")),
                        console.run("get"),
                        console.run("preload")))
                .containsOnly(ExitCode.USAGE);
    }

    @Test
    void continuesAfterAFailedEntry() {
        assertThat(get("~missing?secret\n~a", "--parallel", "1")).isEqualTo(ExitCode.FAILED);
        assertThat(console.err()).contains("line 1: ", "1 of 2 entries failed").doesNotContain("secret");
        assertThat(out("a")).hasBinaryContent(CONTENT);
    }

    @Test
    void keepsAnExistingFileOnlyIfItsDigestMatches() throws IOException {
        Files.createDirectories(out(""));
        Files.writeString(out("a"), "old");
        Files.writeString(out("b"), "old");
        Files.write(out("missing"), CONTENT);
        assertThat(get("~a\n~b " + DIGEST + "\n~missing " + DIGEST, "--json")).isZero();
        assertThat(out("a")).hasBinaryContent(CONTENT);
        assertThat(out("b")).hasBinaryContent(CONTENT);
        assertThat(console.out()).containsOnlyOnce("\"FILE\"");
    }

    @Test
    void doesNotFollowALinkOutOfTheDirectory() throws IOException {
        Files.createDirectories(out(""));
        Files.createSymbolicLink(out("link"), directory);
        assertThat(get("~a out=link/escaped")).isEqualTo(ExitCode.FAILED);
        assertThat(directory.resolve("escaped")).doesNotExist();
    }

    @Test
    @Timeout(30)
    void runsEntriesConcurrentlyUpToTheBound() {
        Phaser pair = new Phaser(2);
        Set<Thread> threads = ConcurrentHashMap.newKeySet();
        DownloadList list = DownloadList.parse(urls("~a\n~b\n~c\n~d"), FetchOptions.defaults(), true);
        new ListRunner(console.console(), list, bytes -> {}).run(2, (entry, progress) -> {
            threads.add(Thread.currentThread());
            pair.arriveAndAwaitAdvance();
        });
        assertThat(threads).hasSize(2);
    }

    @Test
    @Tag("long")
    void theOriginSendsAPreloadedOrRepeatedListOnce() throws IOException {
        byte[] large = new byte[300_000];
        server.file("/a", large, "\"3\"").file("/b", large, "\"4\"").file("/c", large, "\"5\"");
        Path list = Files.writeString(directory.resolve("list"), urls("~missing\n~a\n~b"));
        String source = directory + "/b.conf";
        int seed = FreePorts.next();
        StandaloneNode a = startNode("a", seed, seed);
        try (a) {
            StandaloneNode b = startNode("b", seed, 0);
            try (b) {
                await().untilAsserted(() -> {
                    TestConsole tree = new TestConsole();
                    tree.run("tree", "--json", "--node", source);
                    assertThat(tree.out().split("\"attached\":true", -1))
                            .as(tree.err())
                            .hasSize(3);
                });
                assertThat(console.run("preload", "-i", list.toString(), "--node", source))
                        .isEqualTo(ExitCode.FAILED);
                assertThat(console.out()).as(console.err()).contains("a: 1 of 1 verified", "b: 1 of 1 verified");
                assertThat(get("~a\n~b\n~c")).as(console.err()).isZero();
                assertThat(get("~a\n~b\n~c")).as(console.err()).isZero();
                assertThat(server.sentBytes()).isLessThan(4L * large.length);
            }
        }
    }

    private StandaloneNode startNode(String name, int seed, int port) throws IOException {
        Path config = Files.writeString(
                directory.resolve(name + ".conf"), """
                banyan { name = %s, light = on, state-directory = "%s" }
                banyan { seed-nodes = ["127.0.0.1:%d"], control.port = %d }
                """.formatted(name, directory.resolve(name), seed, port));
        return StandaloneNode.start(NodeConfig.load(config, List.of()));
    }

    @Test
    void namesTheForgottenOption() throws IOException {
        Path list = Files.writeString(directory.resolve("urls.txt"), urls("~a"));
        assertThat(console.run(new GetCommand(), list.toString())).isEqualTo(ExitCode.USAGE);
        assertThat(console.err()).contains("use -i " + list);
    }
}
