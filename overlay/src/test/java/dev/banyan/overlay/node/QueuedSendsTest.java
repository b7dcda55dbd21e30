package dev.banyan.overlay.node;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.Group;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.Transfer;
import dev.banyan.overlay.TransferStatus;
import java.io.ByteArrayInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class QueuedSendsTest {
    @TempDir
    Path directory;

    private final byte[] content = new byte[400_000];

    QueuedSendsTest() {
        new Random(1).nextBytes(content);
    }

    private static Nodes.Party start(Nodes nodes, int transfersMax, String... names) throws Exception {
        for (String name : names) {
            nodes.start(name, settings -> settings.with("banyan.bulk.max-transfers", transfersMax));
        }
        Nodes.Party party = nodes.party("g");
        for (String name : names) {
            party.receiveAt(name);
        }
        return party;
    }

    private static TransferStatus status(Group group, Transfer transfer) {
        return group.transfers().stream()
                .filter(status -> status.id().equals(transfer.id()))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void allSendsOfTwoSourcesSucceedBeyondTheLimit() throws Exception {
        Path file = Files.write(directory.resolve("file"), content);
        try (Nodes nodes = new Nodes(directory)) {
            Nodes.Party party = start(nodes, 2, "a", "b");
            List<Transfer> fromA = new ArrayList<>();
            List<Transfer> fromB = new ArrayList<>();
            for (int i = 0; i < 15; i++) {
                fromA.add(party.at("a").send(file, "a-" + i, SendOptions.defaults()));
                fromB.add(party.at("b").send(file, "b-" + i, SendOptions.defaults()));
            }

            for (int i = 0; i < 15; i++) {
                Nodes.assertVerified(fromA.get(i), "b");
                Nodes.assertVerified(fromB.get(i), "a");
            }
        }
    }

    @Test
    void aQueuedSendIsListedAndCanBeCancelled() throws Exception {
        Path file = Files.write(directory.resolve("file"), content);
        try (Nodes nodes = new Nodes(directory)) {
            Group source = start(nodes, 1, "a", "b").at("a");
            Transfer slow = source.send(file, "slow", SendOptions.defaults().withLimit(8_000));
            Transfer cancelled = source.send(file, "cancelled", SendOptions.defaults());
            Transfer piped = source.send("piped", new ByteArrayInputStream(content), SendOptions.defaults());
            await().until(() -> source.transfers().size() == 3);
            assertThat(status(source, cancelled).detail()).startsWith("queued").contains("max-transfers");
            assertThat(status(source, cancelled).verifiedBytes()).isZero();

            cancelled.cancel("no longer needed");
            assertThat(cancelled.completion())
                    .failsWithin(SOON)
                    .withThrowableThat()
                    .withMessageContaining("no longer needed");
            assertThat(status(source, cancelled).outcome()).contains(TransferStatus.Outcome.CANCELLED);

            slow.cancel("too slow");
            Nodes.assertVerified(piped, "b");
            assertThat(status(source, piped).detail()).isEmpty();
        }
    }
}
