package dev.banyan.overlay.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.Transfer;
import dev.banyan.overlay.TransferResult;
import dev.banyan.overlay.TransferStatus;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SentFiguresTest {
    private static final int BYTES = 3_000_000;

    @Test
    void theFiguresAreFinalWhenASendReturns(@TempDir Path directory) throws Exception {
        try (Nodes nodes = new Nodes(directory).startAll(List.of("a", "b"), settings -> settings)) {
            Nodes.Party party = nodes.party("g").receiveEverywhere();
            // Later transfers are quicker than the interval between two snapshots.
            for (String name : List.of("one", "two", "three", "four")) {
                Transfer transfer = party.at("a").send(nodes.file(name, BYTES));
                TransferResult result = transfer.waitFor(Duration.ofMinutes(1));

                // A late chunk may be sent twice.
                assertThat(List.of(
                                result.bytesSent(),
                                transfer.progressNow().bytesSent(),
                                status(party, "a", transfer).bytesSent(),
                                status(party, "b", transfer).bytesReceived()))
                        .allSatisfy(bytes -> assertThat(bytes).isBetween((long) BYTES, 2L * BYTES));
            }
        }
    }

    private static TransferStatus status(Nodes.Party party, String member, Transfer transfer) {
        return party.at(member).transfers().stream()
                .filter(status -> status.id().equals(transfer.id()))
                .findFirst()
                .orElseThrow();
    }
}
