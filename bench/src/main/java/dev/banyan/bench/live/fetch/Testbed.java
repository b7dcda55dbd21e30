package dev.banyan.bench.live.fetch;

import dev.banyan.bench.distribute.RandomFile;
import dev.banyan.bench.live.BenchException;
import dev.banyan.bench.live.ChildProcess;
import dev.banyan.bench.live.Loopback;
import dev.banyan.bench.live.PartFleet;
import dev.banyan.bench.live.Programs;
import dev.banyan.bench.live.node.CommandMember;
import dev.banyan.bench.live.node.Installation;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The standalone nodes, servers and files of one case. Closing it removes them all. */
final class Testbed implements AutoCloseable {
    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private final Installation installation;
    private final PartFleet fleet = new PartFleet();
    private final List<CommandMember> nodes = new ArrayList<>();
    private String seed = "";

    Testbed(Installation installation) {
        this.installation = installation;
    }

    PartFleet fleet() {
        return fleet;
    }

    /** Returns a path on a memory file system, if there is one. */
    Path path(String name) {
        return fleet.scratch().resolve(name);
    }

    Path randomFile(long bytes) {
        RandomFile.write(path("file"), bytes, 1);
        return path("file");
    }

    /** Starts a node, and waits until it is in the tree of the others. */
    CommandMember node(String name, String settings) throws IOException {
        CommandMember node = CommandMember.start(
                name, "seed-nodes = [" + seed + "], origin.proxy = none\n" + settings, installation, fleet.scratch());
        fleet.adopt(node.process());
        nodes.add(node);
        seed = '"' + node.awaitMember().address() + '"';
        node.process()
                .awaitReady(START_TIMEOUT, POLL_INTERVAL, () -> nodes.get(0).treeSize() >= nodes.size());
        return node;
    }

    /** Runs a Banyan command at a node, and returns its wall-clock time in seconds. */
    double time(CommandMember node, Object... arguments) {
        List<Object> command = new ArrayList<>(installation.banyan());
        command.addAll(List.of(arguments));
        command.addAll(List.of("--node", node.configFile()));
        return Rounds.time(command.toArray());
    }

    /** Returns the CPU time that all nodes have used, in seconds. */
    double cpuSeconds() {
        return nodes.stream()
                .mapToDouble(node -> node.process()
                                .cpuTime()
                                .orElseThrow(
                                        () -> new BenchException("cannot read the CPU time of process " + node.pid()))
                                .toNanos()
                        / 1e9)
                .sum();
    }

    /** Starts a server, and waits until it accepts connections on the port. */
    void server(int port, String program, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(arguments));
        command.add(0, Programs.find(program).orElseThrow().toString());
        ChildProcess server = fleet.adopt(ChildProcess.start(program, command, path(program + ".log")));
        server.awaitReady(START_TIMEOUT, POLL_INTERVAL, () -> {
            try {
                Loopback.connect(port).close();
                return true;
            } catch (ConnectException e) {
                return false;
            }
        });
    }

    @Override
    public void close() {
        fleet.close();
    }
}
