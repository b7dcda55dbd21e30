package dev.banyan.overlay.files.transfers;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.banyan.overlay.HookResult;
import dev.banyan.overlay.TransferProgress;
import dev.banyan.overlay.TransferStatus;
import dev.banyan.overlay.TransferStatus.Outcome;
import dev.banyan.overlay.TransferStatus.State;
import dev.banyan.overlay.engine.bulk.TransferSnapshot;
import dev.banyan.overlay.engine.bulk.coordinator.ResultEntry;
import dev.banyan.overlay.engine.bulk.coordinator.TransferOutcome;
import dev.banyan.overlay.engine.bulk.transfer.FileMetadata;
import dev.banyan.overlay.engine.bulk.transfer.HookRun;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.bulk.transfer.SavedBytes;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.overlay.engine.bulk.transfer.TransferStats;
import dev.banyan.overlay.group.GroupSettings;
import dev.banyan.tree.config.Section;
import dev.banyan.tree.protocol.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class TransferHistoryTest {
    private static final NodeId SOURCE = new NodeId("a", 17, "127.0.0.1:1");
    private static final TransferHeader HEADER = new TransferHeader(
            new TransferId("a", 17, 1),
            SOURCE,
            "file",
            1 << 20,
            FileMetadata.UNKNOWN,
            TransferHeader.CHUNK_BYTES_MIN,
            1,
            RecipientSet.ALL,
            TransferKind.File.UNORDERED);

    private long nanos;
    private final TransferHistory history =
            new TransferHistory("b", "g", GroupSettings.from(Section.at(ConfigFactory.load(), "banyan")), () -> nanos);

    private static TransferSnapshot verified(long bytes) {
        TransferStats stats = new TransferStats(0, 400, 30, 0, 2, 0, 0, 0, 0);
        return new TransferSnapshot(
                1 << 20,
                false,
                bytes,
                3,
                50,
                70,
                Map.of(),
                stats,
                0,
                4,
                Duration.ZERO,
                Map.of(),
                Map.of(),
                0,
                0,
                SavedBytes.NONE);
    }

    @Test
    void theStatusOfATransferHasWhatWasCountedOfIt() {
        history.started(HEADER, false, Optional.empty());
        history.recordSnapshot(HEADER.id(), verified(300));

        assertThat(history.transfers())
                .singleElement()
                .returns(400L, TransferStatus::bytesReceived)
                .returns(30L, TransferStatus::duplicateBytes)
                .returns(2L, TransferStatus::rejectedChunks)
                .returns(70L, TransferStatus::bytesSent);
    }

    @Test
    void aFailureOfTheSourceInTheResultsIsListedWithItsReason() {
        history.started(HEADER, true, Optional.empty());

        history.recordResults(
                HEADER.id(),
                new TransferOutcome(
                        HEADER.id(),
                        1,
                        0,
                        true,
                        List.of(),
                        List.of(),
                        List.of(),
                        Optional.of("unreachable"),
                        new TreeMap<>(),
                        new TreeMap<>(),
                        0,
                        List.of()));

        assertThat(history.transfers())
                .singleElement()
                .returns(TransferStatus.State.FAILED, TransferStatus::state)
                .returns("unreachable", TransferStatus::detail);
    }

    @Test
    void tellsForHowLongATransferHasNotAdvancedAndWhatAllBrought() {
        assertThat(history.activity())
                .isEqualTo(new TransferActivity.Metrics(
                        Duration.ZERO, 0, 0, 0, 0, 0, Map.of("compression", 0L, "reuse", 0L, "patch", 0L), Map.of()));
        nanos = 10;
        history.started(HEADER, false, Optional.empty());
        nanos = 15;
        history.recordSnapshot(HEADER.id(), verified(300));
        nanos = 22;
        history.recordSnapshot(HEADER.id(), verified(300));
        assertThat(history.activity())
                .isEqualTo(new TransferActivity.Metrics(
                        Duration.ofNanos(7),
                        400,
                        30,
                        2,
                        0,
                        0,
                        Map.of("compression", 0L, "reuse", 0L, "patch", 0L),
                        Map.of()));

        history.stateChanged(HEADER.id(), new MemberState.Verified(), false);
        assertThat(history.activity().idle()).isZero();

        history.started(HEADER, false, Optional.empty());
        history.recordSnapshot(HEADER.id(), verified(300));
        assertThat(history.activity().receivedBytes())
                .as("with what came again after an error")
                .isEqualTo(800);
    }

    @Test
    void aTransferAdvancesAtItsSourceWhenThereIsNewsOfAReceiver() {
        history.started(HEADER, true, Optional.empty());
        nanos = 5;
        history.recordResults(HEADER.id(), outcome(false, List.of(), receiving("c", 1)));
        nanos = 8;
        history.recordSnapshot(HEADER.id(), verified(0));
        assertThat(history.activity().idle()).isEqualTo(Duration.ofNanos(3));
    }

    @Test
    void aSourceTellsHowFarItsReceiversAre() {
        history.started(HEADER, true, Optional.empty());
        history.recordResults(HEADER.id(), outcome(false, List.of("b"), receiving("c", 1 << 19)));

        assertThat(only().outcome()).isEmpty();
        assertThat(only().receivers())
                .hasValueSatisfying(receivers -> assertThat(receivers)
                        .returns(2, TransferProgress::members)
                        .returns(1, TransferProgress::verified)
                        .returns((1L << 20) + (1 << 19), TransferProgress::verifiedBytes));
        assertThat(history.recipients(HEADER.id()))
                .containsExactly(
                        new RecipientStatus("b", RecipientStatus.State.VERIFIED, 1 << 20, ""),
                        new RecipientStatus("c", RecipientStatus.State.RECEIVING, 1 << 19, ""));
    }

    @Test
    void howATransferEndedAtItsSourceStaysToldAfterItsEnd() {
        assertThat(ended(outcome(true, List.of("b", "c")))).isEqualTo(Outcome.COMPLETE);
        assertThat(ended(outcome(true, List.of("b"), gone("c")))).isEqualTo(Outcome.PARTIAL);
        assertThat(ended(outcome(true, List.of()))).isEqualTo(Outcome.NOBODY);
        assertThat(ended(outcome(false, List.of("b"), receiving("c", 7)))).isEqualTo(Outcome.CANCELLED);
        assertThat(only().detail()).isEqualTo("the end");
        assertThat(history.recipients(HEADER.id()).get(1))
                .returns(RecipientStatus.State.CANCELLED, RecipientStatus::state)
                .returns(7L, RecipientStatus::verifiedBytes);
        assertThat(history.outcomeCounts().sent())
                .containsEntry("COMPLETE", 1L)
                .containsEntry("CANCELLED", 1L)
                .containsEntry("FAILED", 0L);
    }

    private Outcome ended(TransferOutcome known) {
        history.started(HEADER, true, Optional.empty());
        history.recordResults(HEADER.id(), known);
        history.ended(HEADER.id(), "the end");
        return only().outcome().orElseThrow();
    }

    @Test
    void aMemberThatComesLateHasNotFailedWhileItIsAtIt() {
        history.started(HEADER, true, Optional.empty());
        history.recordResults(HEADER.id(), outcome(true, List.of("b")));
        history.recordResults(HEADER.id(), outcome(false, List.of("b"), receiving("late", 1)));

        assertThat(only().outcome()).contains(Outcome.COMPLETE);
        assertThat(only().receivers()).map(TransferProgress::members).contains(2);
    }

    @Test
    void aReceiverTellsWhetherItHasTheFileAfterTheEnd() {
        List<TransferStatus> ends = new ArrayList<>();
        history.onTransferEnd(ends::add);

        history.started(HEADER, false, Optional.empty());
        history.stateChanged(HEADER.id(), new MemberState.Verified(), false);
        history.ended(HEADER.id(), "finished");
        assertThat(only())
                .returns(State.ENDED, TransferStatus::state)
                .returns(Optional.of(Outcome.COMPLETE), TransferStatus::outcome)
                .returns(1L << 20, TransferStatus::verifiedBytes);

        history.started(HEADER, false, Optional.empty());
        history.ended(HEADER.id(), "cancelled by an operator at a");
        assertThat(only())
                .returns(Optional.of(Outcome.CANCELLED), TransferStatus::outcome)
                .returns("cancelled by an operator at a", TransferStatus::detail);

        history.started(HEADER, false, Optional.empty());
        history.stateChanged(HEADER.id(), new MemberState.Failed("no space"), false);
        history.ended(HEADER.id(), "finished");
        assertThat(only())
                .returns(Optional.of(Outcome.FAILED), TransferStatus::outcome)
                .returns("no space", TransferStatus::detail);
        assertThat(ends)
                .extracting(TransferStatus::outcome)
                .containsExactly(
                        Optional.of(Outcome.COMPLETE), Optional.of(Outcome.CANCELLED), Optional.of(Outcome.FAILED));
    }

    @Test
    void aFaultEndsWhatThisNodeSends() {
        history.started(HEADER, true, Optional.empty());

        history.sessionFailed("send it again");
        history.started(HEADER, false, Optional.empty());

        assertThat(only())
                .as("though others still pass it on")
                .returns(State.ENDED, TransferStatus::state)
                .returns("send it again", TransferStatus::detail);
    }

    @Test
    void theHookOfThisNodeIsToldThoughTheTransferIsOver() {
        history.started(HEADER, false, Optional.empty());
        history.stateChanged(HEADER.id(), new MemberState.Verified(Optional.of(HookRun.IN_PROGRESS)), false);
        history.ended(HEADER.id(), "finished");
        history.stateChanged(
                HEADER.id(),
                new MemberState.Verified(Optional.of(HookRun.ended(3, List.of("no such service")))),
                false);

        assertThat(only().hook())
                .hasValue(new HookResult(HookResult.State.FAILED, OptionalInt.of(3), List.of("no such service")));
        assertThat(only().outcome()).hasValue(Outcome.COMPLETE);
    }

    @Test
    void aFileOfOthersMayBeginAgainAfterAFault() {
        history.started(HEADER, false, Optional.empty());

        history.sessionFailed("");
        assertThat(only()).returns(State.RECEIVING, TransferStatus::state);
        history.started(HEADER, false, Optional.empty());
        history.endUnresumedTransfers();
        assertThat(only()).returns(State.RECEIVING, TransferStatus::state);

        history.sessionFailed("");
        history.endUnresumedTransfers();
        assertThat(only()).returns(Optional.of(Outcome.CANCELLED), TransferStatus::outcome);
    }

    private TransferStatus only() {
        return history.transfers().get(0);
    }

    private static TransferOutcome outcome(boolean complete, List<String> verified, ResultEntry... others) {
        return new TransferOutcome(
                HEADER.id(),
                verified.size() + others.length,
                verified.size(),
                complete,
                verified.stream().map(TransferHistoryTest::node).toList(),
                List.of(others),
                List.of(),
                Optional.empty(),
                new TreeMap<>(),
                new TreeMap<>(),
                0,
                List.of());
    }

    private static ResultEntry receiving(String name, long bytes) {
        return new ResultEntry(node(name), 1, new MemberState.Receiving(bytes));
    }

    private static ResultEntry gone(String name) {
        return new ResultEntry(node(name), 0, new MemberState.Gone());
    }

    private static NodeId node(String name) {
        return new NodeId(name, 1, "127.0.0.1:2");
    }
}
