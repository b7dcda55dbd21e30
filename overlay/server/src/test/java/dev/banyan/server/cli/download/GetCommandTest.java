package dev.banyan.server.cli.download;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.base.platform.Permissions;
import dev.banyan.overlay.files.fetch.cache.ContentCache;
import dev.banyan.overlay.files.fetch.origin.OriginClient;
import dev.banyan.overlay.files.fetch.origin.WebServer;
import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.server.cli.ExitCode;
import dev.banyan.server.cli.TestConsole;
import dev.banyan.server.daemon.StandaloneNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** With a real node, or without one, and a web server on loopback. */
@Tag("long")
class GetCommandTest {
    private static final byte[] CONTENT = new byte[300_001];

    @TempDir
    static Path directory;

    private static StandaloneNode node;
    private static WebServer server;

    private final TestConsole console = new TestConsole();
    private final ByteArrayOutputStream stdout = new ByteArrayOutputStream();

    @BeforeAll
    static void start() throws IOException {
        new Random(7).nextBytes(CONTENT);
        server = new WebServer().file("/dist/app.tar", CONTENT, "\"1\"");
        Files.writeString(config(), """
                banyan { name = a, light = on, state-directory = "%s" }
                """.formatted(directory.resolve("a")));
        node = StandaloneNode.start(NodeConfig.load(config(), List.of()));
    }

    @AfterAll
    static void stop() {
        node.close();
        server.close();
    }

    private static Path config() {
        return directory.resolve("a.conf");
    }

    private int get(Path config, String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--node", config.toString()));
        return console.run(
                new GetCommand(System.in, stdout, Map.of("HOME", directory.toString())), all.toArray(String[]::new));
    }

    private static String url() {
        return server.uri("/dist/app.tar").toString();
    }

    private static String digest() throws Exception {
        return "sha256:"
                + HexFormat.of()
                        .formatHex(java.security.MessageDigest.getInstance("SHA-256")
                                .digest(CONTENT));
    }

