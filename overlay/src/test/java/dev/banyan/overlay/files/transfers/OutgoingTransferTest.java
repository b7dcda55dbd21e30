package dev.banyan.overlay.files.transfers;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.bulk.coordinator.TransferOutcome;
import dev.banyan.overlay.engine.bulk.transfer.Fixtures;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class OutgoingTransferTest {
    @Test
    void aTransferThatEndsBeforeAllRecipientsAreKnownFails() {
        TransferHeader header = Fixtures.header(FakeGroup.SELF, 1);
        OutgoingTransfer transfer = new OutgoingTransfer(header, new FakeGroup().wiring(null));
        TransferOutcome onlyANeighbour = new TransferOutcome(
                header.id(),
                1,
                1,
                false,
                List.of(Fixtures.node("neighbour")),
                List.of(),
                List.of(),
                Optional.empty(),
                new TreeMap<>(),
                new TreeMap<>(),
                0,
                List.of());
        transfer.update(onlyANeighbour);

        transfer.onEnded(onlyANeighbour, "superseded by a later send");

        assertThat(transfer.completion())
                .failsWithin(SOON)
                .withThrowableThat()
                .withMessageContaining("superseded by a later send");
    }
}
