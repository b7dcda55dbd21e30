package dev.banyan.overlay.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.net.security.TestAuthority;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes with TLS and required signatures finish a send without its source. */
@Tag("long")
class SourceLossTest {
    @TempDir
    Path directory;

    @Test
    void aSelectedRecipientVerifiesAFileThatItFinishesFromAnother() throws Exception {
        TestAuthority authority = new TestAuthority(directory, "ours");
        try (Nodes nodes = new Nodes(directory)) {
            for (String name : List.of("fast", "slow", "build")) {
                Map<String, Object> files = authority.issue(name);
                nodes.start(
                        name,
                        settings -> Nodes.secured(settings, files)
                                .with("banyan.bulk.receive-directory", directory.resolve(name))
                                .with("banyan.receive.from", List.of("build"))
                                .with("banyan.link.up-limit", name.equals("fast") ? "8mbit" : "40mbit")
                                .with("banyan.link.down-limit", name.equals("slow") ? "8mbit" : "1gbit")
                                .with("banyan.tree.fan-out", name.equals("slow") ? 0 : 4));
            }
            Nodes.Party party = nodes.party("g");
            party.awaitTreeOf(3);
            Path file = nodes.file("data", 4 << 20);
            party.at("build").send(file, SendOptions.defaults().withReceivers(List.of("fast", "slow")));
            await().until(() -> Files.exists(directory.resolve("fast/data")));

            nodes.node("build").crash();

            await().until(() -> Files.exists(directory.resolve("slow/data")));
            assertThat(directory.resolve("slow/data")).hasSameBinaryContentAs(file);
        }
    }
}
