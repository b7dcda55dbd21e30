package dev.banyan.server.cli.download;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.server.cli.ExitCode;
import dev.banyan.server.cli.TestConsole;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code get hf://} without a node. */
@Tag("long")
class HubDownloadTest {
    private static final Map<String, String> FIRST =
            Map.of("config.json", "one", "empty", "", "same.bin", "same", "old/a b+#%.bin", "old", "x", "file");
    private static final Map<String, String> SECOND =
            Map.of("config.json", "two", "same.bin", "same", "old", "now a file", "x/new.bin", "new");

    @TempDir
    Path directory;

    private final TestConsole console = new TestConsole();
    private final Map<String, String> environment = new HashMap<>();
    private MockHub hub;
    private Path out;

    @BeforeEach
    void start() throws IOException {
        hub = new MockHub();
        out = directory.resolve("out");
        environment.putAll(Map.of(
                "HOME", directory.toString(), "HF_ENDPOINT", hub.api.uri("/").toString(), "HF_TOKEN", MockHub.TOKEN));
    }

    @AfterEach
    void stop() {
        hub.close();
    }

    private int get(String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--output-dir", out.toString(), "--node", directory + "/a.conf"));
        return console.run(
                new GetCommand(System.in, OutputStream.nullOutputStream(), environment), all.toArray(String[]::new));
    }

    private Map<String, String> files() throws IOException {
        Map<String, String> found = new HashMap<>();
        try (Stream<Path> paths = Files.walk(out)) {
            for (Path file : paths.filter(Files::isRegularFile).toList()) {
                found.put(out.relativize(file).toString().replace('\\', '/'), Files.readString(file));
            }
        }
        found.keySet().removeIf(name -> name.startsWith(".banyan-hub/"));
        return found;
    }

    @Test
    void theErrorForABareRepositoryNamesTheScheme() {
        assertThat(get("acme/chat")).isEqualTo(ExitCode.USAGE);
        assertThat(console.err()).contains("write hf://acme/chat");
    }

    @Test
    void staysWithItsCommitWhenTheBranchMoves() throws IOException {
        String commit = hub.commit(FIRST);
        AtomicBoolean hasMoved = new AtomicBoolean();
        hub.api.eachPart(() -> {
            if (!hasMoved.getAndSet(true)) {
                hub.commit(SECOND);
            }
        });

        assertThat(get("hf://org/model", "--parallel", "1", "--json"))
                .as(console.err())
                .isZero();
        assertThat(files()).isEqualTo(FIRST);
        assertThat(console.out()).contains(commit, "\"files\":5");
        assertThat(hasMoved).isTrue();
        assertThat(hub.cdnHasSeenToken).isFalse();
        assertThat(hub.cdn.requests()).noneMatch(line -> line.contains("/tree/"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"config.json", "x/new.bin"})
    void keepsTheOlderCommitUntilEveryFileIsVerified(String damaged) throws IOException {
        hub.commit(FIRST);
        assertThat(get("hf://org/model")).isZero();
        hub.commit(SECOND);
        hub.corrupt.add(damaged);

        assertThat(get("hf://org/model")).isEqualTo(ExitCode.FAILED);
        assertThat(console.err()).contains(damaged + ": the content");
        assertThat(files()).isEqualTo(FIRST);

        hub.corrupt.clear();
        long requests = hub.resolveCount();
        assertThat(get("hf://org/model")).as(console.err()).isZero();
        assertThat(files()).isEqualTo(SECOND);
        assertThat(hub.resolveCount()).isEqualTo(requests + 1);
    }

    @Test
    void discardsWhatAnInterruptedCommandStagedForAnotherCommit() throws IOException {
        hub.commit(FIRST);
        hub.corrupt.add("x");
        assertThat(get("hf://org/model")).isEqualTo(ExitCode.FAILED);
        assertThat(files()).isEmpty();

        hub.commit(SECOND);
        assertThat(get("hf://org/model")).isZero();
        assertThat(files()).isEqualTo(SECOND);
        assertThat(out.resolve(".banyan-hub")).isDirectoryNotContaining("glob:**staged*");
    }

    @Test
    void deletesOnlyItsOwnOutdatedFiles() throws IOException {
        hub.commit(FIRST);
        assertThat(get("hf://org/model", "--exclude", "old/")).isZero();
        Files.writeString(out.resolve("notes"), "mine");
        Files.writeString(out.resolve("empty"), "edited");
        hub.commit(SECOND);

        assertThat(get("hf://org/model/x")).isZero();
        assertThat(files()).containsOnlyKeys("notes", "empty", "same.bin", "x/new.bin");
        assertThat(get("hf://org/other")).isEqualTo(ExitCode.FAILED);
        assertThat(console.err()).contains("deleting config.json", "holds hf://org/model");
    }

    @Test
    void readsARecordOfFormat1() throws IOException {
        Files.writeString(Files.createDirectories(out.resolve(".banyan-hub")).resolve("files.json"), """
                {"format":1,"repository":"hf://org/model","commit":"0000000000000000000000000000000000000000",
                "files":{"gone":"git:e69de29bb2d1d6434b8b29ae775ad8c2e48c5391"}}""");
        Files.createFile(out.resolve("gone"));
        hub.commit(SECOND);

        assertThat(get("hf://org/model")).isZero();
        assertThat(files()).isEqualTo(SECOND);
    }

    @ParameterizedTest
    @ValueSource(strings = {"../a", "/a", "a/../../b", "a\\..\\b", ".banyan-hub/files.json"})
    void rejectsAPathOutsideTheModelBeforeAnyDownload(String path) {
        hub.commit(Map.of("fine", "1", path, "2"));

        assertThat(get("hf://org/model")).isEqualTo(ExitCode.FAILED);
        assertThat(console.err()).contains("--exclude");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void usesTheStoredTokenOfTheHubsClient() throws IOException {
        hub.commit(Map.of("a", "1", "b", "2", "c", "3"));
        environment.remove("HF_TOKEN");
        assertThat(get("hf://org/model")).isEqualTo(ExitCode.FAILED);
        assertThat(console.err()).containsOnlyOnce("status 401").contains("HF_TOKEN");

        Path home = Files.createDirectories(directory.resolve(".cache/huggingface"));
        Files.writeString(home.resolve("token"), MockHub.TOKEN + "\n");
        assertThat(get("hf://org/model")).isZero();
        assertThat(console.err() + console.out()).doesNotContain(MockHub.TOKEN);
    }

    @Test
    void explainsWhatSelectsNothing() {
        hub.commit(FIRST);

        assertThat(get("hf://org/model@v9")).isEqualTo(ExitCode.FAILED);
        assertThat(get("hf://org/model", "--include", "*.gguf")).isEqualTo(ExitCode.USAGE);
        assertThat(get("hf://org/model", "--no-origin")).isEqualTo(ExitCode.USAGE);
        assertThat(console.err()).contains("no revision 'v9'", "none of the 5 files", "--no-origin cannot");
    }
}
