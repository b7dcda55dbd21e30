package dev.banyan.overlay.files.transfers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.bulk.coordinator.ResultEntry;
import dev.banyan.overlay.engine.bulk.coordinator.TransferOutcome;
import dev.banyan.overlay.engine.bulk.transfer.FileMetadata;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.overlay.files.release.receive.ReceiveStorage;
import dev.banyan.tree.protocol.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class RelayOnlyMembersTest {
    private static final long SENT_MILLIS = 1_000;
    private static final TransferHeader TO_ALL = new TransferHeader(
            new TransferId("build", 1, 1),
            new NodeId("build", 1, "127.0.0.1:1"),
            "app",
            1,
            FileMetadata.UNKNOWN,
            TransferHeader.CHUNK_BYTES_MIN,
            1,
            RecipientSet.ALL,
            new TransferKind.File(SENT_MILLIS));

    private static ResultEntry withoutDirectory(String name, long startedMillis) {
        return new ResultEntry(
                new NodeId(name, startedMillis, "127.0.0.1:2"), 1, new MemberState.Failed(ReceiveStorage.NO_DIRECTORY));
    }

    @Test
    void aMemberThatStartedDuringTheTransferStillCountsAsFailed() {
        ResultEntry restarted = withoutDirectory("restarted", SENT_MILLIS + 1);
        TransferOutcome outcome = new TransferOutcome(
                TO_ALL.id(),
                2,
                0,
                true,
                List.of(),
                List.of(withoutDirectory("relay", SENT_MILLIS - 1), restarted),
                List.of(),
                Optional.empty(),
                new TreeMap<>(),
                new TreeMap<>(),
                0,
                List.of());

        NodeId former = withoutDirectory("restarted", SENT_MILLIS).node();
        Set<NodeId> ahead = RelayOnlyMembers.withClockAhead(TO_ALL, () -> List.of(former));

        assertThat(RelayOnlyMembers.omit(TO_ALL, ahead, outcome).unverified()).containsExactly(restarted);
    }
}
