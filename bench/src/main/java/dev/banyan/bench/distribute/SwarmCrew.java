package dev.banyan.bench.distribute;

import dev.banyan.bench.harness.Await;
import dev.banyan.bench.harness.Worker;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** The worker processes that distribute a file with a BitTorrent client, for comparison with Banyan. */
final class SwarmCrew extends Crew<SwarmHost> {
    SwarmCrew(Contestant client, Testbed testbed) {
        super(client, testbed);
    }

    @Override
    void startHosts(int count) {
        Contestant client = contestant;
        IntStream.range(0, count).forEach(host -> hosts.add(startWorker(host, () -> new SwarmHost(client))));
    }

    /** The measurement starts once the source is seeding, so it excludes the creation of the torrent. */
    @Override
    long send(Path file) {
        String address = network.address(0);
        Path torrent = source().call(host -> host.seed(file, address));
        long startNanos = System.nanoTime();
        List<CompletableFuture<?>> started = new ArrayList<>();
        for (int i = 1; i < hosts.size(); i++) {
            Path directory = directory(i);
            Worker.Command<SwarmHost> fetch = host -> host.fetch(torrent, directory);
            started.add(hosts.get(i).submit(fetch.asQuery()));
        }
        started.forEach(response -> Await.result(response, contestant.label() + ": fetch", Worker.TIMEOUT));
        return startNanos;
    }

    @Override
    void endTransfer() {
        Worker.runAll(hosts, SwarmHost::stop);
    }
}