    @Test
    @Tag("smoke")
    void downloadsThroughTheNode() throws Exception {
        Path file = directory.resolve("copy.tar");
        assertThat(get(config(), url(), "-o", file.toString(), "--digest", digest(), "--json"))
                .as(console.err())
                .isEqualTo(ExitCode.OK);
        assertThat(file).hasBinaryContent(CONTENT);
        assertThat(console.out()).contains("\"bytes\":300001", "\"file\":\"" + file + "\"");
        assertThat(console.err()).doesNotContain("directly");
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void aDownloadWithCredentialsIsPrivateAndAReplacedFileKeepsItsMode() throws IOException {
        Path file = directory.resolve("private.tar");
        Path open = directory.resolve("open.tar");

        assertThat(get(config(), url(), "-o", open.toString())).isZero();
        assertThat(Permissions.of(open)).isEqualTo(Permissions.of(Files.createFile(directory.resolve("by-umask"))));

        assertThat(get(config(), url(), "-o", file.toString(), "-H", "Authorization: Bearer secret"))
                .isZero();
        assertThat(Permissions.of(file)).isEqualTo("rw-------");

        Permissions.set(file, "rw-r-----");
        assertThat(get(config(), url(), "-o", file.toString())).isZero();
        assertThat(Permissions.of(file)).isEqualTo("rw-r-----");
    }

    @Test
    void stdoutGetsTheBytesAlone() {
        assertThat(get(config(), url(), "-o", "-")).as(console.err()).isEqualTo(ExitCode.OK);
        assertThat(stdout.toByteArray()).isEqualTo(CONTENT);
        assertThat(console.out()).isEmpty();
    }

    @Test
    void withoutANodeTheServerIsAskedDirectly() {
        Path file = directory.resolve("d".repeat(255));
        assertThat(get(directory.resolve("none.conf"), url(), "-o", file.toString()))
                .as(console.err())
                .isEqualTo(ExitCode.OK);
        assertThat(file).hasBinaryContent(CONTENT);
        assertThat(console.err()).contains("downloading directly from the origin");
    }

    @Test
    void aFileOfUnknownLengthComesFromTheServerItself() {
        server.answer("/stream.txt", exchange -> {
            exchange.sendResponseHeaders(200, exchange.getRequestMethod().equals("HEAD") ? -1 : 0);
            if (!exchange.getRequestMethod().equals("HEAD")) {
                exchange.getResponseBody().write(CONTENT);
            }
        });
        Path file = directory.resolve("stream.txt");
        assertThat(get(config(), server.uri("/stream.txt").toString(), "-o", file.toString()))
                .as(console.err())
                .isEqualTo(ExitCode.OK);
        assertThat(file).hasBinaryContent(CONTENT);
        assertThat(console.err()).contains("does not state its length");
    }

    @Test
    void aFileThatTheNodeCannotKeepComesFromTheServerItself() throws IOException {
        Path small = directory.resolve("small.conf");
        Files.writeString(small, """
                banyan { name = b, light = on, state-directory = "%s", origin.limit = 1000 }
                """.formatted(directory.resolve("b")));
        Path file = directory.resolve("large");
        try (StandaloneNode other = StandaloneNode.start(NodeConfig.load(small, List.of()))) {
            assertThat(get(small, url(), "-o", file.toString()))
                    .as(console.err())
                    .isEqualTo(ExitCode.OK);
        }
        assertThat(file).hasBinaryContent(CONTENT);
        assertThat(console.err()).contains("not shared with other members", "banyan.origin.limit");
    }

    @Test
    void aFileWithAnotherDigestDoesNotAppear() {
        Path file = directory.resolve("wrong.tar");
        String other = "sha256:" + "ab".repeat(32);
        assertThat(get(config(), url(), "-o", file.toString(), "--digest", other))
                .isEqualTo(ExitCode.FAILED);
        assertThat(console.err()).contains("not " + other);
        assertThat(get(directory.resolve("none.conf"), url(), "-o", file.toString(), "--digest", other))
                .isEqualTo(ExitCode.FAILED);
        assertThat(directory).isDirectoryNotContaining(path -> path.toString().matches(".*(wrong.tar|part)"));
    }

    @Test
    void aLinkStaysALinkAndAPipeAPipe() throws Exception {
        Path target = Files.writeString(directory.resolve("target"), "old");
        Path link = Files.createSymbolicLink(directory.resolve("link"), target);
        assertThat(get(config(), url(), "-o", link.toString())).isEqualTo(ExitCode.OK);
        assertThat(link).isSymbolicLink();
        assertThat(target).hasBinaryContent(CONTENT);

        Path pipe = directory.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        CompletableFuture<byte[]> read = new CompletableFuture<>();
        Thread reader = new Thread(() -> {
            try (InputStream in = Files.newInputStream(pipe)) {
                read.complete(in.readAllBytes());
            } catch (IOException e) {
                read.completeExceptionally(e);
            }
        });
        reader.setDaemon(true);
        reader.start();
        assertThat(get(config(), url(), "-o", pipe.toString())).isEqualTo(ExitCode.OK);
        assertThat(read.get(SOON.toSeconds(), TimeUnit.SECONDS)).isEqualTo(CONTENT);
    }

    @Test
    void theRestOfAnotherFileIsNotAddedToTheBeginOfTheFirst() {
        byte[] other = new byte[CONTENT.length];
        server.file("/changing", CONTENT, "\"1\"");
        AtomicInteger parts = new AtomicInteger();
        server.eachPart(() -> {
            if (parts.incrementAndGet() == 10) {
                server.file("/changing", other, "\"2\"");
                WebServer.orFail(new IOException("broken (expected in this test)"));
            }
        });
        Path file = directory.resolve("changing");
        String url = server.uri("/changing").toString();
        for (Path config : List.of(config(), directory.resolve("none.conf"))) {
            parts.set(0);
            server.file("/changing", CONTENT, "\"1\"");
            assertThat(get(config, url, "-o", file.toString()))
                    .as(console.err())
                    .isEqualTo(ExitCode.OK);
            assertThat(file).hasBinaryContent(other);
        }
        parts.set(0);
        server.file("/changing", CONTENT, "\"1\"");
        assertThat(get(directory.resolve("none.conf"), url, "-o", "-")).isEqualTo(ExitCode.FAILED);
        assertThat(console.err()).contains("changed at the origin");
        server.eachPart(() -> {});
    }

    @Test
    void whatTheServerDoesNotHaveIsAFailureWithItsReason() {
        assertThat(get(
                        config(),
                        server.uri("/missing").toString(),
                        "-o",
                        directory.resolve("x").toString()))
                .isEqualTo(ExitCode.FAILED);
        assertThat(console.err()).contains("status 404");
    }

    @Test
    void secretsInTheUrlReachNeitherMessagesNorTheDisk() throws IOException {
        String login = server.uri("").toString().replace("//", "//me:hidden@");
        String output = directory.resolve("x").toString();
        assertThat(get(config(), login + "/dist/app.tar?private_token=hidden", "-o", output))
                .isEqualTo(ExitCode.OK);
        for (Path config : List.of(config(), directory.resolve("none.conf"))) {
            assertThat(get(config, login + "/missing?sig=hidden", "-o", output)).isEqualTo(ExitCode.FAILED);
        }
        assertThat(get(config(), url(), login + "/second?sig=hidden")).isEqualTo(ExitCode.USAGE);
        assertThat(console.err()).doesNotContain("hidden");
        assertThat(new ContentCache(directory.resolve("a/content"), 0).items())
                .isNotEmpty()
                .noneMatch(item -> item.key().contains("hidden"));
    }

    @Test
    void theCommandWaitsAsLongAsTheOriginAsksWithinItsTimeout() {
        AtomicInteger requests = new AtomicInteger();
        server.answer("/busy", exchange -> {
            if (requests.incrementAndGet() > 2) {
                server.send(exchange, CONTENT, "\"1\"");
            } else {
                exchange.getResponseHeaders().set("Retry-After", requests.get() == 1 ? "86400" : "1");
                exchange.sendResponseHeaders(429, -1);
            }
        });
        Path file = directory.resolve("busy");
        assertThat(get(config(), server.uri("/busy").toString(), "-o", file.toString()))
                .isEqualTo(ExitCode.FAILED);
        assertThat(console.err()).contains("status 429", "would exceed --timeout");
        assertThat(get(config(), server.uri("/busy").toString(), "-o", file.toString()))
                .isEqualTo(ExitCode.OK);
        assertThat(file).hasBinaryContent(CONTENT);
    }

    @Test
    void theTimeoutEndsAWaitForASilentOrigin() {
        CountDownLatch never = new CountDownLatch(1);
        server.answer("/silent", exchange -> WebServer.await(never));
        Path file = directory.resolve("silent");
        for (Path config : List.of(config(), directory.resolve("none.conf"))) {
            assertThat(get(config, server.uri("/silent").toString(), "-o", file.toString(), "--timeout", "200ms"))
                    .isEqualTo(ExitCode.FAILED);
        }
        assertThat(console.err()).contains("(--timeout)");
        assertThat(directory).isDirectoryNotContaining(path -> path.toString().matches(".*(silent|part)"));
    }

    @Test
    void loginsComeFromNetrcAlsoForTheTargetOfARedirect() throws IOException {
        Path netrc = Files.writeString(directory.resolve(".netrc"), "machine localhost login me password \"a b\"");
        String guarded = server.uri("/guarded").toString().replace("127.0.0.1", "localhost");
        server.answer("/guarded", exchange -> {
            if (OriginClient.basicAuthorization("me:a b")
                    .equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
                server.send(exchange, CONTENT, "\"1\"");
            } else {
                exchange.sendResponseHeaders(401, -1);
            }
        });
        server.answer("/portal", exchange -> {
            exchange.getResponseHeaders().set("Location", guarded);
            exchange.sendResponseHeaders(exchange.getRequestHeaders().containsKey("Authorization") ? 400 : 302, -1);
        });
        Path file = directory.resolve("guarded");
        assertThat(get(config(), guarded, "-o", file.toString()))
                .as(console.err())
                .isEqualTo(ExitCode.OK);
        assertThat(console.err()).doesNotContain("directly");
        assertThat(get(config(), server.uri("/portal").toString(), "-o", file.toString()))
                .as(console.err())
                .isEqualTo(ExitCode.OK);
        assertThat(file).hasBinaryContent(CONTENT);
        Files.delete(netrc);
    }

    @Test
    void anEmptyFileIsNotTakenForContentWithADigest() throws Exception {
        server.file("/empty", new byte[0], "\"1\"");
        String output = directory.resolve("empty").toString();
        assertThat(get(
                        config(),
                        server.uri("/empty").toString(),
                        "-o",
                        output,
                        "--digest",
                        "sha256:" + "cd".repeat(32)))
                .isEqualTo(ExitCode.FAILED);
        assertThat(get(config(), server.uri("/empty").toString(), "-o", output))
                .as(console.err())
                .isEqualTo(ExitCode.OK);
        assertThat(Path.of(output)).isEmptyFile();
    }

    @Test
    @Tag("smoke")
    void wrongUsageIsToldAtOnce() {
        assertThat(get(config(), "ftp://host/file")).isEqualTo(ExitCode.USAGE);
        assertThat(get(config(), "http://host/")).isEqualTo(ExitCode.USAGE);
        assertThat(get(config(), url(), "-H", "no colon")).isEqualTo(ExitCode.USAGE);
        assertThat(get(config(), url(), "--digest", "md5:1")).isEqualTo(ExitCode.USAGE);
        assertThat(get(config(), url(), "-o", "-", "--json")).isEqualTo(ExitCode.USAGE);
    }

    @Test
    @Tag("long")
    void contentWithADigestComesFromTheCacheWhileTheOriginIsUnreachable() throws Exception {
        Path file = directory.resolve("offline.tar");
        String url;
        try (WebServer origin = new WebServer().file("/app.tar", CONTENT, "\"1\"")) {
            url = origin.uri("/app.tar").toString();
            assertThat(get(config(), url, "-o", "-", "--digest", digest())).isEqualTo(ExitCode.OK);
        }

        assertThat(get(config(), url, "-o", file.toString(), "--digest", digest()))
                .as(console.err())
                .isEqualTo(ExitCode.OK);
        assertThat(file).hasBinaryContent(CONTENT);
        assertThat(get(config(), url, "-o", "-", "--digest", "sha256:" + "0".repeat(64)))
                .isEqualTo(ExitCode.FAILED);
        assertThat(console.err()).contains("Connection refused");
    }

    @Test
    void onlyFromTheGroupFetchesNothing() {
        assertThat(get(config(), url() + "?other", "-o", directory.resolve("x").toString(), "--no-origin"))
                .isEqualTo(ExitCode.FAILED);
        assertThat(console.err()).contains("no member has it");
    }

    @Test
    void aLargeFileIsIndependentOfTheCacheAndSurvivesItsDamage() throws IOException {
        byte[] large = new byte[(9 << 20) + 1];
        new Random(8).nextBytes(large);
        String url = server.file("/weights", large, "\"1\"").uri("/weights").toString();
        Path file = directory.resolve("weights");
        Runnable download = () -> {
            assertThat(get(config(), url, "-o", file.toString()))
                    .as(console.err())
                    .isEqualTo(ExitCode.OK);
            assertThat(file).hasDigest("SHA-256", Sha256.create().digest(large));
        };
        download.run();
        Files.writeString(file, "modified", StandardOpenOption.WRITE);
        download.run();
        assertThat(server.requests())
                .filteredOn(line -> line.endsWith("/weights"))
                .containsOnlyOnce("GET /weights")
                .hasSize(5);

        ContentCache cache = new ContentCache(directory.resolve("a/content"), 0);
        Path entry = await().atMost(SOON)
                .until(
                        () -> cache.items().stream()
                                .filter(item -> item.whole() && item.name().equals("weights"))
                                .findAny(),
                        Optional::isPresent)
                .orElseThrow()
                .path();
        try (FileChannel damaged = FileChannel.open(entry, StandardOpenOption.WRITE)) {
            damaged.write(ByteBuffer.allocate(100), large.length - 200);
        }
        download.run();
    }
}
