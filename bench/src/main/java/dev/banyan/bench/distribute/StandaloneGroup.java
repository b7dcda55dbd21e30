package dev.banyan.bench.distribute;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import dev.banyan.bench.live.BenchException;
import dev.banyan.bench.live.ChildProcess;
import dev.banyan.bench.live.PartFleet;
import dev.banyan.bench.live.Wire;
import dev.banyan.bench.live.node.Installation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * A {@code banyan node} process on each host, possibly of different releases: the source is a core node and the root, and the recipients
 * are edge nodes. The admin APIs listen inside the hosts' namespaces, so curl calls them.
 */
final class StandaloneGroup implements Distributor {
    private static final Duration POLL = Duration.ofMillis(500);
    private static final int CONTROL_PORT = 7350;
    private static final int LINK_PORT = 7360;

    private final ShapedNetwork network;
    private final Path root;
    private final List<ChildProcess> nodes = new ArrayList<>();
    private String fileName = "";

    /** Starts one node of each installation in the fleet, and waits until they form one tree. */
    StandaloneGroup(List<Installation> installations, ShapedNetwork network, PartFleet fleet) {
        this.network = network;
        root = fleet.scratch();
        try {
            for (int host = 0; host < installations.size(); host++) {
                Path config = Files.writeString(
                        Files.createDirectories(directory(host)).resolve("node.conf"),
                        ConfigFactory.parseMap(settings(host))
                                .atKey("banyan")
                                .root()
                                .render(ConfigRenderOptions.concise()));
                List<String> command = new ArrayList<>(network.on(host));
                command.addAll(installations.get(host).banyan("node", "--config", config.toString()));
                nodes.add(fleet.adopt(
                        ChildProcess.start(name(host), command, fleet.logs().resolve(name(host) + ".log"))));
            }
            nodes.get(0)
                    .await(
                            "did not list all members",
                            Crew.PATIENCE,
                            POLL,
                            () -> Optional.of(treeSize()).filter(size -> size == nodes.size()));
        } catch (IOException e) {
            throw new BenchException("cannot start the nodes: " + e, e);
        }
    }

    private Map<String, Object> settings(int host) {
        Map<String, Object> settings = new LinkedHashMap<>();
        settings.put("name", name(host));
        settings.put("state-directory", directory(host).resolve("state").toString());
        settings.put(
                "bulk.receive-directory", directory(host).resolve("received").toString());
        settings.put("security.insecure", "on");
        settings.put("admin.port", 0);
        settings.put("link.host", network.address(host));
        settings.put("link.port", LINK_PORT);
        if (host == 0) {
            settings.put("control.host", network.address(0));
            settings.put("control.port", CONTROL_PORT);
            settings.put("seed-nodes", List.of(network.address(0) + ":" + CONTROL_PORT));
            settings.put("tree.root-preference", 1);
        } else {
            settings.put("role", "edge");
            settings.put("edge-seeds", List.of(network.address(0) + ":" + LINK_PORT));
        }
        return settings;
    }

    private int treeSize() {
        nodes.forEach(ChildProcess::requireAlive);
        boolean listening = IntStream.range(0, nodes.size())
                .allMatch(host -> Files.exists(directory(host).resolve("state/admin.address")));
        return listening ? call(0, "tree").path("nodes").size() : 0;
    }

    @Override
    public long send(Path file) {
        fileName = String.valueOf(file.getFileName());
        long startNanos = System.nanoTime();
        JsonNode reply = call(
                0, "send", "--data", Wire.object().put("file", file.toString()).toString());
        if (!reply.has("id")) {
            throw new BenchException("the source refused the transfer: " + reply);
        }
        return startNanos;
    }

    @Override
    public Optional<Path> copy(int host) {
        nodes.forEach(ChildProcess::requireAlive);
        return Optional.of(directory(host).resolve("received").resolve(fileName))
                .filter(Files::exists);
    }

    @Override
    public Optional<Double> duplicateShare() {
        double receivedBytes = 0;
        double duplicateBytes = 0;
        for (int host = 1; host < nodes.size(); host++) {
            JsonNode reply = call(host, "transfers");
            if (!reply.has("transfers")) {
                throw new BenchException(name(host) + " did not list its transfers: " + reply);
            }
            receivedBytes += reply.at("/transfers/0/bytesReceived").asDouble();
            duplicateBytes += reply.at("/transfers/0/duplicateBytes").asDouble();
        }
        return receivedBytes == 0 ? Optional.empty() : Optional.of(duplicateBytes / receivedBytes);
    }

    /** Returns the body of the response, whatever its status. */
    private JsonNode call(int host, String path, String... options) {
        Path state = directory(host).resolve("state");
        try {
            // Other users could read a token on the command line.
            Path header = Files.writeString(
                    directory(host).resolve("header"),
                    "Authorization: Bearer "
                            + Files.readString(state.resolve("admin.token")).strip());
            List<String> command =
                    new ArrayList<>(List.of("curl", "-q", "-sS", "--noproxy", "*", "--header", "@" + header));
            command.addAll(List.of(options));
            command.add(
                    "http://" + Files.readString(state.resolve("admin.address")).strip() + "/v1/" + path);
            return new ObjectMapper().readTree(network.run(host, command));
        } catch (IOException e) {
            throw new BenchException("cannot call /v1/" + path + " on " + name(host) + ": " + e, e);
        }
    }

    private Path directory(int host) {
        return root.resolve(name(host));
    }

    private static String name(int host) {
        return "host-" + host;
    }
}
