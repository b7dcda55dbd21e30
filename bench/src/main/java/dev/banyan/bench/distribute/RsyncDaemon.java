package dev.banyan.bench.distribute;

import dev.banyan.bench.live.BenchException;
import dev.banyan.bench.live.ChildProcess;
import dev.banyan.bench.live.Loopback;
import dev.banyan.bench.live.PartProcess;
import dev.banyan.bench.live.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** An rsync daemon that serves one jar on the source's host. */
final class RsyncDaemon implements AutoCloseable {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private final BenchHosts network;
    private final String url;
    private final ChildProcess process;

    RsyncDaemon(BenchHosts network, Path jar, Path scratch) throws IOException {
        this.network = network;
        int port = Loopback.freePort();
        url = "rsync://" + network.address(0) + ":" + port + "/app/" + jar.getFileName();
        Path log = scratch.resolve("rsync.log");
        Path config = Files.writeString(scratch.resolve("rsyncd.conf"), """
                address = %s
                port = %s
                log file = %s
                reverse lookup = no
                use chroot = no
                uid = %s
                [app]
                path = %s
                """.formatted(
                        network.address(0), port, log, Files.getAttribute(jar, "unix:uid"), jar.getParent()));
        process = ChildProcess.start(
                "the rsync daemon", command(0, "--daemon", "--no-detach", "--config=" + config), log);
    }

    void awaitReady() throws IOException {
        process.awaitReady(Crew.PATIENCE, POLL_INTERVAL, () -> {
            try {
                run(0, "--list-only", url);
                return true;
            } catch (BenchException e) {
                return false;
            }
        });
    }

    /** Updates all copies at once, each from its member's host. */
    void update(List<Path> copies) {
        List<CompletableFuture<String>> running = IntStream.range(0, copies.size())
                .mapToObj(index -> CompletableFuture.supplyAsync(
                        () -> run(index + 1, "-z", url, copies.get(index).toString()),
                        task -> Loopback.daemon("rsync", task::run)))
                .toList();
        running.forEach(client -> PartProcess.join(client, "rsync", Crew.TRANSFER_TIME));
    }

    private String run(int host, String... arguments) {
        return Shell.run(Crew.TRANSFER_TIME, command(host, arguments).toArray(String[]::new));
    }

    private List<String> command(int host, String... arguments) {
        return Stream.of(network.on(host), List.of("env", "-u", "RSYNC_PROXY", "rsync"), List.of(arguments))
                .flatMap(List::stream)
                .toList();
    }

    @Override
    public void close() {
        process.close();
    }
}
