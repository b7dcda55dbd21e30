package dev.banyan.dist.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.server.cli.ExitCode;
import dev.banyan.server.cli.TestConsole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A standalone edge node beside one core node, operated through its admin API. */
@Tag("long")
class EdgeProcessTest {
    @TempDir
    Path directory;

    private final List<NodeProcess> edges = new ArrayList<>();

    @AfterEach
    void endEdges() {
        edges.forEach(NodeProcess::end);
    }

    private NodeProcess edge(String name, NodeProcess seed) throws IOException {
        Path home = directory.resolve(name);
        NodeProcess edge = new NodeProcess(name, home, """
                banyan {
                  name = "%s"
                  role = edge
                  edge-seeds = ["%s"]
                  state-directory = "%s"
                  bulk.receive-directory = "%s"
                }
                """.formatted(
                        name,
                        seed.get("/v1/status").path("dataAddress").asText(),
                        home.resolve("state"),
                        home.resolve("received")));
        edges.add(edge);
        return edge;
    }

    private static String command(NodeProcess node, String... arguments) {
        TestConsole console = new TestConsole();
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--node", node.config.toString()));
        assertThat(console.run(all.toArray(String[]::new)))
                .as("%s: %s%s", all, console.out(), console.err())
                .isEqualTo(ExitCode.OK);
        return console.out();
    }

    @Test
    void commandsWorkOnAnEdgeWithoutAnyClassOfRemotingOrClustering() throws Exception {
        try (ProcessFleet fleet = new ProcessFleet(directory, 1, "").startAll()) {
            NodeProcess core = fleet.node("n1");
            NodeProcess edge = edge("e1", core);
            Path classLog = directory.resolve("classes.log");
            edge.startBy(List.of("env", "JAVA_TOOL_OPTIONS=-Xlog:class+load:file=" + classLog));
            edge.start().awaitTreeOf(2);

            await().untilAsserted(() -> assertThat(command(edge, "member", "list"))
                    .containsPattern("e1 +edge")
                    .containsPattern("n1 +core"));
            await().untilAsserted(() -> assertThat(command(core, "why", "e1")).contains("a child of n1"));
            assertThat(command(edge, "status")).contains("edge; the group has 1 core node and 1 edge node");
            assertThat(edge.get("/health").path("problems")).isEmpty();
            assertThat(edge.lines("/metrics")).contains("banyan_cluster_joined 1.0");
            assertThat(command(edge, "doctor")).doesNotContain("seed");
            assertThat(command(edge, "reload")).doesNotContain("restart required");
            Path file = fleet.randomFile("from-the-edge.bin", 2_000_000);
            assertThat(command(edge, "send", file.toString())).contains("1 of 1 verified");
            ProcessFleet.awaitFile(core, file);
            command(edge, "leave");
            assertThat(edge.exitCode()).isZero();

            List<String> loaded = Files.readAllLines(classLog);
            assertThat(loaded).anyMatch(line -> line.contains(" org.apache.pekko.http."));
            assertThat(loaded.stream().filter(line -> line.matches(".* org\\.apache\\.pekko\\.(remote|cluster)\\..*")))
                    .isEmpty();
        }
    }
}
