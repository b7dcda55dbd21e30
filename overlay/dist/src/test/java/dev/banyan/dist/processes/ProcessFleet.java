package dev.banyan.dist.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.overlay.FileAssertions;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** Some nodes on loopback, each a process; whatever happens, all of them end with the fleet. */
final class ProcessFleet implements AutoCloseable {
    private final Path directory;
    private final Map<String, NodeProcess> nodes = new LinkedHashMap<>();

    /**
     * On a machine that is busy with other tests, too, the first node is the root, who has a place keeps it until its parent is gone, and who
     * leaves waits for its children.
     *
     * @param count core nodes n1, n2, ...; all are seeds
     * @param settings lines for every config file
     */
    ProcessFleet(Path directory, int count, String settings) throws IOException {
        this(directory, settings, coreNodes(count));
    }

    /** The same with one core node, n1, and edge nodes. It starts several times as fast, for tests in which the role does not matter. */
    static ProcessFleet withEdges(Path directory, int count, String settings) throws IOException {
        int port = freePorts(1).get(0);
        List<String> roles = new ArrayList<>(List.of("link.port = " + port));
        roles.addAll(Collections.nCopies(count - 1, "role = edge, edge-seeds = [\"127.0.0.1:" + port + "\"]"));
        return new ProcessFleet(directory, settings, roles);
    }

    private static List<String> coreNodes(int count) {
        // Sorted, so that n1 has the lowest address and founds the cluster.
        List<Integer> ports = freePorts(count).stream().sorted().toList();
        List<String> seeds =
                ports.stream().map(port -> "\"127.0.0.1:" + port + "\"").toList();
        return ports.stream()
                .map(port -> "seed-nodes = " + seeds + ", control.port = " + port)
                .toList();
    }

    /** @param roles for each node, the settings by which it finds the others */
    private ProcessFleet(Path directory, String settings, List<String> roles) throws IOException {
        this.directory = directory;
        for (int i = 0; i < roles.size(); i++) {
            String name = "n" + (i + 1);
            Path home = directory.resolve(name);
            nodes.put(name, new NodeProcess(name, home, """
                    banyan {
                      name = "%s"
                      %s
                      state-directory = "%s"
                      bulk.receive-directory = "%s"
                      pekko.cluster.seed-node-timeout = 1s
                      tree.root-preference = %d
                      tree.attach.improve-minimum = 1m
                      tree.attach.leave-timeout = 1m
                      %s
                    }
                    """.formatted(
                    name, roles.get(i), home.resolve("state"), home.resolve("received"), i == 0 ? 1 : 0, settings)));
        }
    }

    /** Below those that systems give to whoever takes any port: nobody gets one while its node does not run. */
    static List<Integer> freePorts(int count) {
        Set<Integer> ports = new LinkedHashSet<>();
        while (ports.size() < count) {
            int port = ThreadLocalRandom.current().nextInt(20_000, 30_000);
            try (ServerSocket socket = new ServerSocket(port)) {
                ports.add(socket.getLocalPort());
            } catch (IOException e) {
                // Taken; another one is not.
            }
        }
        return List.copyOf(ports);
    }

    /** Starts all and waits until they have their places; ends them if they do not find them. */
    ProcessFleet startAll() throws IOException {
        boolean started = false;
        try {
            for (NodeProcess node : nodes.values()) {
                node.start();
            }
            nodes.values().forEach(node -> node.awaitTreeOf(nodes.size()));
            started = true;
            return this;
        } finally {
            if (!started) {
                close();
            }
        }
    }

    /** Starts those that do not run, and waits until they have their place. */
    void startDead() throws IOException {
        for (NodeProcess node : nodes.values()) {
            if (!node.isAlive()) {
                node.start().awaitTreeOf(nodes.size());
            }
        }
    }

    NodeProcess node(String name) {
        return nodes.get(name);
    }

    List<NodeProcess> all() {
        return List.copyOf(nodes.values());
    }

    List<NodeProcess> without(NodeProcess... some) {
        List<NodeProcess> rest = new ArrayList<>(nodes.values());
        rest.removeAll(List.of(some));
        return rest;
    }

    /** The node at the top of the tree. */
    NodeProcess root() {
        return nodes.get(
                nodes.values().iterator().next().get("/v1/tree").path("root").asText());
    }

    /** A node with a parent and a child, and its children. */
    Interior interior(NodeProcess seenFrom) {
        return await("an interior node").until(() -> findInterior(seenFrom.get("/v1/tree")), Objects::nonNull);
    }

    /** An interior node that has that part of a file. It is chosen last, because nodes may change parents while they receive. */
    Interior interiorReceiving(NodeProcess source, Path file, double part) {
        for (NodeProcess node : without(source)) {
            awaitPart(node, file, part);
        }
        return interior(source);
    }

    private @Nullable Interior findInterior(JsonNode tree) {
        for (JsonNode node : tree.path("nodes")) {
            List<NodeProcess> children = new ArrayList<>();
            for (JsonNode other : tree.path("nodes")) {
                if (other.path("parent").equals(node.path("name"))) {
                    children.add(nodes.get(other.path("name").asText()));
                }
            }
            if (!node.path("parent").isNull() && !children.isEmpty()) {
                return new Interior(nodes.get(node.path("name").asText()), children);
            }
        }
        return null;
    }

    /** A node that others depend on. */
    record Interior(NodeProcess node, List<NodeProcess> children) {}

    Path randomFile(String name, int bytes) throws IOException {
        byte[] content = new byte[bytes];
        new Random(bytes).nextBytes(content);
        return Files.write(directory.resolve(name), content);
    }

    /** Waits until the node has at least that part of a file on its way, and asserts that it has not all of it. */
    static void awaitPart(NodeProcess node, Path file, double part) {
        node.awaitTransfer("a part of " + file.getFileName(), file, transfer -> verifiedPart(transfer) >= part);
        assertThat(verifiedPart(node.transfer(file)))
                .as("part of the file at " + node.name)
                .isLessThan(1);
    }

    private static double verifiedPart(JsonNode transfer) {
        return transfer.path("verifiedBytes").asDouble()
                / transfer.path("fileBytes").asDouble(1);
    }

    /** Waits until the file is there, whole and right. */
    static void awaitFile(NodeProcess node, Path original) {
        awaitFile(node, node.received(original.getFileName().toString()), original);
    }

    /** The same where the node does not see its directory as this process does. */
    static void awaitFile(NodeProcess node, Path copy, Path original) {
        await(node.name + " has " + original.getFileName()).until(() -> Files.exists(copy));
        FileAssertions.assertSameContent(copy, original);
    }

    @Override
    public void close() {
        nodes.values().forEach(NodeProcess::end);
    }
}
