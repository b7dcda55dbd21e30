package dev.banyan.overlay.group.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.group.records.core.DurableRecord;
import dev.banyan.overlay.group.records.core.RecordId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecordWriterTest {
    private static final RecordId KEPT = new RecordId("a", "kept");
    private static final RecordId DELETED = new RecordId("a", "deleted");

    @TempDir
    private Path state;

    private static Optional<DurableRecord> record(RecordId id, long sequence) {
        return Optional.of(new DurableRecord(id, sequence, new byte[] {1}, new byte[0]));
    }

    @Test
    void theNewestChangesAreStoredOnceTheDiskWorksAgain() throws IOException {
        RecordFiles files = RecordFiles.in(state);
        RecordWriter writer = new RecordWriter(files);
        Files.writeString(files.directory(), "not a directory");
        writer.change(KEPT, record(KEPT, 1));
        writer.change(KEPT, record(KEPT, 2));
        writer.change(DELETED, record(DELETED, 1));
        writer.change(DELETED, Optional.empty());
        assertThat(writer.hasUnsaved()).isTrue();

        Files.delete(files.directory());
        writer.flush();

        assertThat(writer.hasUnsaved()).isFalse();
        assertThat(files.load()).containsExactly(record(KEPT, 2).orElseThrow());
    }
}
