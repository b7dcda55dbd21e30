package dev.banyan.overlay.topic.store;

import static dev.banyan.overlay.topic.store.LoneStore.MESSAGE_BYTES;
import static dev.banyan.overlay.topic.store.LoneStore.MIB;
import static dev.banyan.overlay.topic.store.LoneStore.RESERVE_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StoreSpaceTest {
    private LoneStore node;

    @BeforeEach
    void create(@TempDir Path directory) {
        node = new LoneStore(directory);
    }

    @AfterEach
    void close() {
        node.close();
    }

    private void start() throws Exception {
        node.start();
        // The log would otherwise be larger than this disk.
        node.file.connection().executeScript("PRAGMA synchronous = OFF; PRAGMA wal_autocheckpoint = 16");
    }

    @Test
    void aStoreThatFillsItsDiskKeepsItsMessagesAndRefusesNewOnesUntilAPurge() throws Exception {
        start();
        int acknowledged = 0;
        while (acknowledged < 200 && node.write(acknowledged + 1, acknowledged + 1)) {
            acknowledged++;
            assertThat(node.freeBytes()).isGreaterThanOrEqualTo(RESERVE_BYTES);
        }
        assertThat(node.write(acknowledged + 2, acknowledged + 20)).isFalse();
        node.pass(Duration.ofMinutes(1));

        assertThat(acknowledged).isBetween(80, 140);
        assertThat(node.numbers()).startsWith(1L).hasSize(acknowledged);
        assertThat(node.freeBytes()).isGreaterThanOrEqualTo(RESERVE_BYTES);
        assertThat(node.store.status().failure())
                .contains("disk is full", "banyan topic purge", "banyan.topic.durable-max-bytes");

        node.ask(new StoreMessage.ApplyPurges(
                List.of(new Purge("orders.eu", node.store.clock().next(), "self", 0, ""))));
        node.pass(Duration.ofSeconds(1));
        assertThat(node.write(201, 210)).isTrue();
    }

    @Test
    void aSizeLimitMakesRoomOnAFullDisk() throws Exception {
        start();
        assertThat(node.write(1, 200)).isFalse();

        node.maxBytes = 2 * MIB;
        start();
        node.pass(Duration.ofSeconds(1));

        assertThat(node.write(201, 300)).isTrue();
    }

    @Test
    void theCacheIsEvictedBeforeAnyMessage() throws Exception {
        node.cacheBytes = 4 * MIB;
        start();

        assertThat(node.write(1, 80)).isTrue();
        assertThat(node.numbers()).hasSize(80);
    }

    @Test
    void aDiskThatAnotherProgramFillsCostsNoMessageAndWritesResumeAfterwards() throws Exception {
        start();
        node.write(1, 80);
        node.foreignBytes = node.freeBytes();

        assertThat(node.write(81, 83)).isFalse();
        node.pass(Duration.ofMinutes(1));
        assertThat(node.numbers()).hasSize(80);
        assertThat(node.store.status().failure()).contains("disk is full", "banyan store usage");
        assertThat(node.store.status().failures()).isGreaterThanOrEqualTo(3);

        node.foreignBytes = 0;
        node.pass(Duration.ofSeconds(1));
        assertThat(node.numbers()).hasSize(83);
        assertThat(node.store.status().failure()).isEmpty();
    }

    @Test
    void aPurgeCoversTheMessagesThatAFullStoreWritesLater() throws Exception {
        start();
        node.write(1, 2);
        node.foreignBytes = node.freeBytes();
        assertThat(node.write(3, 6)).isFalse();
        node.ask(new StoreMessage.ApplyPurges(
                List.of(new Purge("orders.eu", node.store.clock().next(), "self", 0, ""))));
        node.write(7, 7);

        node.foreignBytes = 0;
        node.pass(Duration.ofSeconds(1));
        node.pass(Duration.ofSeconds(1));
        assertThat(node.numbers()).containsExactly(7L);
    }

    @Test
    void aDiskThatOthersHaveFilledUpToTheReserveRefusesWritesAndCostsNoMessage() throws Exception {
        start();
        node.write(1, 10);
        node.foreignBytes = node.freeBytes() - RESERVE_BYTES;

        assertThat(node.write(11, 20)).isFalse();
        assertThat(node.numbers()).startsWith(1L).hasSize(10);
    }

    @Test
    void aStoreAtItsSizeLimitNeedsNoFurtherSpace() throws Exception {
        node.maxBytes = MIB;
        start();
        node.write(1, 25);
        node.foreignBytes = node.freeBytes() - RESERVE_BYTES / 4;

        assertThat(node.write(26, 30)).isTrue();
    }

    @Test
    void aLoweredLimitIsReachedWithoutALargeLog() throws Exception {
        node.diskBytes = 100 * MIB;
        start();
        node.write(1, 120);
        node.maxBytes = MIB;
        start();
        assertThat(node.write(121, 121)).isTrue();
        node.pass(Duration.ofSeconds(1));
        assertThat(node.numbers()).hasSize(20).endsWith(121L);
        assertThat(Files.size(Sqlite.walOf(node.path))).isLessThan(2 * MIB);
    }

    private void storeAsEarlierRelease(int last) throws Exception {
        try (InputStream stored = new GZIPInputStream(getClass().getResourceAsStream("messages-1.db.gz"))) {
            Files.copy(stored, node.path);
        }
        try (Sqlite sql = new Sqlite(node.path)) {
            sql.transaction(() -> {
                for (int number = 4; number <= last; number++) {
                    sql.update(
                            "INSERT INTO chunks VALUES (NULL, 1, ?1, ?1, ?1, ?2, zeroblob(?3))",
                            number,
                            System.currentTimeMillis(),
                            MESSAGE_BYTES);
                    sql.update(
                            "UPDATE streams SET messages = messages + 1, bytes = bytes + ?",
                            MESSAGE_BYTES + MessageDatabase.CHUNK_OVERHEAD_BYTES);
                    new StoreCounters(sql).add("bytes", MESSAGE_BYTES + MessageDatabase.CHUNK_OVERHEAD_BYTES);
                }
            });
        }
    }

    @Test
    void aFileOfAnEarlierReleaseThatHasTakenTheReserveIsMigratedWhole() throws Exception {
        storeAsEarlierRelease(155);
        long freeBytes = node.freeBytes();
        assertThat(freeBytes).isLessThan(RESERVE_BYTES / 2);
        node.start();
        assertThat(node.freeBytes()).isEqualTo(freeBytes);
        String needed = node.store.status().failure().replaceFirst(".*migration needs (\\d+) bytes.*", "$1");

        node.diskBytes += Long.parseLong(needed) - freeBytes;
        start();
        node.file.connection().checkpoint();

        assertThat(node.numbers()).startsWith(3L).endsWith(155L).hasSize(153);
        assertThat(node.freeBytes()).isPositive();
        assertThat(node.write(156, 170)).isFalse();
        assertThat(node.store.status().failure()).contains("disk is full");
        assertThat(node.numbers()).startsWith(3L).hasSize(153);

        node.diskBytes += 12 * MIB;
        node.pass(Duration.ofSeconds(1));
        // Message 3 is older than the age limit.
        assertThat(node.numbers()).startsWith(4L).endsWith(170L).hasSize(167);
        assertThat(node.freeBytes()).isGreaterThanOrEqualTo(RESERVE_BYTES);
    }

    @Test
    void aMigrationDeletesNothingOnADiskThatAnotherProgramHasFilled() throws Exception {
        storeAsEarlierRelease(100);
        node.foreignBytes = node.freeBytes();
        node.start();
        assertThat(node.store.status().failure()).contains("migration needs", "free some space");

        node.foreignBytes -= RESERVE_BYTES + RESERVE_BYTES / 8;
        node.pass(Duration.ofSeconds(5));

        assertThat(node.numbers()).hasSize(97).startsWith(4L);
        assertThat(node.freeBytes()).isPositive();
    }

    @ParameterizedTest
    @CsvSource({
        "the store has filled the disk,        146,   , 100, 143",
        "half of the reserve is free,          100, 512, 100, 97",
        "a lowered limit frees too little,     100,   0,   4, 83"
    })
    void aMigrationThatWouldOverdrawTheDiskIsRefusedWithNothingLost(
            String situation, int last, Integer freeKib, long limitMib, int kept) throws Exception {
        storeAsEarlierRelease(last);
        node.foreignBytes = freeKib == null ? 0 : node.freeBytes() - freeKib * 1024L;
        node.maxBytes = limitMib * MIB;

        node.start();
        assertThat(node.store.status().failure()).contains("migration needs");
        assertThat(node.freeBytes()).isNotNegative();

        node.diskBytes += 12 * MIB;
        node.start();
        node.file.connection().checkpoint();
        assertThat(node.freeBytes()).as("the migration took more than was free").isLessThan(12 * MIB);
        node.pass(Duration.ofSeconds(1));
        assertThat(node.numbers()).endsWith((long) last).hasSize(kept);
    }

    @Test
    void aLoweredLimitMakesRoomForAMigration() throws Exception {
        storeAsEarlierRelease(100);
        node.foreignBytes = node.freeBytes();
        node.maxBytes = 7 * MIB / 2;

        start();

        assertThat(node.numbers()).endsWith(100L).hasSizeBetween(69, 73);
        assertThat(node.freeBytes()).isPositive();
    }
}
