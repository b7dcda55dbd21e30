package dev.banyan.bench.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.bench.chaos.history.Incident;
import dev.banyan.bench.chaos.history.Recorder;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HistoryFileTest {
    @Test
    void anEventIsInTheFileAsSoonAsItIsRecorded(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("history.txt");

        new Recorder(new HistoryFile(file)::append).add("node-1", new Incident.Upgraded());

        assertThat(file).content().endsWith(" node-1 upgraded\n");
    }
}
