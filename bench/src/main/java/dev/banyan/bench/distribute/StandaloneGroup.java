package dev.banyan.bench.distribute;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.bench.harness.AdminClient;
import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.harness.BenchHosts;
import dev.banyan.bench.harness.Certificates;
import dev.banyan.bench.harness.Harness;
import dev.banyan.bench.harness.Installation;
import dev.banyan.bench.harness.JsonTrees;
import dev.banyan.bench.harness.NodeHandle;
import dev.banyan.bench.harness.NodeLauncher;
import dev.banyan.bench.harness.Shell;
import dev.banyan.bench.harness.StandaloneNode;
import dev.banyan.bench.harness.Worker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;

/**
 * A {@code banyan node} process on each host, possibly of different releases: the source is a core node and the root, and the recipients
 * are edge nodes. They use TLS, and sign their transfers.
 */
final class StandaloneGroup implements Distributor {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    /** The source's control and link ports, and the link port of each recipient, for which 0 selects a free port. */
    record Ports(int control, int sourceLink, int recipientLink) {
        static final Ports DEFAULT = new Ports(7350, 7360, 7360);
    }

    private final BenchHosts network;
    private final List<StandaloneNode> nodes = new ArrayList<>();
    private String sentFileName = "";

    /** Starts nodes with the default ports and settings, which requires a network namespace for each node. */
    StandaloneGroup(List<Installation> installations, BenchHosts network, Harness harness) {
        this(installations, network, harness, Ports.DEFAULT, _ -> Map.of());
    }

    /**
     * Starts one node of each installation, and waits until they form one tree.
     *
     * @param moreSettings returns a host's additional settings, with fully qualified keys
     */
    StandaloneGroup(
            List<Installation> installations,
            BenchHosts network,
            Harness harness,
            Ports ports,
            IntFunction<Map<String, Object>> moreSettings) {
        this.network = network;
        Certificates authority = new Certificates(harness.scratch().resolve("certificates"));
        for (int host = 0; host < installations.size(); host++) {
            NodeLauncher launcher = new NodeLauncher(
                    nodeName(host),
                    installations.get(host),
                    network.runner(host),
                    harness.scratch().resolve(nodeName(host)));
            Map<String, Object> settings = settings(host, ports);
            settings.put(
                    "banyan.bulk.receive-directory",
                    launcher.receivedDirectory().toString());
            settings.putAll(authority.issue(nodeName(host)));
            settings.putAll(moreSettings.apply(host));
            nodes.add(harness.startNode(launcher.configure(settings)));
        }
        nodes.getFirst()
                .process()
                .await(
                        "did not list all members",
                        Worker.TIMEOUT,
                        POLL_INTERVAL,
                        () -> Optional.of(treeSize()).filter(size -> size == nodes.size()));
    }

    private Map<String, Object> settings(int host, Ports ports) {
        Map<String, Object> settings = new LinkedHashMap<>();
        settings.put("banyan.admin.port", 0);
        settings.put("banyan.link.host", network.address(host));
        settings.put("banyan.link.port", host == 0 ? ports.sourceLink() : ports.recipientLink());
        if (host == 0) {
            settings.put("banyan.control.host", network.address(0));
            settings.put("banyan.control.port", ports.control());
            settings.put("banyan.seed-nodes", List.of(network.address(0) + ":" + ports.control()));
            settings.put("banyan.tree.root-preference", 1);
        } else {
            settings.putAll(NodeHandle.edgeSettings(network.address(0) + ":" + ports.sourceLink()));
        }
        return settings;
    }

    /** Returns the size of the root's tree, or 0 until all nodes listen on their admin ports. */
    private int treeSize() throws IOException {
        for (StandaloneNode node : nodes) {
            node.process().requireAlive();
            if (!node.admin().readCredentials()) {
                return 0;
            }
        }
        return nodes.getFirst().treeSize();
    }

    @Override
    public long send(Path file) {
        sentFileName = String.valueOf(file.getFileName());
        return send(nodes.getFirst(), file);
    }

    /** Starts a transfer through the admin API, and returns the {@link System#nanoTime} of the request. */
    static long send(StandaloneNode source, Path file) {
        long startNanos = System.nanoTime();
        String reply = source.admin().sendForText("/v1/send", Map.of("file", file.toString()));
        if (!JsonTrees.parse(reply).has("id")) {
            throw new BenchException("the source refused the transfer: " + reply);
        }
        return startNanos;
    }

    @Override
    public Optional<Path> completedCopy(int host) {
        nodes.forEach(node -> node.process().requireAlive());
        return Optional.of(nodes.get(host).launcher().receivedDirectory().resolve(sentFileName))
                .filter(Files::exists);
    }

    @Override
    public Optional<Double> duplicateShare() {
        double receivedBytes = 0;
        double duplicateBytes = 0;
        for (int host = 1; host < nodes.size(); host++) {
            JsonNode reply = admin(host).getJson("/v1/transfers");
            if (!reply.has("transfers")) {
                throw new BenchException(nodeName(host) + " did not list its transfers: " + reply);
            }
            receivedBytes += reply.at("/transfers/0/bytesReceived").asDouble();
            duplicateBytes += reply.at("/transfers/0/duplicateBytes").asDouble();
        }
        return receivedBytes == 0 ? Optional.empty() : Optional.of(duplicateBytes / receivedBytes);
    }

    /** Runs a {@code banyan} command against the source's node, and returns what it prints for {@code --json}. */
    JsonNode runOnSource(String... arguments) {
        String printed =
                Shell.run(Crew.TRANSFER_TIMEOUT, nodes.getFirst().launcher().command(List.of(arguments), "--json"));
        // Skip the informational messages that are mixed with the JSON line.
        return JsonTrees.parse(
                printed.lines().filter(line -> line.startsWith("{")).findFirst().orElse(printed));
    }

    AdminClient admin(int host) {
        return nodes.get(host).admin();
    }

    static String nodeName(int host) {
        return "host-" + host;
    }
}
