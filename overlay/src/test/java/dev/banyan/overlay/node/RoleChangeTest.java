package dev.banyan.overlay.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.ClusterView;
import dev.banyan.overlay.Group;
import dev.banyan.overlay.MemberInfo;
import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.TreeSnapshot;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes change between the roles core and edge, and the core nodes keep track of whether there are edges. */
@Tag("long")
class RoleChangeTest {
    private final List<Overlay> started = new ArrayList<>();

    @TempDir
    private Path directory;

    @AfterEach
    void stop() {
        started.parallelStream().forEach(Overlay::crash);
    }

    @Test
    void aClusterIsConvertedToEdgesNodeByNodeAndBack() throws Exception {
        OverlayNode a = start(settings("a").with("banyan.tree.root-preference", 100));
        Group root = join(a);
        OverlayNode b = start(core("b", a));
        OverlayNode c = start(core("c", a));
        join(b);
        join(c);
        awaitTree(root, b, c);
        Path before = send(root, "before");
        long incarnation = b.id().incarnation();

        b.close();
        b = start(edge("b", a));
        join(b);
        awaitTree(root, b, c);
        // Its former self stays in the cluster as unreachable for the rest of the test.
        c.crash();
        c = start(edge("c", a));
        join(c);
        awaitTree(root, b, c);

        assertThat(b.id().isEdge()).isTrue();
        assertThat(b.id().incarnation()).isGreaterThan(incarnation);
        await().untilAsserted(() ->
                assertThat(root.members()).extracting(MemberInfo::name).containsExactly("a", "b", "c"));
        assertThat(received("b", before)).hasSameBinaryContentAs(before);
        Path converted = send(root, "converted");

        b.close();
        b = start(core("b", a));
        join(b);
        awaitTree(root, b, c);
        assertThat(received("b", converted)).hasSameBinaryContentAs(converted);
        send(root, "back");
    }

    @Test
    void everyCoreNodeLearnsAndSavesThatEdgesWereAdmitted() throws Exception {
        OverlayNode first = start(Nodes.settings("stateless"));
        OverlayNode a = start(core("a", first));
        awaitCluster(a, 2);
        Overlay edge = start(edge("e", first));
        join(edge);
        awaitEpoch("a", 1);
        // Not running when the edge was admitted.
        start(core("b", a));
        awaitEpoch("b", 1);
    }

    private OverlaySettings settings(String name) {
        return Nodes.settings(name)
                .with(
                        "banyan.state-directory",
                        directory.resolve(name).resolve("state").toString())
                .with(
                        "banyan.bulk.receive-directory",
                        directory.resolve(name).resolve("received").toString())
                .with("banyan.membership.down-after", Duration.ofHours(1));
    }

    private OverlaySettings core(String name, Overlay seed) {
        return settings(name).withSeeds(List.of(seed.controlAddress()));
    }

    /** The settings of the core node, with two more. */
    private OverlaySettings edge(String name, Overlay seed) {
        return core(name, seed).with("banyan.role", "edge").with("banyan.edge-seeds", List.of(seed.dataAddress()));
    }

    private OverlayNode start(OverlaySettings settings) {
        Overlay node = Overlay.start(settings);
        started.add(node);
        return (OverlayNode) node;
    }

    private static Group join(Overlay node) {
        return Nodes.joined(node.name(), node.join("g"));
    }

    private static void awaitTree(Group root, OverlayNode... others) {
        await("one tree").untilAsserted(() -> {
            assertThat(Nodes.answer(root::tree).subtree()).hasSize(others.length);
            for (OverlayNode other : others) {
                TreeSnapshot tree = Nodes.answer(join(other)::tree);
                assertThat(tree.root()).contains("a");
            }
        });
    }

    private static void awaitCluster(Overlay node, int members) {
        await(node.name() + " is in a cluster of " + members).until(() -> {
            ClusterView view = Nodes.answer(node::cluster);
            return view.state() == ClusterView.State.MEMBER && view.members().size() == members;
        });
    }

    private void awaitEpoch(String name, int epoch) {
        await().untilAsserted(() -> assertThat(directory.resolve(name).resolve("state/edges"))
                .content()
                .matches("banyan-edges 1\n" + epoch + "\ncrc32c:\\p{XDigit}{8}\n?"));
    }

    private Path send(Group source, String name) throws Exception {
        Path file = Files.writeString(directory.resolve(name), name.repeat(100_000));
        Nodes.assertVerified(source.send(file), "b", "c");
        return file;
    }

    private Path received(String name, Path file) {
        return directory.resolve(name).resolve("received").resolve(file.getFileName());
    }
}
