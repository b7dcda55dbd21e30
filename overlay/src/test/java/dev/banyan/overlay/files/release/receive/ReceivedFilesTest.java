package dev.banyan.overlay.files.release.receive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.engine.bulk.transfer.FileMetadata;
import dev.banyan.overlay.engine.bulk.transfer.HookRun;
import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.overlay.files.release.receive.ReceivedFiles.Delivery;
import dev.banyan.tree.protocol.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ReceivedFilesTest {
    private static final int RECEIPTS_MAX = 3;

    @TempDir
    Path in;

    @TempDir
    Path state;

    private ReceivedFiles files;

    @BeforeEach
    void restart() {
        files = new ReceivedFiles(Optional.of(state), Runnable::run, RECEIPTS_MAX);
    }

    private Delivery announce(String sender, long millis) {
        return announce("main", sender, millis);
    }

    private Delivery announce(String group, String sender, long millis) {
        TransferHeader header = new TransferHeader(
                new TransferId(sender, 1, 1),
                new NodeId(sender, 1, "h:1"),
                "f",
                1,
                FileMetadata.UNKNOWN,
                1 << 14,
                1,
                RecipientSet.ALL,
                TransferKind.File.UNORDERED);
        return files.announced(group, in, header.withNameAndKind(header.fileName(), new TransferKind.File(millis)));
    }

    private void finish(Delivery delivery, String content) throws IOException {
        delivery.commit(false, () -> Files.writeString(in.resolve("f"), content));
    }

    private List<Path> receipts() throws IOException {
        try (Stream<Path> all = Files.list(state)) {
            return all.toList();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theLaterSendWinsWhicheverIsAnnouncedFirst(boolean earlierFirst) throws IOException {
        Delivery first = earlierFirst ? announce("a", 1) : announce("b", 2);
        Delivery second = earlierFirst ? announce("b", 2) : announce("a", 1);

        finish(earlierFirst ? second : first, "later");

        assertThatThrownBy(() -> finish(earlierFirst ? first : second, "earlier"))
                .hasMessageContaining("superseded by a later send (b/1/1)");
        assertThat(in.resolve("f")).hasContent("later");
    }

    @Test
    void aSupersededTransferStaysSoAfterTheLaterOfferAndARestart() {
        announce("a", 1);
        announce("b", 2).offerEnded();

        restart();

        assertThatThrownBy(announce("a", 1)::checkAllowed).hasMessageContaining("superseded");
    }

    @Test
    void aSupersededTransferCannotReplaceTheLaterFileAfterARestartThoughTheDiskQueueWasFull() throws IOException {
        files = new ReceivedFiles(Optional.of(state), _ -> {}, RECEIPTS_MAX);
        announce("a", 1);
        finish(announce("b", 2), "later");

        restart();

        assertThatThrownBy(() -> finish(announce("a", 1), "earlier")).hasMessageContaining("superseded");
        assertThat(in.resolve("f")).hasContent("later");
    }

    @Test
    void aTransferThatHasEndedSupersedesNothingHoweverFarItsClockWasAhead() throws IOException {
        Delivery ahead = announce("a", 1_000_000);
        finish(ahead, "ahead");
        ahead.offerEnded();

        finish(announce("b", 1), "later");

        assertThat(in.resolve("f")).hasContent("later");
    }

    @Test
    void bothSidesOfAPartitionKeepTheFileWithTheHigherReading() throws IOException {
        finish(announce("left", "a", 1), "lower");
        finish(announce("left", "b", 2), "higher");
        assertThat(in.resolve("f")).hasContent("higher");

        finish(announce("right", "d", 2), "higher");
        assertThatThrownBy(() -> finish(announce("right", "c", 1), "lower")).hasMessageContaining("superseded");
        assertThat(in.resolve("f")).hasContent("higher");
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "5, 0", "0, 5"})
    void withoutBothReadingsTheLaterAnnouncementWins(long earlierMillis, long laterMillis) throws IOException {
        Delivery slow = announce("b", earlierMillis);
        finish(announce("a", laterMillis), "later");

        assertThatThrownBy(() -> finish(slow, "earlier")).hasMessageContaining("superseded");
        assertThat(in.resolve("f")).hasContent("later");
    }

    @Test
    void aFinishedSendWithoutAReadingSupersedesNothingAfterARestart() throws IOException {
        finish(announce("b", 0), "earlier");
        restart();
        Delivery later = announce("a", 0);
        announce("b", 0);

        finish(later, "later");

        assertThat(in.resolve("f")).hasContent("later");
    }

    @Test
    void sendsInAnotherGroupAreNotCompared() throws IOException {
        Delivery slow = announce("a", 5);
        finish(announce("other", "b", 9), "2");

        finish(slow, "3");

        assertThat(in.resolve("f")).hasContent("3");
    }

    @Test
    void aFinishedTransferIsOnlyComparedAfterARestartAndANewOneRepairsTheFile() throws IOException {
        finish(announce("a", 1), "sent");
        restart();
        Delivery again = announce("a", 1);
        again.checkAllowed();
        assertThat(again.isRepeat()).isTrue();
        assertThatThrownBy(() -> finish(again, "copy")).hasMessageContaining("received earlier");

        Files.delete(in.resolve("f"));
        assertThatThrownBy(again::checkAllowed).hasMessageContaining("received earlier");

        finish(announce("b", 2), "repaired");
        assertThat(in.resolve("f")).hasContent("repaired");
    }

    @Test
    void theResultOfTheHookOutlastsARestart() throws IOException {
        Delivery delivery = announce("a", 1);
        delivery.commit(false, delivery::markHookDue);
        HookRun failure = HookRun.ended(4, List.of("no such service"));
        delivery.hookEnded(failure);

        restart();

        assertThat(announce("a", 1).hook()).contains(failure);
    }

    @Test
    void receiptsAreBoundedAndThoseOfTransfersOnOfferStay() throws IOException {
        finish(announce("on-offer", 1), "x");
        for (int i = 2; i < 8; i++) {
            Delivery delivery = announce("n" + i, i);
            finish(delivery, "content");
            delivery.offerEnded();
        }
        assertThat(receipts()).hasSize(RECEIPTS_MAX);

        restart();

        assertThatThrownBy(announce("on-offer", 1)::checkAllowed).hasMessageContaining("received earlier");
    }

    @Test
    void aReceiptOfAnotherFormatDoesNotLetItsSendBeAppliedAgain() throws IOException {
        finish(announce("a", 1), "sent");
        Path receipt = receipts().get(0);
        Files.writeString(receipt, Files.readAllLines(receipt).get(0).replace("\"format\":1,", "\"format\":2,"));

        restart();

        assertThatThrownBy(announce("a", 1)::checkAllowed).hasMessageContaining("unreadable");
        finish(announce("b", 2), "next");
        assertThat(in.resolve("f")).hasContent("next");
    }

    @Test
    void aDamagedReceiptDoesNotLetASupersededSendReturn() throws IOException {
        announce("a", 1);
        announce("b", 2).offerEnded();
        Files.write(receipts().get(0), new byte[100]);

        restart();

        assertThatThrownBy(announce("a", 1)::checkAllowed).hasMessageContaining("damaged");
        finish(announce("c", 3), "next");
        assertThat(in.resolve("f")).hasContent("next");
    }
}
