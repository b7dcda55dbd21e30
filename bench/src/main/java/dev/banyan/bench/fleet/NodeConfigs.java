package dev.banyan.bench.fleet;

import dev.banyan.bench.harness.Certificates;
import dev.banyan.bench.harness.HostNetwork;
import dev.banyan.bench.harness.Ports;
import dev.banyan.bench.harness.RunDirectory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The settings of each node: its identity, addresses, directories, and whatever the run's options and phases require.
 */
final class NodeConfigs {
    private final RunDirectory directory;

    private final Map<String, Map<String, Object>> byNode = new HashMap<>();

    /**
     * Assigns the ports, and issues the certificates.
     *
     * @param network the network that the JVMs run in; empty for the loopback interface
     */
    NodeConfigs(
            FleetOptions options, Layout layout, RunDirectory directory, Optional<HostNetwork> network, Ports ports) {
        this.directory = directory;
        FleetOptions.Nodes nodeOptions = options.nodes();
        List<String> controlSeeds = new ArrayList<>();
        List<String> linkSeeds = new ArrayList<>();
        // The seeds come first, so the lists are complete when the other nodes need them.
        for (Layout.Jvm jvm : layout.jvms()) {
            String host = network.map(hosts -> hosts.address(jvm.side())).orElse("127.0.0.1");
            boolean seed = jvm.kind() == Layout.Kind.SEEDS;
            for (String name : jvm.nodes()) {
                Map<String, Object> settings = new TreeMap<>();

                settings.put("banyan.light", !nodeOptions.standalone());
                settings.put("banyan.deploy.from", name.equals(layout.source()) ? List.of() : List.of(layout.source()));
                settings.put(
                        "banyan.state-directory",
                        directoryOf(name).resolve("state").toString());
                settings.put(
                        "banyan.bulk.receive-directory",
                        receiveDirectory(directory, name).toString());
                settings.put("banyan.security.insecure", network.isPresent() && !nodeOptions.tls());
                String link = putAddress(settings, "banyan.link", host, ports.take());
                if (seed || !nodeOptions.edges()) {
                    String control = putAddress(settings, "banyan.control", host, ports.take());
                    settings.put("banyan.seed-nodes", controlSeeds);
                    if (seed) {
                        controlSeeds.add(control);
                        linkSeeds.add(link);
                    }
                } else {
                    settings.put("banyan.role", "edge");
                    settings.put("banyan.edge-seeds", linkSeeds);
                }
                byNode.put(name, settings);
            }
        }
        if (options.phases().contains(Phase.KILL)) {
            settingsOf(layout.preferredRoot()).put("banyan.tree.root-preference", 1);
        }
        if (options.phases().contains(Phase.DURABLE)) {
            layout.stores()
                    .forEach(
                            store -> settingsOf(store).put("banyan.topic.durable", List.of(FleetMember.DURABLE_TOPIC)));
        }
        if (nodeOptions.tls()) {
            Certificates authority = new Certificates(directory.directory("certificates"));
            byNode.forEach((name, settings) -> settings.putAll(authority.issue(name)));
        }
    }

    private static String putAddress(Map<String, Object> settings, String section, String host, int port) {
        settings.put(section + ".host", host);
        settings.put(section + ".port", port);
        return host + ":" + port;
    }

    /** Returns a node's settings, with fully qualified keys. */
    Map<String, Object> settingsOf(String node) {
        return Objects.requireNonNull(byNode.get(node), node);
    }

    /** Returns the directory for a node's state and received files. */
    Path directoryOf(String node) {
        return directoryOf(directory, node);
    }

    private static Path directoryOf(RunDirectory run, String node) {
        return run.root().resolve("nodes").resolve(node);
    }

    static Path receiveDirectory(RunDirectory run, String node) {
        return directoryOf(run, node).resolve("received");
    }
}
