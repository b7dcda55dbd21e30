package dev.banyan.dist.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.files.fetch.origin.WebServer;
import dev.banyan.overlay.net.security.TestAuthority;
import dev.banyan.server.CommandProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Rolling restarts of three seeds as Kubernetes performs them: each returns with a new IP address, DNS lags behind, and the next one is stopped
 * as soon as it is ready. Meanwhile two edge nodes exchange messages and pull layers.
 */
@Tag("extended")
class CoreRestartTest {
    /** Much longer than a seed waits before it founds a cluster. */
    private static final Duration DNS_LAG = Duration.ofSeconds(23);

    /** A pull that takes longer counts as failed. */
    private static final Duration PULL_TIMEOUT = Duration.ofSeconds(30);

    private static final String SPLIT = "rejoining the cluster";

    @TempDir
    Path directory;

    private final List<Integer> ports = ProcessFleet.freePorts(5);
    private final int controlPort = ports.get(0);
    private final int linkPort = ports.get(1);
    private final int metricsPort = ports.get(2);
    private final List<Integer> mirrorPorts = ports.subList(3, 5);
    private final List<NodeProcess> cores = new ArrayList<>();
    private final List<NodeProcess> edges = new ArrayList<>();
    private final Map<NodeProcess, String> addresses = new HashMap<>();
    private final HttpClient http = HttpClient.newHttpClient();
    private final ScheduledExecutorService puller = Executors.newSingleThreadScheduledExecutor();
    private final AtomicInteger pulledCount = new AtomicInteger();
    private MovingHosts hosts;
    private WebServer registry;

    @BeforeEach
    void open() throws Exception {
        hosts = new MovingHosts(directory.resolve("hosts"));
        registry = new WebServer();
    }

    @AfterEach
    void close() throws Exception {
        puller.shutdownNow();
        addresses.keySet().forEach(NodeProcess::end);
        registry.close();
        hosts.close();
    }

    @Test
    void threeRollingRestartsKeepOneClusterAndLoseNothing() throws Exception {
        start(CommandProcess.THIS_BUILD, Optional.of(new TestAuthority(directory, "ours")));
        roll(3, true);
    }

    @Test
    void seedsThatLoseTheirStateRejoinTheirCluster() throws Exception {
        start(CommandProcess.THIS_BUILD, Optional.empty());
        roll(1, false);
    }

    @Test
    @EnabledIfSystemProperty(
            named = "banyan.former",
            matches = ".+",
            disabledReason = "needs the builds of .ci/former-build")
    void anUpgradeFromAReleaseKeepsOneCluster() throws Exception {
        start(Release.classPath(), Optional.empty());
        roll(1, true);
    }

    private void start(String build, Optional<TestAuthority> authority) throws Exception {
        for (int i = 0; i < 3; i++) {
            cores.add(node("core-" + i, "seed-nodes = " + seeds(controlPort), authority));
        }
        for (int port : mirrorPorts) {
            String role = "role = edge, edge-seeds = %s, mirror { port = %d, registries = [\"http://%s\"] }"
                    .formatted(seeds(linkPort), port, registry.uri("/").getAuthority());
            edges.add(node("edge-" + edges.size(), role, authority));
        }
        hosts.publish();
        for (List<NodeProcess> nodes : List.of(cores, edges)) {
            for (NodeProcess node : nodes) {
                node.install(build).start();
            }
            nodes.forEach(node -> awaitOk(node, "/health"));
        }
        addresses.keySet().forEach(node -> node.awaitTreeOf(5));
        cores.forEach(node -> assertThat(node.output()).doesNotContain(SPLIT));
        await().ignoreExceptions().until(() -> cores.stream().allMatch(node -> node.members() == 3));
    }

    private static List<String> seeds(int port) {
        return IntStream.range(0, 3)
                .mapToObj(i -> "\"core-" + i + ":" + port + "\"")
                .toList();
    }

    private NodeProcess node(String name, String role, Optional<TestAuthority> authority) throws Exception {
        Path home = directory.resolve(name);
        NodeProcess node = new NodeProcess(
                name, home, """
                banyan {
                  name = %1$s, %2$s
                  state-directory = "%3$s/state"
                  control { port = %4$d, advertised-host = %1$s }
                  link { port = %5$d, advertised-host = %1$s }
                  metrics.port = %6$d
                  security.insecure = %7$b
                }
                """.formatted(name, role, home, controlPort, linkPort, metricsPort, authority.isEmpty()));
        if (authority.isPresent()) {
            for (var setting : authority.get().issue(name).entrySet()) {
                set(node, "banyan.security." + setting.getKey(), setting.getValue());
            }
        }
        node.startBy(hosts.runner());
        move(node);
        return node;
    }

