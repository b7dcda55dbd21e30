package dev.banyan.server.cli.download;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.Forwarder;
import dev.banyan.overlay.FreePorts;
import dev.banyan.server.cli.ExitCode;
import dev.banyan.server.cli.TestConsole;
import dev.banyan.server.cli.client.AdminClient;
import dev.banyan.server.cli.client.NodeAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

/** Docker's registry and skopeo, where they are installed, with real nodes between them. */
@EnabledIf("areInstalled")
@Tag("long")
class ImagePullTest extends ImagePullFixture {
    static boolean areInstalled() {
        return isOnPath("docker-registry", "skopeo");
    }

    @Test
    void eachNodesClientPullsTheImageAndTheRegistrySendsEachPartOnce() throws Exception {
        int registry = FreePorts.next();
        Path log = startRegistry(registry);
        pushImage(registry);
        pullAll(registry, startNodes(registry));
        assertThat(sentBlobs(log)).hasSize(3).doesNotHaveDuplicates();
    }

    @Test
    void aPreloadedImageIsPulledWithoutItsRegistrysLayers() throws Exception {
        int registry = FreePorts.next();
        Path log = startRegistry(registry);
        pushImage(registry);
        List<Integer> mirrors = startNodes(registry);
        TestConsole console = new TestConsole();
        assertThat(console.run(
                        "preload",
                        "127.0.0.1:" + registry + "/team/app:v1",
                        "--node",
                        config(1).toString()))
                .as(console.err())
                .isEqualTo(ExitCode.OK);
        assertThat(console.out().lines())
                .as("a manifest, a configuration and two layers")
                .hasSize(4)
                .allMatch(line -> line.contains(": 2 of 2 verified in "));
        List<String> sent = sentBlobs(log);
        assertThat(sent).hasSize(3).doesNotHaveDuplicates();

        pullAll(registry, mirrors);
        assertThat(sentBlobs(log)).isEqualTo(sent);
    }

    @Test
    void anotherNodesClientPullsTheImageThoughTheRegistryHasStopped() throws Exception {
        int registry = FreePorts.next();
        startRegistry(registry);
        pushImage(registry);
        List<Integer> mirrors = startNodes(registry);
        pullAll(registry, mirrors.subList(0, 1));
        processes.get(0).destroy();
        assertThat(processes.get(0).waitFor(SOON.toSeconds(), TimeUnit.SECONDS)).isTrue();

        pullAll(registry, mirrors.subList(1, NODES));
    }

    /** The other nodes' clients already wait for the layer when the node dies that fetches it. */
    @Test
    void othersPullTheImageThoughTheNodeDiesThatFetchesIt() throws Exception {
        int registry = FreePorts.next();
        startRegistry(registry);
        pushImage(registry);
        int slow = FreePorts.next();
        try (Forwarder forwarder = Forwarder.holdingAt(1_000_000, slow, registry)) {
            List<Integer> mirrors = startNodes(slow);
            int doomed = FreePorts.next();
            Process fetcher = startProcess(NODES, slow, doomed);
            startPull(slow, doomed);
            await().until(() -> forwarder.passedBytes() > 1_000_000);
            List<Process> pulls = startPulls(slow, mirrors);
            for (int i = 0; i < NODES; i++) {
                AdminClient node = AdminClient.of(NodeAddress.find(config(i), List.of()));
                await("n" + i + " takes the layer from the one that fetches it")
                        .until(() -> node.transfers().list().stream()
                                .anyMatch(transfer -> transfer.source().equals("n" + NODES)));
            }
            fetcher.destroyForcibly();
            forwarder.release();
            assertPulled(mirrors, pulls);
        }
    }

    /** All that the first node gives to others goes through a line that changes a bit of it. */
    @Test
    void aWrongByteFromARelayHarmsNobody() throws Exception {
        int registry = FreePorts.next();
        Path log = startRegistry(registry);
        pushImage(registry);
        int spoiled = FreePorts.next();
        int data = FreePorts.next();
        try (Forwarder forwarder = Forwarder.spoiling(1_500_000, spoiled, data)) {
            List<Integer> mirrors = startNodes(
                    registry,
                    node -> node == 0 ? "link { port = %d, advertised-port = %d }".formatted(data, spoiled) : "");
            pullAll(registry, mirrors.subList(0, 1));
            List<String> sent = sentBlobs(log);
            pullAll(registry, mirrors.subList(1, NODES));
            assertThat(forwarder.passedBytes()).isGreaterThan(1_500_000);
            assertThat(sentBlobs(log)).isEqualTo(sent);
        }
    }
}
