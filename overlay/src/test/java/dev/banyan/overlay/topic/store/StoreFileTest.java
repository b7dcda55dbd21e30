package dev.banyan.overlay.topic.store;

import static dev.banyan.overlay.topic.store.StoreRig.chunk;
import static dev.banyan.overlay.topic.store.StoreRig.stream;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.base.storage.DurableBackup;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/** Damage, backup and restore. */
class StoreFileTest {
    private static final int PAGE_BYTES = 16 << 10;
    private static final Duration SECOND = Duration.ofSeconds(1);

    @TempDir
    Path backups;

    private LoneStore node;
    private Path damagedCopy;
    private long id;

    @BeforeEach
    void fill(@TempDir Path directory) {
        node = new LoneStore(directory);
        node.diskBytes = 1L << 30;
        node.start();
        node.write(1, 10);
        id = node.store.id();
        damagedCopy = directory.resolve("messages.db.damaged");
    }

    @AfterEach
    void close() {
        node.close();
    }

    private void erasePage(long page) throws Exception {
        node.close();
        try (RandomAccessFile file = new RandomAccessFile(node.path.toFile(), "rw")) {
            file.seek((page - 1) * PAGE_BYTES);
            file.write(new byte[PAGE_BYTES]);
        }
        node.start();
    }

    private void eraseRootOf(String table) throws Exception {
        erasePage(node.file.connection().queryLong("SELECT rootpage FROM sqlite_master WHERE name = ?", table));
    }

    private boolean reportsLoss() {
        return ((StoreMessage.Page) node.list()).forgottenRevision() > 0;
    }

    private CompletableFuture<DurableBackup> backUp(Path target) {
        CompletableFuture<DurableBackup> backup = node.store.backUp(target);
        node.run();
        return backup;
    }

    @Test
    void damageThatAReadFindsIsSetAsideAndLeftToTheOtherStoresIfBothFilesDoNotFit() throws Exception {
        node.isOnlyCopy = false;
        eraseRootOf("streams");
        node.foreignBytes = node.freeBytes() - LoneStore.RESERVE_BYTES - Files.size(node.path);
        assertThat(node.list()).isInstanceOf(StoreMessage.Failed.class);
        assertThat(node.store.status().failure()).contains("damaged");

        node.pass(SECOND);

        assertThat(node.store.id()).isNotIn(id, 0L);
        assertThat(node.numbers()).isEmpty();
        assertThat(reportsLoss()).isFalse();
        node.foreignBytes = 0;
        assertThat(node.write(11, 11)).isTrue();
        assertThat(node.store.status().failure()).isEmpty();
        assertThat(node.store.status().damagedCopy()).isEqualTo(damagedCopy.toString());
    }

    @Test
    void aSalvageThatDoesNotFitContinuesAtTheNextStartEvenAfterAPurgeOfAnotherTopic() throws Exception {
        eraseRootOf("counters");
        node.foreignBytes = node.freeBytes() - LoneStore.RESERVE_BYTES;
        node.pass(SECOND);
        assertThat(node.numbers()).isEmpty();
        node.pass(SECOND);
        node.ask(new StoreMessage.ApplyPurges(
                List.of(new Purge("orders.other", node.store.clock().next(), "self", 0, ""))));
        node.pass(SECOND);

        node.foreignBytes = 0;
        node.start();

        assertThat(node.numbers()).hasSize(10);
    }

    @Test
    void messagesStampsAndPurgesAreSalvagedBecauseAnotherStoreMayLackThem() throws Exception {
        node.isOnlyCopy = false;
        Purge purge = new Purge("orders.secret", node.store.clock().next(), "self", 0, "");
        node.ask(new StoreMessage.ApplyPurges(List.of(purge)));
        StoreMessage stamps = new StoreMessage.FindStamps(List.of(
                new StoreMessage.Read(stream(1), 1, 1, StoreMessage.ANY_TIME),
                new StoreMessage.Read(stream(1), 10, 10, StoreMessage.ANY_TIME)));
        StoreMessage before = node.ask(stamps);
        eraseRootOf("counters");
        node.pass(SECOND);

        assertThat(node.store.id()).isNotIn(id, 0L);
        assertThat(node.numbers()).hasSize(10);
        assertThat(node.ask(stamps)).isEqualTo(before);
        assertThat(((StoreMessage.Purges) node.ask(new StoreMessage.ListPurges(0, false, 0))).purges())
                .containsExactly(purge);
        assertThat(reportsLoss()).isFalse();
    }

