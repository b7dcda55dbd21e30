package dev.banyan.server.cli.messaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.server.cli.BaseCommand;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.ExitCode;
import dev.banyan.server.cli.TestConsole;
import dev.banyan.server.cli.client.AdminClient;
import dev.banyan.server.cli.client.NodeAddress;
import dev.banyan.server.daemon.NodeProcess;
import dev.banyan.server.daemon.StandaloneNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** {@code banyan state} on two nodes of a group. */
@Tag("long")
class StateCommandTest {
    @TempDir
    private static Path directory;

    private static StandaloneNode first;
    private static StandaloneNode second;

    @BeforeAll
    static void startNodes() throws IOException {
        first = start("a", "");
        String seed = AdminClient.of(NodeAddress.find(config("a"), List.of()))
                .status()
                .controlAddress();
        second = start(
                "b",
                "labels { role = web }, bulk.receive-directory = \"" + Files.createDirectory(received())
                        + "\", seed-nodes = [\"" + seed + "\"]");
    }

    @AfterAll
    static void stopNodes() {
        second.close();
        first.close();
    }

    @Test
    void aValueCannotForgeARowButIsExactByItself() {
        String value = "0.9\u001b[2J\nn7      0.1";
        run(0, "a", "put", "forged", value);
        try {
            assertThat(run(0, "a", "get", "forged").out())
                    .contains("0.9\\u001b[2J\\nn7")
                    .hasLineCount(2);
            assertThat(run(0, "a", "get", "forged", "a").out()).isEqualTo(value + System.lineSeparator());
        } finally {
            run(0, "a", "remove", "forged");
        }
    }

    @Test
    void reloadAppliesALabelThatChangesOnlyAsText() throws IOException {
        configure("c", "labels.app = 2.1");
        NodeProcess process = new NodeProcess() {
            @Override
            public OverlaySettings readSettings() {
                return NodeConfig.load(config("c"), List.of());
            }

            @Override
            public void setLogLevel(String level) {}
        };
        try (StandaloneNode _ = StandaloneNode.start(process.readSettings(), process)) {
            Files.writeString(config("c"), Files.readString(config("c")).replace("app = 2.1", "app = 2.10"));

            assertThat(command(0, "c", Stream.of("reload")).out()).contains("banyan.labels.app", "2.10");
        }
    }

    private static Path received() {
        return directory.resolve("received");
    }

    private static Path config(String name) {
        return directory.resolve(name + ".conf");
    }

    private static StandaloneNode start(String name, String more) throws IOException {
        configure(name, more);
        return StandaloneNode.start(NodeConfig.load(config(name), List.of()));
    }

    private static void configure(String name, String more) throws IOException {
        Files.writeString(config(name), """
                banyan {
                  name = %s
                  light = on
                  link.threads = 1
                  state-directory = "%s"
                  %s
                }
                """.formatted(name, directory.resolve(name), more));
    }

    private static TestConsole run(int exitCode, String node, String... arguments) {
        return command(exitCode, node, Stream.concat(Stream.of("state"), Stream.of(arguments)));
    }

    private static TestConsole command(int exitCode, String node, Stream<String> arguments) {
        TestConsole console = new TestConsole();
        String[] all = Stream.of(arguments, Stream.of("--node", config(node).toString()))
                .flatMap(some -> some)
                .toArray(String[]::new);
        assertThat(console.run(all)).as(console.err()).isEqualTo(exitCode);
        return console;
    }

