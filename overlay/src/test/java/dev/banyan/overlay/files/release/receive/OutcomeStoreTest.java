package dev.banyan.overlay.files.release.receive;

import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.banyan.overlay.base.json.JsonFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OutcomeStoreTest {
    @TempDir
    Path directory;

    @Test
    void anOutcomeThatIsJsonNullCountsAsDamaged() throws IOException {
        Path file = Files.writeString(directory.resolve("outcome.json"), "null");

        assertThatIOException()
                .isThrownBy(() -> JsonFile.read(file, StoredOutcome.class, StoredOutcome.FORMAT))
                .matches(JsonFile::isDamage);
    }
}
