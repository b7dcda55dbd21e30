package dev.banyan.server.admin.backend;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.ClusterView;
import dev.banyan.overlay.TreeSnapshot;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReadinessTest {
    private static final long LATER = Duration.ofMinutes(1).toNanos();
    private static final ClusterView JOINED = cluster(ClusterView.State.MEMBER, "old", "self");
    private static final List<String> BOTH = List.of("old", "self");
    private static final TreeSnapshot ALONE = tree(Optional.empty());
    private static final TreeSnapshot CHILD = tree(Optional.of("old"));

    private final Readiness core = new Readiness(false);

    private static ClusterView cluster(ClusterView.State state, String... names) {
        return new ClusterView(
                state,
                "",
                List.of(),
                Stream.of(names)
                        .map(name -> new ClusterView.Member(name, name + ":1", "Up", true))
                        .toList());
    }

    private static TreeSnapshot tree(Optional<String> parent, String... children) {
        return new TreeSnapshot(
                "g",
                "self",
                Optional.of(parent.orElse("self")),
                true,
                parent,
                Duration.ZERO,
                Duration.ZERO,
                OptionalDouble.empty(),
                4,
                Stream.of(children)
                        .map(name -> new TreeSnapshot.Child(name, Duration.ZERO))
                        .toList(),
                Stream.of(children)
                        .map(name -> new TreeSnapshot.Node(name, "self"))
                        .toList());
    }

    private boolean isReady(long nowNanos, ClusterView cluster, TreeSnapshot tree, List<String> listed) {
        return core.evaluate(nowNanos, new Readiness.Facts(cluster, tree, listed, true))
                .ok();
    }

    @Test
    void aRestartedSeedIsNotReadyAsTheRootOfItsOwnTree() {
        assertThat(isReady(0, JOINED, ALONE, List.of("self"))).isFalse();
        assertThat(isReady(LATER, JOINED, tree(Optional.empty(), "edge"), BOTH)).isFalse();
        assertThat(isReady(LATER, JOINED, tree(Optional.empty(), "old"), BOTH)).isTrue();
    }

    @Test
    void aFounderIsReadyAtOnce() {
        assertThat(isReady(0, cluster(ClusterView.State.MEMBER, "self"), ALONE, List.of("self")))
                .isTrue();
    }

    @Test
    void theOnlyCoreNodeOfAGroupBecomesReady() {
        assertThat(isReady(0, JOINED, ALONE, List.of("self"))).isFalse();
        assertThat(isReady(LATER, JOINED, ALONE, List.of("self"))).isTrue();
    }

    @Test
    void aNodeIsNotReadyUntilEveryCoreNodeReachesIt() {
        assertThat(core.evaluate(0, new Readiness.Facts(JOINED, CHILD, BOTH, false))
                        .problems())
                .containsExactly("not yet reached by every core node");
    }

    @Test
    void aNodeStaysReadyWhenTheRootFailsButMustArriveAgainAfterADowning() {
        assertThat(isReady(0, JOINED, CHILD, BOTH)).isTrue();
        assertThat(isReady(0, JOINED, ALONE, BOTH)).isTrue();
        assertThat(isReady(0, cluster(ClusterView.State.REBUILDING, "self"), ALONE, BOTH))
                .isFalse();
        assertThat(isReady(LATER, JOINED, ALONE, BOTH)).isFalse();
    }

    @Test
    void anEdgeNodeNeedsASeedOrANeighbour() {
        Readiness edge = new Readiness(true);
        assertThat(edge.evaluate(0, new Readiness.Facts(JOINED, ALONE, List.of(), true))
                        .ok())
                .isTrue();
        assertThat(edge.evaluate(0, new Readiness.Facts(JOINED, CHILD, List.of(), false))
                        .ok())
                .isTrue();
        assertThat(edge.evaluate(0, new Readiness.Facts(JOINED, ALONE, List.of(), false))
                        .ok())
                .isFalse();
    }
}
