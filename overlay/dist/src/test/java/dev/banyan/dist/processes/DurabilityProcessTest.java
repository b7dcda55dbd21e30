package dev.banyan.dist.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.banyan.server.CommandProcess;
import dev.banyan.server.Main;
import dev.banyan.server.cli.RecordedConsole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the system calls with which an issuer and an edge node store their state. Needs strace. */
@Tag("long")
class DurabilityProcessTest {
    @TempDir
    Path directory;

    private final List<NodeProcess> nodes = new ArrayList<>();
    private SyncTrace trace;

    @BeforeEach
    void requireStrace() throws IOException {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/strace")), "strace is not installed");
        trace = new SyncTrace(Files.createDirectory(directory.resolve("trace")));
    }

    @AfterEach
    void stopNodes() {
        nodes.forEach(NodeProcess::end);
    }

    @Test
    void everyRenameFollowsASyncOfTheFileAndPrecedesASyncOfItsDirectory() throws Exception {
        List<Integer> ports = ProcessFleet.freePorts(3);
        NodeProcess issuer = setUp("a", ports.get(0), "control.port = " + ports.get(1), "init");
        start(issuer, "issuer").awaitTreeOf(1);
        String token = run(issuer, "token", "create", "--quiet");
        String hook = "receive.hook = [/bin/sh, \"-c\", \"echo ran >>$BANYAN_PATH.log\"], receive.hook-from = [a]";
        NodeProcess member = setUp("b", ports.get(2), hook, "join", token);
        start(member, "member").awaitTreeOf(2);
        issuer.awaitTreeOf(2);

        Path build = Files.createDirectory(directory.resolve("shop"));
        Path file = Files.writeString(build.resolve("index.html"), "shop");
        run(issuer, "deploy", build.toString());
        assertThat(member.received("shop.log")).hasContent("ran");
        run(issuer, "send", file.toString());

        stop(member);
        start(member, "restart").awaitTreeOf(2);
        stop(member);
        stop(issuer);

        assertAll(
                () -> assertDurable("init", "/ca.key"),
                () -> assertDurable("join", "/identity/"),
                () -> assertDurable("issuer", "/issuer/", "/records/"),
                () -> assertDurable("member", "/hooks/", "/banyan-deployment", "/state/received/", "/index.html"),
                () -> assertDurable("restart", "/incarnation", "/admin.token"));
    }

    /** The expected parts of paths prove that the trace covers the writes in question. */
    private void assertDurable(String label, String... expected) throws IOException {
        List<SyncTrace.Rename> renames = trace.renames(label);
        List<SyncTrace.Rename> unsynced = renames.stream()
                .filter(rename -> !rename.syncedBefore() || !rename.syncedAfter())
                .toList();
        System.out.printf("%s: %d renames, %d not durable%n", label, renames.size(), unsynced.size());
        assertThat(renames.toString()).as(label).contains(expected);
        assertThat(unsynced).as(label).isEmpty();
    }

    /** Runs {@code init} or {@code join} under strace. */
    private NodeProcess setUp(String name, int port, String settings, String... command) throws IOException {
        Path home = directory.toRealPath().resolve(name);
        NodeProcess node = new NodeProcess(name, home, "banyan { link.port = " + port + ", " + settings + " }\n");
        nodes.add(node);
        ProcessBuilder builder = CommandProcess.of(command);
        builder.command()
                .addAll(List.of("--name", name, "--address", "127.0.0.1:" + port, "--directory", home.toString()));
        builder.command().addAll(0, trace.command(command[0]));
        Path output = home.resolve("setup-output");
        Process process = builder.redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            await(command[0]).until(() -> !process.isAlive());
            assertThat(process.exitValue()).as(Files.readString(output)).isZero();
        } finally {
            process.destroyForcibly();
        }
        return node;
    }

    private NodeProcess start(NodeProcess node, String label) throws IOException {
        node.startBy(trace.command(label));
        return node.start();
    }

    private static void stop(NodeProcess node) throws IOException, InterruptedException {
        node.signal("TERM");
        node.exitCode();
    }

    private static String run(NodeProcess node, String... command) {
        RecordedConsole console = RecordedConsole.piped();
        String[] words = Stream.concat(Stream.of(command), Stream.of("--node", node.config.toString()))
                .toArray(String[]::new);
        assertThat(Main.run(console.console(), words)).as(console.err()).isZero();
        return console.out().strip();
    }
}