    @Test
    void theOnlyCopyIsSalvagedThroughItsIndexAndReportsALoss() throws Exception {
        eraseRootOf("streams");
        node.list();
        node.pass(SECOND);

        assertThat(node.numbers()).hasSize(10);
        assertThat(reportsLoss()).isTrue();
        assertThat(node.ask(new StoreMessage.Read(stream(1), 10, 10, StoreMessage.ANY_TIME)))
                .isInstanceOfSatisfying(
                        StoreMessage.Content.class,
                        content -> assertThat(content.chunks().get(0).bytes())
                                .isEqualTo(
                                        chunk(10, 10, LoneStore.MESSAGE_BYTES).bytes()));
    }

    @Test
    void theStartOfATruncatedFileIsSalvaged() throws Exception {
        node.write(11, 30);
        node.close();
        try (RandomAccessFile file = new RandomAccessFile(node.path.toFile(), "rw")) {
            file.setLength(file.length() - 4L * LoneStore.MESSAGE_BYTES);
        }
        node.start();
        assertThat(node.list()).isInstanceOf(StoreMessage.Failed.class);
        node.pass(SECOND);

        assertThat(node.numbers()).startsWith(1L, 2L, 3L).hasSizeBetween(16, 27);
        assertThat(reportsLoss()).isTrue();
    }

    @Test
    void aFileWithoutAHeaderIsReplacedAndItsCopyExpires() throws Exception {
        erasePage(1);
        node.pass(SECOND);
        assertThat(reportsLoss()).isTrue();
        assertThat(damagedCopy).exists();

        node.pass(LoneStore.MAX_AGE.plus(SECOND));
        assertThat(damagedCopy).doesNotExist();
        assertThat(node.store.status().damagedCopy()).isEmpty();
    }

    @Test
    void aPurgeDeletesTheDamagedCopy() throws Exception {
        erasePage(1);
        node.pass(SECOND);
        node.pass(SECOND);
        assertThat(damagedCopy).exists();

        node.ask(new StoreMessage.ApplyPurges(
                List.of(new Purge("orders.eu", node.store.clock().next(), "self", 0, ""))));
        node.pass(SECOND);
        assertThat(damagedCopy).doesNotExist();
    }

    @Test
    void aSecondDamageIsReplacedOnlyAfterAPause() throws Exception {
        erasePage(1);
        node.pass(SECOND);
        long second = node.store.id();
        node.file
                .connection()
                .executeScript(
                        "PRAGMA writable_schema = ON; UPDATE sqlite_master SET sql = 'CREATE x' WHERE name = 'streams'; PRAGMA writable_schema = RESET");
        node.list();

        node.pass(SECOND);
        assertThat(node.store.id()).isEqualTo(second);
        node.pass(StoreFile.REPLACEMENT_PAUSE);
        assertThat(node.store.id()).isNotEqualTo(second);
    }

    @Test
    void aFileOfALaterReleaseIsLeftAloneAndRequestsFailAtOnce() throws Exception {
        node.file.connection().executeScript("PRAGMA user_version = 99");
        node.close();
        byte[] content = Files.readAllBytes(node.path);
        node.start();
        node.pass(Duration.ofMinutes(1));

        assertThat(node.ask(new StoreMessage.Confirm(stream(1), 11, 11)))
                .isInstanceOfSatisfying(StoreMessage.Confirmed.class, confirmed -> {
                    assertThat(confirmed.failedUpTo()).isEqualTo(11);
                    assertThat(confirmed.cause()).contains("format version 99");
                });
        assertThat(node.list()).isInstanceOf(StoreMessage.Failed.class);
        assertThat(node.path).hasBinaryContent(content);
        assertThat(damagedCopy).doesNotExist();
    }

    @Test
    void aStoreThatCannotBeOpenedTriesAgainAndKeepsWhatArrivedMeanwhile() throws Exception {
        node.close();
        Path away = Files.move(node.path, backups.resolve("away"));
        Files.createDirectory(node.path);
        node.start();
        assertThat(node.write(11, 11)).isFalse();

        Files.move(away, node.path, StandardCopyOption.REPLACE_EXISTING);
        node.pass(Duration.ofSeconds(5));

        assertThat(node.store.id()).isEqualTo(id);
        assertThat(node.numbers()).hasSize(11);
    }

