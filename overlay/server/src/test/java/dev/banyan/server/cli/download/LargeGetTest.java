package dev.banyan.server.cli.download;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.files.fetch.origin.WebServer;
import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.server.admin.json.TransferReport;
import dev.banyan.server.cli.ExitCode;
import dev.banyan.server.cli.TestConsole;
import dev.banyan.server.cli.client.TransferClient;
import dev.banyan.server.cli.options.NodeOptions;
import dev.banyan.server.daemon.StandaloneNode;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** {@code get} through a real node, for content that is larger than its cache or of unknown length. */
@Tag("long")
class LargeGetTest {
    private static final int SEGMENT = 1 << 20;
    private static final byte[] CONTENT = new byte[9 * SEGMENT + 1];

    private static Path config;
    private static StandaloneNode node;
    private static WebServer server;

    @TempDir
    Path directory;

    private final TestConsole console = new TestConsole();
    private final List<Long> offsets = new CopyOnWriteArrayList<>();

    @BeforeAll
    static void start(@TempDir Path state) throws IOException {
        new Random(7).nextBytes(CONTENT);
        server = new WebServer();
        config = Files.writeString(state.resolve("a.conf"), """
                banyan { name = a, light = on, state-directory = "%s", origin { limit = 4MiB, segment-size = 1MiB } }
                """.formatted(state.resolve("a")));
        node = StandaloneNode.start(NodeConfig.load(config, List.of()));
    }

    @AfterAll
    static void stop() {
        node.close();
        server.close();
    }

    private Path file() {
        return directory.resolve("model");
    }

    private int get(String path, String token, String... options) {
        List<String> all = new ArrayList<>(List.of(options));
        all.addAll(List.of(
                server.uri(path).toString(),
                "-o",
                file().toString(),
                "-H",
                "Token: " + token,
                "--node",
                config.toString()));
        return console.run(
                new GetCommand(System.in, OutputStream.nullOutputStream(), Map.of("HOME", directory.toString())),
                all.toArray(String[]::new));
    }

    /** Downloads until the origin revokes the token. */
    private void interrupt(String path, String... options) {
        AtomicBoolean revoked = new AtomicBoolean();
        server.answer(path, exchange -> {
            String range = exchange.getRequestHeaders()
                    .getOrDefault("Range", List.of("bytes=0-"))
                    .get(0);
            long offset = Long.parseLong(range.replaceAll("bytes=|-.*", ""));
            if (offset >= 8 * SEGMENT) {
                revoked.set(true);
            }
            if (revoked.get() && exchange.getRequestHeaders().getFirst("Token").equals("old")) {
                exchange.sendResponseHeaders(401, -1);
                return;
            }
            if (exchange.getRequestMethod().equals("GET") && !range.equals("bytes=0-0")) {
                offsets.add(offset);
            }
            server.send(exchange, CONTENT, "\"1\"");
        });
        assertThat(get(path, "old", options)).isEqualTo(ExitCode.FAILED);
        assertThat(console.err()).contains("status 401", "repeat the command to resume");
        assertThat(file()).doesNotExist();
        offsets.clear();
    }

    private void assertCompletes(String path, byte[] expected, String... options) {
        assertThat(get(path, "new", options)).as(console.err()).isEqualTo(ExitCode.OK);
        assertThat(file()).hasDigest("SHA-256", Sha256.create().digest(expected));
        assertThat(directory.toFile().list()).containsExactly("model");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRepeatedCommandContinuesWithAnotherToken(boolean hasDigest) {
        String option = hasDigest ? "--digest=" + Sha256.prefixedHex(CONTENT) : "--no-progress";
        interrupt("/resumed-" + hasDigest, option);

        assertCompletes("/resumed-" + hasDigest, CONTENT, option);

        assertThat(offsets).isNotEmpty().doesNotContain(0L);
    }

    @Test
    void aRepeatedCommandStartsAgainIfTheFileWasReplaced() {
        byte[] other = new byte[CONTENT.length];
        interrupt("/replaced");
        server.answer("/replaced", exchange -> server.send(exchange, other, "\"2\""));

        assertCompletes("/replaced", other);
    }

    @Test
    void theDigestFindsADamagedPartialFile() throws IOException {
        String digest = "--digest=" + Sha256.prefixedHex(CONTENT);
        interrupt("/damaged", digest);
        Files.writeString(new PartialFile(file(), "").path(), "damage", StandardOpenOption.WRITE);

        assertCompletes("/damaged", CONTENT, digest);
    }

    @Test
    void aDownloadOfUnknownLengthIsListedAndCanBeCancelled() {
        server.answer("/unsized", exchange -> {
            exchange.getResponseHeaders().set("ETag", "\"1\"");
            boolean isHead = exchange.getRequestMethod().equals("HEAD");
            exchange.sendResponseHeaders(200, isHead ? -1 : 0);
            if (!isHead) {
                exchange.getResponseBody().write(new byte[1000]);
                exchange.getResponseBody().flush();
                WebServer.await(new CountDownLatch(1));
            }
        });
        TransferClient transfers = CommandLine.populateCommand(new NodeOptions(), "--node", config.toString())
                .client()
                .transfers();
        CompletableFuture<Integer> exit =
                CompletableFuture.supplyAsync(() -> get("/unsized", "new"), task -> new Thread(task).start());
        TransferReport listed = await().atMost(SOON)
                .until(
                        () -> transfers.list().stream()
                                .filter(report -> report.verifiedBytes() == 1000)
                                .findAny(),
                        Optional::isPresent)
                .orElseThrow();

        transfers.cancel(listed.id());

        assertThat(exit).succeedsWithin(SOON).isEqualTo(ExitCode.FAILED);
        assertThat(console.err()).contains("cancelled by an operator").doesNotContain("directly");
        await().atMost(SOON)
                .until(() -> transfers.list().stream()
                        .noneMatch(report -> report.id().equals(listed.id())));
    }
}
