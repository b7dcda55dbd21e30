package dev.banyan.dist.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.overlay.files.patch.Builds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Patches while processes are killed, in a group whose root runs the latest {@link Release}. */
@Tag("long")
@EnabledIfSystemProperty(
        named = "banyan.former",
        matches = ".+",
        disabledReason = "needs the builds of .ci/former-build")
class PatchProcessTest {
    private static final int BYTES = 12 << 20;

    /** Interprets the codec, so that it can be caught at work. */
    private static final List<String> SLOW_CODEC = List.of(
            "env",
            "JAVA_TOOL_OPTIONS=-XX:CompileCommand=quiet -XX:CompileCommand=exclude,dev.banyan.overlay.engine.bulk.patch.*::*");

    @TempDir
    Path directory;

    @Test
    @Tag("extended")
    void everyMemberEndsWithTheRightBytesAndNoLeftovers() throws Exception {
        // The limit makes patches worthwhile on loopback.
        try (ProcessFleet fleet =
                ProcessFleet.withEdges(directory, 4, "link.threads = 1, bulk.source-limit = 300mbit")) {
            fleet.node("n1").install(Release.classPath());
            NodeProcess maker = fleet.node("n2");
            NodeProcess restorer = fleet.node("n3");
            NodeProcess healthy = fleet.node("n4");
            maker.startBy(SLOW_CODEC);
            restorer.startBy(SLOW_CODEC);
            fleet.startAll();
            Path file = build(1);
            awaitCopies(fleet, maker, file, maker.send(file));

            maker.send(build(2));
            await("the encoder").until(() -> hasScratchFile(maker));
            killAndRestart(maker);
            JsonNode sent = maker.send(build(3));
            restorer.awaitTransfer(
                    "restored chunks",
                    file,
                    transfer -> transfer.at("/savings/patchBytes").asLong() > 0);
            ProcessFleet.awaitPart(restorer, file, 0);
            killAndRestart(restorer);
            awaitCopies(fleet, maker, file, sent);
            assertPatched(healthy, file);

            byte[] corrupt = Files.readAllBytes(file);
            Arrays.fill(corrupt, 100_000, 200_000, (byte) 1);
            Files.write(restorer.received("app.tar.gz"), corrupt);
            awaitCopies(fleet, maker, file, maker.send(build(4)));
            assertPatched(healthy, file);
            assertThat(restorer.transfer(file).at("/savings/notPatched")).isNotEmpty();

            await().ignoreExceptionsInstanceOf(UncheckedIOException.class).untilAsserted(() -> {
                try (Stream<Path> files = Files.walk(directory)) {
                    assertThat(files.filter(
                                    path -> path.getFileName().toString().startsWith(".")))
                            .isEmpty();
                }
            });
        }
    }

    private Path build(int number) throws IOException {
        return Files.write(directory.resolve("app.tar.gz"), Builds.layer(number, BYTES));
    }

    private static boolean hasScratchFile(NodeProcess node) throws IOException {
        try (Stream<Path> descriptors = Files.list(Path.of("/proc/" + node.pid() + "/fd"))) {
            for (Path descriptor : descriptors.toList()) {
                if (Files.readSymbolicLink(descriptor).toString().endsWith(".patch (deleted)")) {
                    return true;
                }
            }
            return false;
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    private static void killAndRestart(NodeProcess node) throws Exception {
        node.kill();
        node.startBy(List.of());
        node.start().awaitTreeOf(4);
    }

    private static void awaitCopies(ProcessFleet fleet, NodeProcess source, Path file, JsonNode sent) {
        for (NodeProcess node : fleet.without(source)) {
            node.awaitTransfer(
                    "the complete file",
                    file,
                    transfer -> transfer.path("id").equals(sent.path("id"))
                            && transfer.path("state").asText().equals("COMPLETE"));
            ProcessFleet.awaitFile(node, file);
        }
    }

    private static void assertPatched(NodeProcess node, Path file) throws IOException {
        JsonNode savings = node.transfer(file).path("savings");
        assertThat(savings.path("patchBytes").asLong())
                .as(savings.toString())
                .isGreaterThan(Files.size(file) * 95 / 100);
    }
}