    @Test
    void aRestoredBackupIsANewStoreThatReportsWhatItMayLack() throws Exception {
        Path target = backups.resolve("backup.db");
        assertThat(backUp(target).getNow(null).messages()).isEqualTo(10);
        assertThat(backups.toFile().list()).containsExactly("backup.db");
        node.write(11, 12);

        node.close();
        Files.copy(target, node.path, StandardCopyOption.REPLACE_EXISTING);
        node.start();

        long restored = node.store.id();
        assertThat(restored).isNotIn(id, 0L);
        assertThat(node.numbers()).hasSize(10);
        assertThat(reportsLoss()).isTrue();
        node.start();
        assertThat(node.store.id()).isEqualTo(restored);
    }

    @Test
    void writesProceedDuringABackupButClosingWaits() throws Exception {
        node.store.write(List.of(StoreUpdate.ofChunk(stream(1), chunk(11, 110, 50_000))), synced -> {});
        node.run();
        Path target = backups.resolve("backup.db");
        CompletableFuture<DurableBackup> backup = node.store.backUp(target);
        List<Boolean> synced = new ArrayList<>();
        node.store.write(List.of(StoreUpdate.ofChunk(stream(1), chunk(111, 111))), synced::add);
        CompletableFuture<Void> closed = node.store.close();
        assertThatThrownBy(() -> node.store.backUp(target).getNow(null)).hasMessageContaining("another backup");
        node.run();

        assertThat(synced).containsExactly(true);
        assertThat(backup.getNow(null).messages()).isEqualTo(111);
        assertThat(closed).isCompleted();
    }

    @Test
    void aBackupNeitherReplacesAFileNorTakesTheReserve() throws Exception {
        Path existing = Files.writeString(backups.resolve("existing"), "content");
        assertThatThrownBy(() -> backUp(existing).getNow(null)).hasMessageContaining("existing exists");
        assertThatThrownBy(() -> backUp(backups.resolve("no/file")).getNow(null))
                .hasMessageContaining("not a directory");
        node.foreignBytes = node.freeBytes() - LoneStore.RESERVE_BYTES;
        assertThatThrownBy(() -> backUp(backups.resolve("new")).getNow(null))
                .hasMessageContaining("banyan.storage.reserve");

        assertThat(backups.toFile().list()).containsExactly("existing");
        assertThat(existing).hasContent("content");
    }

    @Test
    void aBackupOfADamagedStoreFails() throws Exception {
        eraseRootOf("ages");

        assertThatThrownBy(() -> backUp(backups.resolve("new")).getNow(null)).hasMessageContaining("cannot back up");
        assertThat(backups).isEmptyDirectory();
    }

    @Test
    void aSalvageKeepsTheOrderAcrossPublishersAndTheirEnds() throws Exception {
        for (StoreUpdate update : List.of(
                StoreUpdate.ofChunk(stream(2), chunk(1, 1)),
                StoreUpdate.ofChunk(stream(1), chunk(11, 11)),
                StoreUpdate.ofLastNumber(stream(2), 3, true))) {
            node.store.write(List.of(update), synced -> {});
            node.run();
        }
        node.file.recordFailure(new SQLiteException("injected", SQLiteErrorCode.SQLITE_CORRUPT));

        node.pass(SECOND);

        assertThat(node.store.id()).isNotEqualTo(id);
        StoreMessage.Found stamps = (StoreMessage.Found) node.ask(new StoreMessage.FindStamps(List.of(
                new StoreMessage.Read(stream(1), 10, 10, StoreMessage.ANY_TIME),
                new StoreMessage.Read(stream(2), 1, 1, StoreMessage.ANY_TIME),
                new StoreMessage.Read(stream(1), 11, 11, StoreMessage.ANY_TIME))));
        assertThat(stamps.values()).doesNotHaveDuplicates().isSorted();
        assertThat(((StoreMessage.Page) node.list()).streams())
                .extracting(summary -> summary.last() + " " + summary.closed())
                .containsExactlyInAnyOrder("11 false", "3 true");
    }

    @Test
    void aSalvageContinuesAfterARestart() throws Exception {
        eraseRootOf("streams");
        node.list();
        node.onRoom = () -> {
            throw new IllegalStateException("killed");
        };
        node.pass(SECOND);

        node.onRoom = () -> {};
        node.start();

        assertThat(node.numbers()).hasSize(10);
    }
}
