package dev.banyan.bench.distribute;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.bench.live.BenchException;
import dev.banyan.bench.live.ChildProcess;
import dev.banyan.bench.live.Part;
import dev.banyan.bench.live.Pause;
import dev.banyan.bench.live.Shell;
import dev.banyan.bench.live.Wire;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A BitTorrent peer on a host of its own: untuned {@code aria2c}, or libtorrent with its preset for high performance. Neither looks for peers elsewhere.
 *
 * <p>Orders: {@code seed(client, path, address)}, which answers the {@code torrent} once the tracker knows the seed, {@code fetch(client, torrent,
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

    private static final String LOG = "client.log";

    /** The system's interpreter, for which distributions package the bindings. */
    private static final String PYTHON = "/usr/bin/python3";

    /** Takes the torrent, its role and the mark. It uses only TCP, because uTP is much slower on fast links. */
    private static final String LIBTORRENT_CLIENT = """
            import sys, time, libtorrent as lt
            torrent, role, mark = sys.argv[1:]
            off = ['enable_' + what for what in 'dht lsd upnp natpmp outgoing_utp incoming_utp'.split()]
            session = lt.session({**lt.high_performance_seed(), **dict.fromkeys(off, False), 'dht_bootstrap_nodes': '',
                                  'allow_multiple_connections_per_ip': True, 'listen_interfaces': '0.0.0.0:0'})
            flags = lt.torrent_flags.seed_mode if role == 'seed' else 0
            handle = session.add_torrent({'ti': lt.torrent_info(torrent), 'save_path': '.', 'flags': flags})
            while not handle.status().is_seeding:
                time.sleep(0.02)
            if role == 'fetch':
                open(mark, 'w').close()
            while True:
                time.sleep(60)
            """;

    private Contestant client = Contestant.ARIA2;

    private @Nullable ChildProcess peer;
    private @Nullable Tracker tracker;
    private Path directory = Path.of(".");

    /** Made by the process it runs in. */
    public SwarmPart() {}

    /** Whether this machine has the client, {@link Contestant#ARIA2} or {@link Contestant#LIBTORRENT}. */
    static boolean isInstalled(Contestant client) {
        if (client == Contestant.LIBTORRENT) {
            try {
                Shell.run(PYTHON, "-I", "-c", "import libtorrent");
                return true;
            } catch (BenchException e) {
                return false;
            }
        }
        return Stream.of(String.valueOf(System.getenv("PATH")).split(File.pathSeparator))
                .anyMatch(place -> Files.isExecutable(Path.of(place, COMMAND)));
    }

    @Override
    public Object obey(String order, JsonNode details) throws Exception {
        if (details.has("client")) {
            client = Contestant.of(details.path("client").asText());
        }
        switch (order) {
            case "seed" -> {
                return seed(
                        Path.of(details.path("path").asText()),
                        details.path("address").asText());
            }
            case "fetch" -> {
                directory = Path.of(details.path("directory").asText());
                Files.deleteIfExists(directory.resolve(MARK));
                run(details.path("torrent").asText(), false);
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
        run(torrent.toString(), true);
        if (!meeting.awaitFirst(SEED_SECONDS)) {
            throw new IOException(
                    client.label() + " did not contact the tracker within " + SEED_SECONDS + " s: " + log());
        }
        return Wire.object().put("torrent", torrent.toString());
    }

    private void run(String torrent, boolean seeds) throws IOException {
        List<String> command = client == Contestant.LIBTORRENT
                ? List.of(PYTHON, "-I", "-c", LIBTORRENT_CLIENT, torrent, seeds ? "seed" : "fetch", MARK)
                : List.of(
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
                        seeds ? "--bt-seed-unverified=true" : "--on-bt-download-complete=touch",
                        torrent);
        ProcessBuilder builder = ChildProcess.tethered(command).directory(directory.toFile());
        peer = ChildProcess.start(client.label(), ChildProcess.withoutProxies(builder), directory.resolve(LOG));
    }

    private String log() throws IOException {
        return Files.readString(directory.resolve(LOG)).strip();
    }

    private void awaitMark() throws IOException {
        while (!Files.exists(directory.resolve(MARK))) {
            ChildProcess running = peer;
            if (running == null || !running.isAlive()) {
                throw new IOException(client.label() + " exited before it had received the file: " + log());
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
