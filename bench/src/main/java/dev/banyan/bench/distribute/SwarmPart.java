package dev.banyan.bench.distribute;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.bench.live.ChildProcess;
import dev.banyan.bench.live.Part;
import dev.banyan.bench.live.Pause;
import dev.banyan.bench.live.Wire;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A BitTorrent peer on a host of its own: {@code aria2c}, as it is when nobody tunes it, but without looking for peers elsewhere.
 *
 * <p>Orders: {@code seed(path, address)}, which answers the {@code torrent} once the tracker knows the seed, {@code fetch(torrent,
 * directory)}, {@code received}, which waits and says when all had come, {@code stop}.
 */
public final class SwarmPart implements Part {
    private static final String COMMAND = "aria2c";
    private static final long SEED_SECONDS = 30;
    private static final Duration LOOK_EVERY = Duration.ofMillis(5);
    /**
     * When it has all, aria2c runs a command with its number of the download, the number of files, and the path: touch makes files of the
     * first two where aria2c runs.
     */
    private static final String MARK = "1";

    private static final String LOG = "aria2c.log";

    private @Nullable ChildProcess peer;
    private @Nullable Tracker tracker;
    private Path directory = Path.of(".");

    /** Made by the process it runs in. */
    public SwarmPart() {}

    /** Whether this machine has what it takes. */
    static boolean isInstalled() {
        return Stream.of(String.valueOf(System.getenv("PATH")).split(File.pathSeparator))
                .anyMatch(place -> Files.isExecutable(Path.of(place, COMMAND)));
    }

    @Override
    public Object obey(String order, JsonNode details) throws Exception {
        switch (order) {
            case "seed" -> {
                return seed(
                        Path.of(details.path("path").asText()),
                        details.path("address").asText());
            }
            case "fetch" -> {
                directory = Path.of(details.path("directory").asText());
                Files.deleteIfExists(directory.resolve(MARK));
                run(details.path("torrent").asText(), List.of("--on-bt-download-complete=touch"));
            }
            case "received" -> {
                awaitMark();
                return Wire.object().put("atNanos", System.nanoTime());
            }
            case "stop" -> stop();
            default -> throw new IllegalArgumentException("unknown command " + order);
        }
        return Wire.object();
    }

    private Object seed(Path file, String address) throws Exception {
        Tracker meeting = new Tracker(address);
        tracker = meeting;
        Path torrent = file.resolveSibling(file.getFileName() + ".torrent");
        Files.write(torrent, Torrent.of(file, meeting.url()));
        directory = file.resolveSibling("");
        run(torrent.toString(), List.of("--bt-seed-unverified=true"));
        if (!meeting.awaitFirst(SEED_SECONDS)) {
            throw new IOException(COMMAND + " did not contact the tracker within " + SEED_SECONDS + " s: " + log());
        }
        return Wire.object().put("torrent", torrent.toString());
    }

    private void run(String torrent, List<String> more) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                COMMAND,
                "--no-conf=true",
                "--dir=" + directory,
                "--enable-dht=false",
                "--enable-dht6=false",
                "--bt-enable-lpd=false",
                "--seed-ratio=0.0",
                "--file-allocation=none",
                "--summary-interval=0",
                "--show-console-readout=false",
                "--stop-with-process=" + ProcessHandle.current().pid()));
        command.addAll(more);
        command.add(torrent);
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve(LOG).toFile());
        peer = new ChildProcess(COMMAND, ChildProcess.withoutProxies(builder));
    }

    private String log() throws IOException {
        return Files.readString(directory.resolve(LOG)).strip();
    }

    private void awaitMark() throws IOException {
        while (!Files.exists(directory.resolve(MARK))) {
            ChildProcess running = peer;
            if (running == null || !running.isAlive()) {
                throw new IOException(COMMAND + " exited before it had received the file: " + log());
            }
            Pause.of(LOOK_EVERY);
        }
    }

    private void stop() {
        ChildProcess running = peer;
        if (running != null) {
            running.close();
            peer = null;
        }
        Tracker meeting = tracker;
        if (meeting != null) {
            meeting.close();
            tracker = null;
        }
    }

    @Override
    public long helpersCpuNanos() {
        ChildProcess running = peer;
        return running == null ? 0 : running.cpuTime().map(Duration::toNanos).orElse(0L);
    }

    @Override
    public void close() {
        stop();
    }
}
