package dev.banyan.bench.distribute;

import dev.banyan.bench.harness.Installation;
import dev.banyan.bench.harness.NodeLauncher;
import dev.banyan.bench.harness.Pause;
import dev.banyan.bench.harness.Shell;
import dev.banyan.bench.harness.StandaloneNode;
import dev.banyan.bench.harness.Worker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;

/** One standalone node per host, set up by {@code banyan init} or {@code join}: TLS, signatures, default settings. */
final class InstalledCrew extends Crew<InstalledCrew.InstalledHost> {
    /** A pause before the transfer, so that the CPU load of the nodes' start-up does not affect the measurement. */
    private static final Duration SETTLE_TIME = Duration.ofSeconds(5);

    /** The hosts of a site share an address, so each has its own ports. */
    private static final int FIRST_PORT = 7360;

    private static final int PORT_STEP = 20;

    private final Installation installation;

    InstalledCrew(Contestant contestant, Testbed testbed) {
        super(contestant, testbed);
        installation = Objects.requireNonNull(testbed.installations().get(contestant));
    }

    @Override
    Path directory(int host) {
        return launcher(host, List.of()).receivedDirectory();
    }

    @Override
    void startHosts(int count) {
        installAndStart(0, List.of("init"));
        source().run(host -> host.awaitTreeSize(1));
        String token = Shell.run(launcher(0, network.runner(0)).command("token", "create", "--quiet"))
                .strip();
        IntStream.range(1, count).forEach(host -> installAndStart(host, List.of("join", token)));
        source().run(host -> host.awaitTreeSize(count));
        Pause.of(SETTLE_TIME);
    }

    private void installAndStart(int host, List<String> enrolArguments) {
        String address = network.address(host) + ":" + (FIRST_PORT + PORT_STEP * host);
        List<String> labels =
                network.site(host).map(site -> "site=" + site).stream().toList();
        Shell.run(launcher(host, network.runner(host)).enrolCommand(enrolArguments, address, labels));
        // The worker process runs in the host's network namespace, so it starts its node without a command prefix.
        NodeLauncher local = launcher(host, List.of());
        hosts.add(startWorker(host, () -> new InstalledHost(local)));
    }

    private NodeLauncher launcher(int host, List<String> commandPrefix) {
        return new NodeLauncher(StandaloneGroup.nodeName(host), installation, commandPrefix, stateDirectory(host));
    }

    @Override
    long send(Path file) {
        return source().call(host -> host.send(file));
    }

    @Override
    void end() {
        Worker.runAll(hosts, host -> host.node.process().close());
        super.end();
    }

    /** Runs one node, and calls its admin API. */
    static final class InstalledHost implements Recipient, Worker.WithChildren {
        private static final Duration TREE_POLL = Duration.ofMillis(200);
        private static final Duration FILE_POLL = Duration.ofMillis(5);

        private final StandaloneNode node;

        InstalledHost(NodeLauncher launcher) {
            node = new StandaloneNode(
                    launcher, launcher.directory().resolve("node.log"), "--set", "banyan.admin.port=0");
        }

        void awaitTreeSize(int size) {
            node.process().awaitReady(Worker.TIMEOUT, TREE_POLL, () -> node.treeSize() == size);
        }

        long send(Path file) {
            return StandaloneGroup.send(node, file);
        }

        @Override
        public long awaitFile(String name) {
            Path copy = node.launcher().receivedDirectory().resolve(name);
            node.process()
                    .await(
                            "did not receive " + copy,
                            TRANSFER_TIMEOUT,
                            FILE_POLL,
                            () -> Optional.of(copy).filter(Files::exists));
            return System.nanoTime();
        }

        @Override
        public long childCpuNanos() {
            return node.process().cpuNanos();
        }
    }
}
