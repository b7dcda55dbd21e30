package dev.banyan.server.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.ClusterView;
import dev.banyan.overlay.OverlayEvent;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.node.Nodes;
import dev.banyan.overlay.node.OverlayNode;
import dev.banyan.server.admin.AdminFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Down;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class StandaloneNodeTest {
    @Test
    void startsAlthoughBindingTheAdminPortTakesLongerThanARequestMay(@TempDir Path directory) {
        OverlaySettings settings = Nodes.settings("a")
                .with("banyan.state-directory", directory)
                .with("banyan.admin.request-timeout", "1 microsecond");

        try (StandaloneNode node = StandaloneNode.start(settings)) {
            assertThat(node.summary()).contains("admin http://");
        }
    }

    @Test
    void rebuildsItsControlPlaneAlthoughItCannotWriteItsState(@TempDir Path directory) throws IOException {
        try (Nodes nodes = new Nodes(directory)) {
            nodes.start("a", settings -> settings);
            OverlayNode seed = nodes.node("a");
            Path state = Files.createDirectory(directory.resolve("state"));
            try (StandaloneNode node = StandaloneNode.start(Nodes.settings("b")
                    .with("banyan.state-directory", state)
                    .with("banyan.seed-nodes", List.of(seed.controlAddress())))) {
                String address = await().until(() -> addressOfMember(seed, "b"), Optional::isPresent)
                        .orElseThrow();
                // A directory that is not empty makes the write fail, also for root.
                Files.createDirectories(state.resolve(AdminFiles.ADDRESS + AtomicFile.TEMPORARY_SUFFIX + "/entry"));

                Cluster.get(seed.clusterSystem())
                        .manager()
                        .tell(new Down(AddressFromURIString.parse("pekko://banyan@" + address)));

                await().until(() -> node.ended().toCompletableFuture().isDone()
                        || node.group().journal().stream().anyMatch(OverlayEvent.ControlRestored.class::isInstance));
                assertThat(node.ended()).isNotDone();
            }
        }
    }

    private static Optional<String> addressOfMember(OverlayNode node, String name) {
        return node.cluster().toCompletableFuture().join().members().stream()
                .filter(member -> member.name().equals(name) && member.status().equals("Up"))
                .map(ClusterView.Member::address)
                .findFirst();
    }
}