    private static void set(NodeProcess node, String key, Object value) throws IOException {
        Files.writeString(node.config, key + " = \"" + value + "\"\n", StandardOpenOption.APPEND);
    }

    private void move(NodeProcess node) throws IOException {
        String address = hosts.move(node.name, List.of(controlPort, linkPort));
        addresses.put(node, address);
        for (String port : List.of("control", "link", "metrics")) {
            set(node, "banyan." + port + ".host", address);
        }
    }

    private void roll(int rounds, boolean keepState) throws Exception {
        try (CountingTopic forth = new CountingTopic(edges.get(0));
                CountingTopic back = new CountingTopic(edges.get(1))) {
            forth.subscribeAt(edges.get(1));
            back.subscribeAt(edges.get(0));
            Future<?> pulls = puller.scheduleWithFixedDelay(this::pull, 0, 1, TimeUnit.SECONDS);
            for (int restart = 0; restart < 3 * rounds; restart++) {
                restart(cores.get(2 - restart % 3), keepState, restart % 2 == 1);
            }
            forth.assertUnbroken();
            back.assertUnbroken();
            int before = pulledCount.get();
            await().until(() -> pulls.isDone() || pulledCount.get() > before);
            if (pulls.isDone()) {
                pulls.get();
            }
        }
        addresses.keySet().forEach(node -> node.awaitTreeOf(5));
    }

    /** @param nameVanishes whether DNS caches the absence of the name, instead of its former address */
    private void restart(NodeProcess core, boolean keepState, boolean nameVanishes) throws Exception {
        Map<NodeProcess, Integer> earlier = new HashMap<>();
        cores.forEach(
                node -> earlier.put(node, node.equals(core) ? 0 : node.output().length()));
        core.signal("TERM");
        core.exitCode();
        move(core);
        if (nameVanishes) {
            hosts.publish(core.name);
        }
        if (!keepState) {
            Files.move(core.config.resolveSibling("state"), core.config.resolveSibling("lost-state"));
        }
        core.install(CommandProcess.THIS_BUILD).start();
        awaitOk(core, "/live");
        await().during(DNS_LAG)
                .pollInterval(Duration.ofSeconds(1))
                .failFast(core.name + " is ready although no node can reach it", () -> isOk(core, "/health"))
                .until(() -> isOk(core, "/live"));
        hosts.publish();
        awaitOk(core, "/health");
        assertThat(core.members()).as(core.output()).isEqualTo(3);
        assertThat(core.get("/v1/tree").path("nodes").size()).as(core.output()).isGreaterThan(1);
        cores.forEach(
                node -> assertThat(node.output().substring(earlier.get(node))).doesNotContain(SPLIT));
    }

    private void awaitOk(NodeProcess node, String path) {
        await(node.name + path)
                .pollInterval(Duration.ofMillis(200))
                .ignoreExceptions()
                .failFast(() -> assertThat(node.isAlive()).as(node.output()).isTrue())
                .until(() -> isOk(node, path));
    }

    private boolean isOk(NodeProcess node, String path) {
        return get(addresses.get(node) + ":" + metricsPort + path).join().statusCode() == 200;
    }

    private CompletableFuture<HttpResponse<byte[]>> get(String target) {
        return http.sendAsync(
                        HttpRequest.newBuilder(URI.create("http://" + target)).build(),
                        HttpResponse.BodyHandlers.ofByteArray())
                .orTimeout(PULL_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    /** Pulls a new layer through both mirrors at once. */
    private void pull() {
        byte[] layer = new byte[300_000];
        new Random(pulledCount.get()).nextBytes(layer);
        String path = "/v2/shop/blobs/" + digest(layer);
        registry.answer(path, exchange -> {
            boolean isHead = exchange.getRequestMethod().equals("HEAD");
            exchange.getResponseHeaders().set("Content-Length", String.valueOf(layer.length));
            exchange.sendResponseHeaders(200, isHead ? -1 : layer.length);
            if (!isHead) {
                exchange.getResponseBody().write(layer);
            }
        });
        mirrorPorts.stream()
                .map(port -> get(
                        "127.0.0.1:" + port + path + "?ns=" + registry.uri("/").getAuthority()))
                .toList()
                .forEach(response -> assertThat(response.join().body()).isEqualTo(layer));
        pulledCount.incrementAndGet();
    }

    private static String digest(byte[] content) {
        try {
            return "sha256:"
                    + HexFormat.of()
                            .formatHex(MessageDigest.getInstance("SHA-256").digest(content));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