    @Test
    void whatOneNodeWritesTheOtherShowsUntilItIsRemoved() {
        run(ExitCode.OK, "a", "put", "my/load", "{\"cpu\": 0.5}");
        await().until(() -> run(ExitCode.OK, "b", "get", "my/load").out().contains("cpu"));
        assertThat(run(ExitCode.OK, "b", "get", "my/load", "a").out()).isEqualTo("{\"cpu\": 0.5}\n");
        assertThat(run(ExitCode.OK, "b", "get", "my/load", "--json").out())
                .contains("\"member\":\"a\"", "\"version\":", "\"alive\":true");
        assertThat(run(ExitCode.OK, "b", "list").out()).contains("my/load\n");

        run(ExitCode.OK, "a", "remove", "my/load");
        await().until(() -> run(ExitCode.OK, "b", "get", "my/load").err().contains("no member has a value"));
        assertThat(run(ExitCode.FAILED, "b", "get", "my/load", "a").err())
                .contains("a has no value in table my/load", "banyan state get");
    }

    @Test
    void watchPrintsWhatIsThereAndThenEachChange() {
        run(ExitCode.OK, "a", "put", "watched", "one");
        TestConsole watching = new TestConsole();
        Thread watcher = new Thread(() ->
                watching.run("state", "watch", "watched", "--node", config("a").toString()));
        watcher.setDaemon(true);
        watcher.start();
        await().until(() -> watching.out().contains("a: one\n"));
        run(ExitCode.OK, "a", "put", "watched", "two");
        await().until(() -> watching.out().contains("a: two\n"));
        run(ExitCode.OK, "a", "remove", "watched");
        await().until(() -> watching.out().endsWith("a no longer has a value\n"));
    }

    @Test
    void watchEndsWithoutAWordWhenItsReaderHasGone() {
        run(ExitCode.OK, "a", "put", "unread", "one");
        OutputStream gone = new OutputStream() {
            @Override
            public void write(int character) throws IOException {
                throw new IOException("broken pipe");
            }
        };
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Console console =
                new Console(gone, err, new Console.TerminalFeatures(false, false, 80, false, StandardCharsets.UTF_8));
        int exitCode = new CommandLine(new StateCommand())
                .setExecutionStrategy(parsed -> BaseCommand.execute(parsed, console))
                .execute("watch", "unread", "--node", config("a").toString());
        assertThat(exitCode).isEqualTo(ExitCode.OK);
        assertThat(err.toString(StandardCharsets.UTF_8)).isEmpty();
    }

    @Test
    void aProgramAnswersWhatMembersAreAsked() {
        TestConsole answering = new TestConsole();
        Thread answerer = new Thread(() -> answering.run(
                "answer",
                "echo",
                "--node",
                config("b").toString(),
                "--",
                "sh",
                "-c",
                "read text; echo \"$text, too\""));
        answerer.setDaemon(true);
        answerer.start();
        await().until(() -> answering.err().contains("responding to queries on echo"));
        TestConsole asked = command(ExitCode.OK, "a", Stream.of("ask", "echo", "hello", "--timeout", "1m"));
        assertThat(asked.out()).isEqualTo("b: hello, too\n");
        assertThat(asked.err()).isEqualTo("banyan: no response from a\n");
        assertThat(command(ExitCode.FAILED, "a", Stream.of("ask", "nothing")).err())
                .contains("no response from a, b", "no responses", "banyan answer nothing -- COMMAND");
    }

    @Test
    void aProgramThatHangsFailsOrSaysTooMuchHoldsUpNoOtherQuestion() {
        TestConsole answering = new TestConsole();
        String script =
                "read text; case $text in hang) exec >&-; sleep 60;; flood) head -c 100000 /dev/zero | tr '\\0' x;;"
                        + " long) printf %020000d 0;; fail) exit 3;; *) echo fine;; esac";
        Thread answerer = new Thread(() -> answering.run(
                "answer", "odd", "--within", "2s", "--node", config("b").toString(), "--", "sh", "-c", script));
        answerer.setDaemon(true);
        answerer.start();
        await().until(() -> answering.err().contains("responding to queries on odd"));
        Map.of("hang", "took longer", "flood", "too long", "long", "20000 bytes", "fail", "exited with code 3")
                .forEach((text, cause) -> assertThat(command(
                                        ExitCode.FAILED,
                                        "a",
                                        Stream.of("ask", "odd", text, "--to", "b", "--timeout", "1m"))
                                .err())
                        .contains("failed on b: ")
                        .containsAnyOf(cause, "took longer")
                        .doesNotContain("banyan answer", "no response from"));
        // A busy machine may need longer than the two seconds for any program.
        await().until(() -> answered("odd").contains("b: fine"));
        assertThat(answering.err()).contains("took longer than 2 s");
    }

