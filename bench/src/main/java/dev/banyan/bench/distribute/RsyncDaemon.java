package dev.banyan.bench.distribute;

import dev.banyan.bench.harness.Await;
import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.harness.BenchHosts;
import dev.banyan.bench.harness.ChildProcess;
import dev.banyan.bench.harness.Harness;
import dev.banyan.bench.harness.Loopback;
import dev.banyan.bench.harness.Parallel;
import dev.banyan.bench.harness.Shell;
import dev.banyan.bench.harness.Worker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** An rsync daemon that serves one jar from host 0, the source of the benchmark's transfers. */
final class RsyncDaemon {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private final BenchHosts hosts;
    private final String url;

    /** Starts the daemon, and waits until it serves requests. */
    RsyncDaemon(BenchHosts hosts, Path jar, Harness harness) throws IOException {
        this.hosts = hosts;
        int port = Loopback.freePort();
        url = "rsync://" + hosts.address(0) + ":" + port + "/app/" + jar.getFileName();
        Path log = harness.log("rsync");
        Path config = Files.writeString(harness.scratch().resolve("rsyncd.conf"), """
                address = %s
                port = %s
                log file = %s
                reverse lookup = no
                use chroot = no
                uid = %s
                [app]
                path = %s
                """.formatted(
                        hosts.address(0), port, log, Files.getAttribute(jar, "unix:uid"), jar.getParent()));
        ChildProcess process = harness.start("rsync", command(0, "--daemon", "--no-detach", "--config=" + config));
        process.awaitReady(Worker.TIMEOUT, POLL_INTERVAL, () -> {
            try {
                run(0, "--list-only", url);
                return true;
            } catch (BenchException e) {
                return false;
            }
        });
    }

    /** Updates all copies of the jar concurrently. The rsync client for copy i runs on host i + 1. */
    void update(List<Path> copies) {
        List<CompletableFuture<Void>> clients = IntStream.range(0, copies.size())
                .mapToObj(index -> Parallel.start(
                        "rsync",
                        () -> run(index + 1, "-z", url, copies.get(index).toString())))
                .toList();
        clients.forEach(client -> Await.result(client, "rsync", Crew.TRANSFER_TIMEOUT));
    }

    private void run(int host, String... arguments) {
        Shell.run(Crew.TRANSFER_TIMEOUT, command(host, arguments));
    }

    private List<String> command(int host, String... arguments) {
        return Shell.words(hosts.runner(host), "env", "-u", "RSYNC_PROXY", "rsync", List.of(arguments));
    }
}
