package dev.banyan.overlay.node;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigException;
import dev.banyan.overlay.ClusterView;
import dev.banyan.overlay.FreePorts;
import dev.banyan.overlay.Group;
import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.TreeSnapshot;
import dev.banyan.overlay.group.membership.SeedCheck;
import dev.banyan.overlay.node.config.NodeSettings;
import dev.banyan.overlay.node.control.SeedProbe;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How real edge nodes find their group. */
class EdgeJoinTest {
    private final List<Overlay> started = new ArrayList<>();

    @TempDir
    private Path directory;

    @AfterEach
    void stop() {
        started.parallelStream().forEach(Overlay::crash);
    }

    @Test
    void edgesFormOneTreeThroughACoreNodeThatIsNotInTheirGroup() {
        Overlay core = start(Nodes.settings("core"));
        List<Group> edges = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            edges.add(join(start(edge("edge-" + i, core.dataAddress()))));
        }
        awaitOneTree(edges);

        edges.add(join(core));
        awaitOneTree(edges);
    }

    @Test
    @Tag("long")
    void aRestartedEdgeRejoinsThroughRememberedMembersWhenTheCoreIsDown() {
        Overlay core = start(Nodes.settings("core"));
        String seed = core.dataAddress();
        Overlay stays = start(edge("stays", seed));
        OverlaySettings settings = edge("restarts", seed).with("banyan.state-directory", directory.toString());
        Overlay restarts = start(settings);
        Group remaining = join(stays);
        awaitOneTree(List.of(remaining, join(restarts)));
        Path contacts = directory.resolve("contacts");
        await().atMost(SOON)
                .until(() ->
                        Files.exists(contacts) && Files.readString(contacts).contains(stays.dataAddress()));

        core.crash();
        restarts.crash();

        awaitOneTree(List.of(remaining, join(start(settings))));
    }

    @Test
    void anEdgeOfAnotherClusterReportsWhyItIsRefused() {
        Overlay seed = start(edge("seed", "127.0.0.1:1"));
        Overlay stranger = start(edge("stranger", seed.dataAddress()).with("banyan.cluster", "other"));
        var _ = stranger.join("g");

        ClusterView view = await().atMost(SOON)
                .until(
                        () -> stranger.cluster().toCompletableFuture().join(),
                        v -> v.obstacle().isPresent());

        assertThat(view.state()).isEqualTo(ClusterView.State.JOINING);
        assertThat(view.detail()).contains(seed.dataAddress(), "belongs to cluster 'other'");
    }

    @Test
    @Tag("long")
    void anEdgeWithoutGroupsIsAMemberOnlyWhileASeedResponds() {
        int port = FreePorts.next();
        Overlay edge = start(edge("edge", "127.0.0.1:" + port));
        assertThat(Nodes.answer(edge::cluster).state()).isEqualTo(ClusterView.State.JOINING);

        Overlay core = start(Nodes.settings("core").with("banyan.link.port", port));
        await().atMost(SOON).until(() -> Nodes.answer(edge::cluster).state() == ClusterView.State.MEMBER);
        core.crash();
        await().atMost(SOON).until(() -> Nodes.answer(edge::cluster).state() == ClusterView.State.JOINING);
    }

    @Test
    void aProbeTellsARunningSeedFromAClosedPort() {
        Overlay seed = start(edge("seed", "127.0.0.1:1"));
        List<String> seeds = List.of(seed.dataAddress(), "127.0.0.1:1");

        assertThat(SeedProbe.run(edge("probe", seed.dataAddress()).config(), seeds, InstantSource.system()))
                .extracting(SeedCheck.Diagnosis::outcome)
                .containsExactly(SeedCheck.Outcome.ANSWERS, SeedCheck.Outcome.NOBODY);
    }

    @Test
    void inconsistentRoleSettingsAreRejectedWithTheirKey() {
        OverlaySettings core = Nodes.settings("a");
        assertRejected(core.with("banyan.role", "leaf"), "banyan.role", "'leaf'");
        assertRejected(core.with("banyan.role", "edge"), "banyan.edge-seeds", "must not be empty");
        assertRejected(core.with("banyan.link.inbound", false), "banyan.link.inbound", "banyan.role = edge");
        assertRejected(edge("a", "192.0.2.1:7360"), "banyan.edge-seeds", "not encrypted");
        assertRejected(edge("a", "no-port"), "banyan.edge-seeds", "'no-port'");
        assertRejected(
                edge("a", "192.0.2.1:7360").with("banyan.link.inbound", false), "banyan.edge-seeds", "not encrypted");
    }

    private static void assertRejected(OverlaySettings settings, String... texts) {
        assertThatThrownBy(() -> NodeSettings.of(settings.config()))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll(texts);
    }

    private static OverlaySettings edge(String name, String seed) {
        return Nodes.settings(name).with("banyan.role", "edge").with("banyan.edge-seeds", List.of(seed));
    }

    private Overlay start(OverlaySettings settings) {
        Overlay node = Overlay.start(settings);
        started.add(node);
        return node;
    }

    private static Group join(Overlay node) {
        return Nodes.joined(node.name(), node.join("g"));
    }

    private static void awaitOneTree(List<Group> members) {
        await().atMost(SOON).untilAsserted(() -> {
            List<TreeSnapshot> trees = members.stream()
                    .map(member -> member.tree().toCompletableFuture().join())
                    .toList();
            assertThat(trees)
                    .extracting(TreeSnapshot::root)
                    .containsOnly(trees.get(0).root());
            assertThat(trees).anyMatch(tree -> tree.subtree().size() == members.size() - 1);
        });
    }
}
