package dev.banyan.overlay.files.release.receive;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.base.digest.Checksum;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoredClockTest {
    private static final long HOUR_MILLIS = 3_600_000;

    @TempDir
    Path state;

    private long wallMillis = 1_800_000_000_000L;

    private StoredClock restart() {
        return new StoredClock(Optional.of(state), Runnable::run, () -> Instant.ofEpochMilli(wallMillis));
    }

    @Test
    void readingsThatFollowTheWallClockAreWrittenOnceAMinute() throws IOException {
        StoredClock clock = restart();
        int writes = 0;
        for (int second = 0; second < 180; second++) {
            wallMillis += 1000;
            clock.raise(wallMillis + 100);
            writes += Files.deleteIfExists(state.resolve("clock")) ? 1 : 0;
        }

        assertThat(writes).isEqualTo(3);
    }

    @Test
    void successorsOfAReadingThatIsAheadShareAWrite() throws IOException {
        StoredClock clock = restart();
        clock.raise(wallMillis + HOUR_MILLIS);
        assertThat(restart().resumeMillis()).isGreaterThan(wallMillis + HOUR_MILLIS + 100);
        Files.delete(state.resolve("clock"));

        clock.raise(wallMillis + HOUR_MILLIS + 100);

        assertThat(state).isEmptyDirectory();
    }

    @Test
    void aRestartDoesNotPutTheClockAheadOfACorrectWallClock() {
        restart().raise(wallMillis);

        assertThat(restart().resumeMillis()).isEqualTo(wallMillis);
    }

    @Test
    void unwrittenReadingsOutlastAWallClockThatIsSetBack() {
        StoredClock clock = restart();
        clock.raise(wallMillis);
        wallMillis += 30_000;
        long last = wallMillis;
        clock.raise(last);
        wallMillis -= HOUR_MILLIS;

        assertThat(restart().resumeMillis()).isGreaterThanOrEqualTo(last);
    }

    @Test
    void anImplausibleReadingIsNotStored() {
        restart().raise(Long.MAX_VALUE);

        assertThat(state).isEmptyDirectory();
    }

    @Test
    void readsFormatOne() throws IOException {
        String json = "{\"format\":1,\"millis\":1900000000000,\"wallMillis\":1700000000000}";
        Files.write(state.resolve("clock"), Checksum.append(json.getBytes(StandardCharsets.UTF_8)));

        assertThat(restart().resumeMillis()).isEqualTo(1_900_000_000_000L);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "{\"format\":2,\"millis\":5}",
                "{\"format\":1,\"millis\":9000000000000000000}",
                "{\"format\":1,\"millis\":5}\ncrc32c:00000000"
            })
    void anUnreadableFileIsIgnoredAndReplaced(String content) throws IOException {
        Files.writeString(state.resolve("clock"), content);
        StoredClock clock = restart();
        assertThat(clock.resumeMillis()).isZero();

        clock.raise(wallMillis);

        assertThat(restart().resumeMillis()).isEqualTo(wallMillis);
    }

    @Test
    void aFailedWriteIsRepeatedForTheNextReading() throws IOException {
        StoredClock clock = restart();
        Files.delete(state);
        Files.createFile(state);
        clock.raise(wallMillis);
        Files.delete(state);

        clock.raise(wallMillis);

        assertThat(restart().resumeMillis()).isEqualTo(wallMillis);
    }
}
