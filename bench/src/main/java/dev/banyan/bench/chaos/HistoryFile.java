package dev.banyan.bench.chaos;

import dev.banyan.bench.chaos.history.Event;
import dev.banyan.bench.harness.BenchException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Locale;

/**
 * Writes one line for each event, without buffering, so that an interrupted run keeps its history. The file stays open
 * until the process exits, because subscribers record events until then. Not thread-safe.
 */
final class HistoryFile {
    private final Path path;
    private final Instant launch = Instant.now();
    private final OutputStream out;

    HistoryFile(Path path) throws IOException {
        this.path = path;
        out = Files.newOutputStream(path);
    }

    /**
     * Appends an event, with the wall-clock time of its end for comparison with the nodes' logs.
     *
     * @throws BenchException if the file cannot be written
     */
    void append(Event<?> event) {
        String line = String.format(
                Locale.ROOT,
                "%tT.%<tL %.3f %.3f %s %s%n",
                launch.plusMillis(event.end()).toEpochMilli(),
                event.start() / 1e3,
                event.end() / 1e3,
                event.node().isEmpty() ? "-" : event.node(),
                event.fact().text());
        try {
            out.write(line.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new BenchException("cannot write to " + path + " (" + e + "); specify another --dir", e);
        }
    }
}
