package dev.banyan.overlay.files.hook;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.FileDamage;
import dev.banyan.overlay.engine.bulk.transfer.HookRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HookRecordsTest {
    @TempDir
    private Path directory;

    private HookRecords records;
    private HookRecord failed;
    private Path file;

    @BeforeEach
    void recordAFailure() throws IOException {
        records = new HookRecords(directory);
        failed = HookRecord.pending("a/1/1", "a", Path.of("/app"), directory, "", false)
                .withResult(HookRun.ended(1, List.of()));
        records.write(failed);
        file = FileDamage.onlyFile(directory);
    }

    @Test
    void damageDoesNotTurnAFailureIntoASuccess() throws IOException {
        FileDamage.forEach(file, () -> assertThat(records.all()).isSubsetOf(List.of(failed)));
    }

    @Test
    void aDamagedRecordIsDeleted() throws IOException {
        Files.write(file, new byte[0]);

        assertThat(records.all()).isEmpty();
        assertThat(file).doesNotExist();
    }

    @Test
    void aRecordOfALaterFormatIsKept() throws IOException {
        Files.writeString(file, "{\"format\":2,\"transfer\":{}}");

        assertThat(records.all()).isEmpty();
        assertThat(file).exists();
    }

    @Test
    void readsARecordWithoutAChecksum() throws IOException {
        Files.writeString(file, Files.readAllLines(file).get(0));

        assertThat(records.all()).containsExactly(failed);
    }
}
