package dev.banyan.bench.distribute;

import dev.banyan.bench.harness.Await;
import dev.banyan.bench.harness.Certificates;
import dev.banyan.bench.harness.EmbeddedNode;
import dev.banyan.bench.harness.NodeHandle;
import dev.banyan.bench.harness.Pause;
import dev.banyan.bench.harness.Worker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The worker processes of a benchmark that each embed a Banyan node. The source is a core node and the root of the tree. */
class GroupCrew extends Crew<GroupHost> {
    private static final Duration TREE_TIMEOUT = Duration.ofMinutes(3);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    /** Limits concurrent joins: if dozens of nodes join at once on a few CPUs, their failure detectors fire. */
    private static final int JOINING_MAX = 4;

    private final boolean chain;
    private @Nullable Certificates authority;
    private Map<String, Object> joinSettings = Map.of();
    private int hostCount;
    private int restarts;

    GroupCrew(Contestant contestant, Testbed testbed) {
        this(contestant, testbed, false);
    }

    /** @param chain whether each node forwards only to the next one; otherwise Banyan chooses the paths */
    GroupCrew(Contestant contestant, Testbed testbed, boolean chain) {
        super(contestant, testbed);
        this.chain = chain;
    }

    @Override
    void startHosts(int count) {
        hostCount = count;
        authority = contestant == Contestant.EDGE_TLS ? new Certificates(directory(0)) : null;
        hosts.add(startNode(0, ""));
        source().run(GroupHost::join);
        joinSettings = contestant == Contestant.BANYAN
                ? Map.of(
                        "banyan.seed-nodes",
                        List.of(source().<String>call(
                                        host -> host.node.overlay().controlAddress())))
                : NodeHandle.edgeSettings(
                        source().call(host -> host.node.overlay().dataAddress()));
        // The nodes of a chain join one at a time, so that the chain follows the order of the hosts.
        int batch = chain ? 1 : JOINING_MAX;
        for (int from = 1; from < count; from += batch) {
            int to = Math.min(from + batch, count);
            IntStream.range(from, to).forEach(host -> hosts.add(startNode(host, "")));
            Worker.runAll(hosts.subList(from, to), GroupHost::join);
            awaitTree();
        }
    }

    /** Waits until the root lists all recipients that have started. */
    private void awaitTree() {
        Await.value(
                TREE_TIMEOUT,
                POLL_INTERVAL,
                this::missingHosts,
                List::isEmpty,
                missing -> "the tree is incomplete after " + TREE_TIMEOUT.toSeconds() + " s: the root does not list "
                        + missing.stream().map(StandaloneGroup::nodeName).toList() + "; "
                        + StandaloneGroup.nodeName(missing.getFirst()) + " reports " + tree(missing.getFirst()));
    }

    private List<Integer> missingHosts() {
        Set<String> listed = tree(0).parents().keySet();
        return IntStream.range(1, hosts.size())
                .filter(host -> !listed.contains(StandaloneGroup.nodeName(host)))
                .boxed()
                .toList();
    }

    EmbeddedNode.TreeView tree(int host) {
        return hosts.get(host).call(target -> target.node.tree());
    }

    private Worker<GroupHost> startNode(int host, String suffix) {
        String name = StandaloneGroup.nodeName(host);
        Map<String, Object> settings = settings(host);
        return startWorker(host, suffix, () -> new GroupHost(name, settings));
    }

    Map<String, Object> settings(int host) {
        Map<String, Object> settings = new TreeMap<>(joinSettings);
        settings.putAll(
                authority == null
                        ? Map.of("banyan.security.insecure", "on")
                        : authority.issue(StandaloneGroup.nodeName(host)));
        settings.put("banyan.state-directory", stateDirectory(host).toString());
        settings.put("banyan.control.host", network.address(host));
        settings.put("banyan.link.host", network.address(host));
        settings.put("banyan.tree.root-preference", host == 0 ? 1 : 0);
        settings.put(
                "banyan.bulk.receive-directory",
                host == 0 ? "" : directory(host).toString());
        network.site(host).ifPresent(site -> settings.put("banyan.labels.site", site));
        if (chain) {
            settings.put("banyan.tree.fan-out", host < hostCount - 1 ? 1 : 0);
            settings.put("banyan.bulk.stripes", 1);
        }
        return settings;
    }

    @Override
    long send(Path file) {
        return source().call(host -> host.send(file));
    }

    /** Cancels the transfer. Otherwise nodes keep the deleted file open for late members, and it still uses memory. */
    @Override
    void endTransfer() {
        source().run(GroupHost::cancelTransfer);
    }

    /** Like {@link #measureTurn}, but kills some hosts after a delay, and restarts them when all others have the file. */
    KillTurn measureTurnWithKills(Path file, List<Integer> killed, Duration delay) {
        Path renamedFile = linkUnderNewName(file);
        long startNanos = send(renamedFile);
        Pause.of(delay);
        killed.forEach(host -> hosts.get(host).process().kill());
        List<Worker<GroupHost>> survivors = IntStream.range(1, hosts.size())
                .filter(host -> !killed.contains(host))
                .mapToObj(hosts::get)
                .toList();
        List<Double> seconds = awaitArrivals(survivors, renamedFile, startNanos);
        for (int host : killed) {
            hosts.set(host, startNode(host, "-again-" + ++restarts));
            hosts.get(host).run(GroupHost::join);
        }
        List<Double> refetchRatios = killed.stream()
                .map(host -> awaitRefetchRatio(hosts.get(host), String.valueOf(renamedFile.getFileName())))
                .toList();
        awaitTree();
        verifyAndDelete(file, renamedFile);
        return new KillTurn(seconds, refetchRatios);
    }

    /** Waits until a restarted node has the file, and returns the bytes that it received divided by those that it lacked. */
    private static double awaitRefetchRatio(Worker<GroupHost> worker, String name) {
        GroupHost.Progress progress = Await.value(
                TRANSFER_TIMEOUT,
                POLL_INTERVAL,
                () -> worker.call(host -> host.progress(name)),
                GroupHost.Progress::complete,
                _ -> worker.name() + " did not receive " + name + " after its restart");
        return (double) progress.receivedBytes() / Math.max(1, progress.lackingBytes());
    }
}
