package dev.banyan.overlay.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.Transfer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Only Linux reports the round-trip time by which a node recognizes a LAN. */
@EnabledOnOs(OS.LINUX)
@Tag("long")
class SmallFileNodesTest {
    private static final int BYTES = 2_000_000;

    @Test
    void aSmallFileFollowsTheTreeUnlessItsRateIsLimited(@TempDir Path directory) throws Exception {
        try (Nodes nodes = new Nodes(directory).startAll(List.of("a", "b", "c"), settings -> settings)) {
            Nodes.Party party = nodes.party("g").receiveEverywhere();

            Transfer free = party.at("a").send(nodes.file("free", BYTES));
            assertThat(linksOf(party, free)).isEqualTo(2);

            Transfer limited = party.at("a")
                    .send(nodes.file("limited", BYTES), SendOptions.defaults().withLimit(1_000_000_000));
            assertThat(linksOf(party, limited)).isGreaterThan(2);
        }
    }

    /** Waits for the transfer, and returns the number of directed links that have carried chunks. */
    private static int linksOf(Nodes.Party party, Transfer transfer) {
        transfer.waitFor(Duration.ofMinutes(1));
        return party.at("a")
                .traffic(transfer.id())
                .toCompletableFuture()
                .join()
                .links()
                .size();
    }
}
