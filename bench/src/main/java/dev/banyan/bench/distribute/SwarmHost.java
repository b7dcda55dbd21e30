package dev.banyan.bench.distribute;

import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.harness.ChildProcess;
import dev.banyan.bench.harness.Pause;
import dev.banyan.bench.harness.Programs;
import dev.banyan.bench.harness.Shell;
import dev.banyan.bench.harness.Worker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Runs the BitTorrent client of one host: untuned {@code aria2c}, or libtorrent with its preset for high performance.
 * Neither looks for other BitTorrent clients outside the benchmark.
 */
final class SwarmHost implements Crew.Recipient, Worker.WithChildren {
    private static final String ARIA2_COMMAND = "aria2c";
    private static final long SEED_TIMEOUT_SECONDS = 30;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);
    /**
     * The file that marks a complete download. aria2c's completion hook is {@code touch}, and one of its arguments is
     * the number of downloaded files, 1. The hook thus creates a file of that name in the working directory.
     */
    private static final String DONE_FILE = "1";

    private static final String LOG_FILE = "client.log";

    /** The system's interpreter, for which Linux distributions package libtorrent's Python bindings. */
    private static final String PYTHON = "/usr/bin/python3";

    /**
     * A Python client whose arguments are the torrent, {@code seed} or {@code fetch}, and {@link #DONE_FILE}.
     * It uses only TCP, because uTP is much slower on fast links.
     */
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

    private final Contestant client;

    private @Nullable ChildProcess process;
    private @Nullable Tracker tracker;
    private Path directory = Path.of(".");

    SwarmHost(Contestant client) {
        this.client = client;
    }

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
        return Programs.find(ARIA2_COMMAND).isPresent();
    }

    /** Starts downloading into a directory. */
    void fetch(Path torrent, Path into) throws IOException {
        directory = into;
        Files.deleteIfExists(directory.resolve(DONE_FILE));
        startClient(torrent.toString(), false);
    }

    /** Starts a tracker on an address and seeds a file. Returns the torrent file once the tracker knows the seed. */
    Path seed(Path file, String address) throws Exception {
        tracker = new Tracker(address);
        Path torrent = file.resolveSibling(file.getFileName() + ".torrent");
        Files.write(torrent, Torrent.of(file, tracker.url()));
        directory = file.resolveSibling("");
        startClient(torrent.toString(), true);
        if (!tracker.awaitAnnouncement(SEED_TIMEOUT_SECONDS)) {
            throw new IOException(client.label() + " did not contact the tracker within " + SEED_TIMEOUT_SECONDS
                    + " s: " + readLog());
        }
        return torrent;
    }

    private void startClient(String torrent, boolean isSeeder) {
        List<String> command = client == Contestant.LIBTORRENT
                ? List.of(PYTHON, "-I", "-c", LIBTORRENT_CLIENT, torrent, isSeeder ? "seed" : "fetch", DONE_FILE)
                : List.of(
                        ARIA2_COMMAND,
                        "--no-conf=true",
                        "--dir=" + directory,
                        "--enable-dht=false",
                        "--enable-dht6=false",
                        "--bt-enable-lpd=false",
                        "--seed-ratio=0.0",
                        "--file-allocation=none",
                        "--summary-interval=0",
                        "--show-console-readout=false",
                        isSeeder ? "--bt-seed-unverified=true" : "--on-bt-download-complete=touch",
                        torrent);
        ProcessBuilder builder = ChildProcess.isolated(command).directory(directory.toFile());
        process = ChildProcess.start(client.label(), builder, directory.resolve(LOG_FILE));
    }

    private String readLog() throws IOException {
        return Files.readString(directory.resolve(LOG_FILE)).strip();
    }

    @Override
    public long awaitFile(String name) throws IOException {
        while (!Files.exists(directory.resolve(DONE_FILE))) {
            if (process == null || !process.isAlive()) {
                throw new IOException(client.label() + " exited before it had received the file: " + readLog());
            }
            Pause.of(POLL_INTERVAL);
        }
        return System.nanoTime();
    }

    void stop() {
        if (process != null) {
            process.close();
            process = null;
        }
        if (tracker != null) {
            tracker.close();
            tracker = null;
        }
    }

    @Override
    public long childCpuNanos() {
        return process == null ? 0 : process.cpuNanos();
    }
}
