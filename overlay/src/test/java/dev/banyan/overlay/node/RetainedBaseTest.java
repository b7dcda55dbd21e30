package dev.banyan.overlay.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.Group;
import dev.banyan.overlay.Transfer;
import java.io.File;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A source with default settings retains a large file only if a patch could shorten its transfer. */
@Tag("long")
class RetainedBaseTest {
    @TempDir
    Path directory;

    private Nodes start(String... names) {
        return new Nodes(directory).startAll(List.of(names), settings -> {
            String name = settings.config().getString("banyan.name");
            return settings.with(
                            "banyan.state-directory",
                            directory.resolve("state-" + name).toString())
                    .with("banyan.link.down-limit", "100mbit");
        });
    }

    @Test
    void aLargeFileThatIsSentQuicklyIsNotCopied() throws Exception {
        Path large = directory.resolve("large");
        try (RandomAccessFile sparse = new RandomAccessFile(large.toFile(), "rw")) {
            sparse.setLength(1 << 29);
        }
        try (Nodes nodes = start("a")) {
            Group alone = nodes.party("g").at("a");
            alone.send(large).waitFor(Duration.ofMinutes(1));
            // Copies are made in order.
            alone.send(nodes.file("small", 2 << 20));

            File sent = directory.resolve("state-a/sent").toFile();
            await().untilAsserted(() -> assertThat(sent.list()).anyMatch(name -> name.contains("." + (2 << 20) + "-")));
            assertThat(sent.list()).hasSize(1);
        }
    }

    @Test
    void aSlowMemberGetsPatchesAlthoughTheFileIsOverwrittenAfterEachSend() throws Exception {
        int bytes = 51_000_000;
        try (Nodes nodes = start("a", "b")) {
            Nodes.Party party = nodes.party("g").receiveEverywhere();
            Path file = nodes.file("app", bytes);
            byte[] content = Files.readAllBytes(file);
            Nodes.assertVerified(party.at("a").send(file), "b");
            for (int build = 2; build <= 3; build++) {
                content[0]++;
                Transfer transfer = party.at("a").send(Files.write(file, content));

                Nodes.assertVerified(transfer, "b");
                assertThat(transfer.savings().patchBytes()).isGreaterThan(bytes * 9L / 10);
            }
            party.assertReceived(file, "b");
        }
    }
}
