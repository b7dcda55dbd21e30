package dev.banyan.overlay.group.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.FileDamage;
import dev.banyan.overlay.base.digest.FieldWriter;
import dev.banyan.overlay.group.records.core.DurableRecord;
import dev.banyan.overlay.group.records.core.RecordId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RecordFilesTest {
    private static DurableRecord signed(int proofBytes) {
        byte[] proof = new byte[proofBytes];
        new Random(1).nextBytes(proof);
        return new DurableRecord(new RecordId("a", "key"), 7, new byte[] {1}, proof);
    }

    /** A record with a damaged proof has the right stamp, so it would never be fetched again, and peers would distrust its author. */
    @ParameterizedTest
    @ValueSource(ints = {60, 61, 62})
    @Tag("long")
    void aDamagedRecordIsNotLoaded(int proofBytes, @TempDir Path state) throws IOException {
        RecordFiles files = RecordFiles.in(state);
        DurableRecord record = signed(proofBytes);

        FileDamage.forEach(files.write(record), () -> {
            List<DurableRecord> loaded = files.load();
            assertThat(loaded).isSubsetOf(List.of(record));
            assertThat(files.findDamaged(loaded)).hasSize(1 - loaded.size());
        });

        assertThat(files.load()).containsExactly(record);
    }

    @Test
    void readsARecordWithoutAChecksum() {
        DurableRecord record = signed(60);
        byte[] fields = new FieldWriter()
                .text("a")
                .text("key")
                .number(7)
                .bytes(record.body())
                .bytes(record.proof())
                .toBytes();
        String text = "banyan-record 1\n" + record.stamp().digest() + "\n"
                + Base64.getEncoder().encodeToString(fields);

        assertThat(RecordCodec.fromText(text)).isEqualTo(record);
    }

    @Test
    void aRecordThatWasSetAsideIsNoLongerAwaited(@TempDir Path state) throws IOException {
        RecordFiles files = RecordFiles.in(state);
        Path file = Files.write(files.write(signed(60)), new byte[100]);
        assertThat(files.findDamaged(files.load())).containsExactly(file);

        RecordFiles.setAside(file);

        assertThat(files.findDamaged(files.load())).isEmpty();
    }
}
