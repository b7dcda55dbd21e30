package dev.banyan.overlay.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.banyan.overlay.FileAssertions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * 3 core nodes, and 50 edge nodes in a network namespace that drops inbound connections. The nodes have generous timeouts, unless
 * {@code -Dfirewalled.timeouts=defaults} is given.
 */
@Tag("long")
class FirewalledEdgesTest {
    private static final int FILE_BYTES = 2 << 20;
    private static final List<String> EDGES = IntStream.range(0, FirewalledNodes.MEMBERS - 3)
            .mapToObj(i -> "edge-" + i)
            .toList();

    private final FirewalledNetwork network = new FirewalledNetwork();
    private final List<Process> processes = new ArrayList<>();

    @TempDir
    private Path directory;

    @AfterEach
    void stop() throws IOException {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
        network.close();
        if (Files.exists(log(FirewalledNodes.SOURCE))) {
            System.out.println(Files.readString(log(FirewalledNodes.SOURCE)));
        }
    }

    @Test
    @Tag("extended")
    void allGetFilesAndATopicFromOneOfTheEdgesAlsoWhenTheRootIsKilled() throws IOException {
        assumeTrue(network.create(), "this user can create network namespaces and firewall rules");
        Path first = randomFile("first");
        Path second = randomFile("second");
        Process root = start(network.outside(), List.of("core-0"));
        start(network.outside(), List.of("core-1", "core-2"));
        Process edges = start(network.inside(), EDGES);
        List<String> survivors = new ArrayList<>(EDGES);
        survivors.addAll(List.of("core-1", "core-2"));

        awaitOutput(edges, "started all");
        awaitOutput(edges, "edges by parent");
        awaitOutput(edges, "ready for the kill");
        awaitCopies(first, survivors);
        assertThat(directory.resolve("core-0/first")).hasSameBinaryContentAs(first);
        root.destroyForcibly().onExit().join();
        edges.getOutputStream().write('\n');
        edges.getOutputStream().flush();

        awaitOutput(edges, "published all");
        awaitCopies(second, survivors);
        List<String> messages = IntStream.range(0, 4 * FirewalledNodes.MESSAGES_PER_STEP)
                .mapToObj(Integer::toString)
                .toList();
        for (String member : survivors) {
            Path received = directory.resolve(member + ".messages");
            await().untilAsserted(() -> assertThat(received).content().isEqualTo(String.join("\n", messages) + "\n"));
        }
    }

    private Path randomFile(String name) throws IOException {
        byte[] content = new byte[FILE_BYTES];
        new Random(name.hashCode()).nextBytes(content);
        return Files.write(directory.resolve(name), content);
    }

    private Path log(String firstNode) {
        return directory.resolve(firstNode + ".log");
    }

    private Process start(List<String> namespace, List<String> nodes) throws IOException {
        List<String> command = new ArrayList<>(namespace);
        command.addAll(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                FirewalledNodes.class.getName(),
                directory.toString(),
                System.getProperty("firewalled.timeouts", "patient")));
        command.addAll(nodes);
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log(nodes.get(0)).toFile())
                .start();
        processes.add(process);
        return process;
    }

    private void awaitOutput(Process edges, String line) {
        await().until(() -> !edges.isAlive()
                || Files.readString(log(FirewalledNodes.SOURCE)).contains(line));
        assertThat(log(FirewalledNodes.SOURCE)).content().contains(line);
    }

    private void awaitCopies(Path file, List<String> members) {
        for (String member : members) {
            Path copy = directory.resolve(member).resolve(file.getFileName());
            if (!member.equals(FirewalledNodes.SOURCE)) {
                await().until(() -> Files.exists(copy));
                FileAssertions.assertSameContent(copy, file);
            }
        }
    }
}
