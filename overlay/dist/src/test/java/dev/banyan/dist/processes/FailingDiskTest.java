package dev.banyan.dist.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.harness.Shell;
import dev.banyan.dist.processes.ProcessFleet.Interior;
import dev.banyan.server.CommandProcess;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three nodes in a line; the one in the middle has a small file system of its own to receive into, which takes no more. It is mounted in
 * the namespace of that process and is gone with it. Skipped where this user or this system cannot make such a namespace.
 */
@Tag("long")
class FailingDiskTest {
    private static final List<String> OWN_MOUNTS = List.of("unshare", "--map-root-user", "--mount");
    private static final int FILE_BYTES = 7_000_000;
    /** Of two such files it has room for one. */
    private static final String SIZE = "size=8m";

    private static final int BLOCK_BYTES = 4096;

    @TempDir
    static Path directory;

    private static ProcessFleet fleet;
    private static NodeProcess root;
    private static NodeProcess middle;
    private static NodeProcess behind;

    @BeforeAll
    static void start() throws Exception {
        try {
            run(OWN_MOUNTS, "true");
        } catch (BenchException e) {
            Assumptions.abort("a mount namespace is needed: " + e.getMessage());
        }
        fleet = new ProcessFleet(directory, 3, """
                tree.fan-out = 1
                bulk.stripes = 1
                """);
        fleet.all().forEach(node -> node.startBy(OWN_MOUNTS));
        fleet.startAll();
        root = fleet.root();
        Interior interior = fleet.interior(root);
        middle = interior.node();
        behind = interior.children().get(0);
    }

    @AfterAll
    static void stop() {
        if (fleet != null) {
            fleet.close();
        }
    }

    @AfterEach
    void removeDisk() {
        // Files that it still offers to others keep it busy.
        inMiddle("umount", "--lazy", receiveDirectory());
    }

    @Test
    void aDiskThatFillsInMidTransferCostsNobodyElseTheFileAndItsNodeTakesTheNextOne() throws Exception {
        mount(SIZE);
        Path file = fleet.randomFile("full.bin", FILE_BYTES);
        Path filler = seenByMiddle("filler");

        try (CommandProcess send = send(file, "--limit=" + NodeProcess.SLOWLY)) {
            ProcessFleet.awaitPart(middle, file, 0.1);
            fill(filler);
            root.hurry("/v1/transfers/" + root.transfer(file).path("id").asText());

            assertThat(send.exitCode()).isEqualTo(1);
            assertThat(send.out())
                    .contains("1 of 2 verified")
                    .containsPattern(middle.name + " +FAILED +disk full: ")
                    .contains(receiveDirectory() + "/");
        }
        ProcessFleet.awaitFile(behind, file);
        Files.delete(filler);
        // It has room only if nothing is left of the other one.
        arrivesEverywhere("next.bin");
    }

    @Test
    @Tag("extended")
    void aDirectoryThatCannotBeWrittenCostsNobodyElseTheFileAndItsNodeTakesTheNextOne() throws Exception {
        mount(SIZE + ",ro");
        Path file = fleet.randomFile("refused.bin", FILE_BYTES);

        try (CommandProcess send = send(file)) {
            assertThat(send.exitCode()).isEqualTo(1);
            assertThat(send.out())
                    .contains("1 of 2 verified")
                    .containsPattern(middle.name + " +FAILED +cannot receive into ")
                    .contains(receiveDirectory() + ": it is not writable");
        }
        ProcessFleet.awaitFile(behind, file);
        inMiddle("mount", "-o", "remount,rw", receiveDirectory());
        arrivesEverywhere("written.bin");
    }

    private static CommandProcess send(Path file, String... options) throws IOException {
        ProcessBuilder command = CommandProcess.of("send", file.toString(), "--node", root.config.toString());
        command.command().addAll(List.of(options));
        return CommandProcess.start(command);
    }

    private static void arrivesEverywhere(String name) throws IOException {
        Path file = fleet.randomFile(name, FILE_BYTES);
        root.send(file);
        ProcessFleet.awaitFile(middle, seenByMiddle(name), file);
        ProcessFleet.awaitFile(behind, file);
    }

    /** Writes until the system refuses. */
    private static void fill(Path file) {
        assertThatIOException()
                .isThrownBy(() -> {
                    try (OutputStream out = Files.newOutputStream(file)) {
                        while (true) {
                            out.write(new byte[BLOCK_BYTES]);
                        }
                    }
                })
                .withMessageContaining("No space left");
    }

    private static void mount(String options) {
        inMiddle("mount", "-t", "tmpfs", "-o", options, "banyan-test", receiveDirectory());
    }

    private static String receiveDirectory() {
        return middle.received("").toString();
    }

    private static Path seenByMiddle(String name) {
        return Path.of(
                "/proc",
                Long.toString(middle.pid()),
                "root",
                middle.received(name).toString());
    }

    private static void inMiddle(String... command) {
        String pid = Long.toString(middle.pid());
        run(List.of("nsenter", "--user", "--preserve-credentials", "--mount", "--target", pid), command);
    }

    private static void run(List<String> runner, String... command) {
        Shell.run(runner, List.of(command));
    }
}