    private static String answered(String topic) {
        TestConsole console = new TestConsole();
        console.run(
                "ask",
                topic,
                "any",
                "--to",
                "b",
                "--timeout",
                "1m",
                "--node",
                config("a").toString());
        return console.out();
    }

    @Test
    void anUnknownMemberOrProgramFailsImmediately() {
        assertThat(command(ExitCode.FAILED, "a", Stream.of("ask", "any", "--to", "c"))
                        .err())
                .contains("no member is named c");
        assertThat(command(ExitCode.FAILED, "a", Stream.of("answer", "any", "--", "/no/such/program"))
                        .err())
                .contains("cannot run /no/such/program: not found");
    }

    @Test
    void aListOfAskersIsRefusedWithoutCertificates() {
        assertThat(command(ExitCode.FAILED, "a", Stream.of("answer", "any", "true", "--from", "ops-*,b"))
                        .err())
                .contains("needs certificates");
    }

    @Test
    void aValueComesFromAFileAndADashIsStoredWithAWarning() throws IOException {
        Path file = Files.writeString(directory.resolve("value"), "from a file");
        run(ExitCode.OK, "a", "put", "filed", "--file", file.toString());
        await().until(() -> run(ExitCode.OK, "a", "get", "filed").out().contains("from a file"));
        assertThat(run(ExitCode.OK, "a", "put", "filed", "-").err()).contains("--file -");
        run(ExitCode.USAGE, "a", "put", "filed");
    }

    @Test
    void answerFailsWhenItsNodeStops() throws IOException {
        TestConsole answering = new TestConsole();
        StandaloneNode alone = start("alone", "");
        CompletableFuture<Integer> exitCode = CompletableFuture.supplyAsync(
                () -> answering.run("answer", "any", "--node", config("alone").toString(), "--", "true"),
                task -> new Thread(task).start());
        await().until(() -> answering.err().contains("responding to queries"));
        alone.close();
        await().until(exitCode::isDone);
        assertThat(exitCode.join()).as(answering.err()).isEqualTo(ExitCode.FAILED);
    }

    @Test
    void aValueThatIsTooLongIsRefused() {
        assertThat(run(ExitCode.FAILED, "a", "put", "load", "x".repeat(20_000)).err())
                .hasLineCount(1)
                .contains("20000 bytes", "16384", "banyan.state.value-limit");
    }

    @Test
    void membersAreShownWithTheirLabelsAndAFileGoesToThoseThatHaveOne() throws IOException {
        await().until(() ->
                command(ExitCode.OK, "a", Stream.of("member", "list")).out().contains("role=web"));
        await().until(() -> command(ExitCode.OK, "a", Stream.of("member", "list"))
                .out()
                .matches("(?s).*\\na +127.0.0.1:[0-9]+ .* -\\s*\\nb +127.0.0.1:[0-9]+ .* [0-9.]+ ms +role=web\\s*"));
        assertThat(command(ExitCode.OK, "a", Stream.of("member", "list", "--json"))
                        .out())
                .contains("\"rttMillis\":null", "\"labels\":{\"role\":\"web\"}", "\"rttEstimated\":false");

        String file = Files.writeString(directory.resolve("release"), "content").toString();
        assertThat(command(ExitCode.FAILED, "a", Stream.of("send", file, "--to", "role=db"))
                        .err())
                .contains("no member has the label role=db");
        command(ExitCode.OK, "a", Stream.of("send", file, "--to", "role=web"));
        assertThat(received().resolve("release")).hasContent("content");
    }
}
