package dev.banyan.overlay.node;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.Group;
import dev.banyan.overlay.MemberInfo;
import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.OverlaySettings;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The member list of a group of real core and edge nodes. */
@Tag("long")
class EdgeMembersTest {
    private final List<Overlay> started = new ArrayList<>();
    private final Overlay core = start(Nodes.settings("core"));

    @AfterEach
    void stop() {
        started.parallelStream().forEach(Overlay::crash);
    }

    @Test
    void coreAndEdgeNodesListEachOtherUntilOneLeaves() {
        List<Group> staying = List.of(join(core), join(edge("stays")));
        Group leaving = join(edge("leaves"));
        awaitNames(List.of(staying.get(0), staying.get(1), leaving), "core", "leaves", "stays");

        leaving.leave().toCompletableFuture().join();

        awaitNames(staying, "core", "stays");
    }

    @Test
    void anEdgeNodeThatRestartsAtAnotherAddressReplacesItsEntry() {
        Group observer = join(core);
        Overlay before = edge("web");
        awaitNames(List.of(observer, join(before)), "core", "web");
        Overlay after = edge("web");
        before.crash();

        join(after);

        awaitAddress(observer, after);
    }

    @Test
    void theYoungerOfTwoEdgeNodesWithOneNameStops() {
        Group observer = join(core);
        Overlay original = edge("web");
        awaitNames(List.of(observer, join(original)), "core", "web");

        Overlay clone = edge("web");
        var _ = clone.join("g");

        assertThat(clone.ended().toCompletableFuture())
                .failsWithin(SOON.multipliedBy(2))
                .withThrowableThat()
                .withMessageContaining("another node named web is running at " + original.dataAddress());
        awaitAddress(observer, original);
        assertThat(original.ended().toCompletableFuture()).isNotDone();
    }

    private Overlay edge(String name) {
        return start(Nodes.settings(name)
                .with("banyan.role", "edge")
                .with("banyan.edge-seeds", List.of(core.dataAddress())));
    }

    private Overlay start(OverlaySettings settings) {
        Overlay node = Overlay.start(settings);
        started.add(node);
        return node;
    }

    private static Group join(Overlay node) {
        return Nodes.joined(node.name(), node.join("g"));
    }

    private static void awaitNames(List<Group> members, String... names) {
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(members)
                        .allSatisfy(member -> assertThat(member.members())
                                .extracting(MemberInfo::name)
                                .containsExactly(names)));
    }

    private static void awaitAddress(Group observer, Overlay edge) {
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(observer.members())
                        .hasSize(2)
                        .extracting(MemberInfo::name, MemberInfo::address)
                        .contains(tuple(edge.name(), edge.dataAddress())));
    }
}
