package dev.banyan.overlay.node.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.state.Tables;
import dev.banyan.overlay.engine.state.core.Entry;
import dev.banyan.overlay.group.core.MemberEntry;
import dev.banyan.tree.protocol.Connectivity;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class MemberListTest {
    private static final NodeId CORE = new NodeId("core", 1, "a:1");
    private static final NodeId RELEASED = new NodeId("released", 1, "b:1");
    private static final NodeId EDGE = NodeId.edge("edge", 1, "c:2");
    private static final NodeId OUTBOUND = NodeId.outbound("outbound", 1);

    private final Tables tables = new Tables("group", 1024, (table, value) -> new CompletableFuture<>());
    private List<NodeId> cluster = List.of(CORE);
    private final MemberList list = new MemberList(tables, () -> cluster);

    private void register(NodeId member, boolean alive) {
        MemberEntry value = new MemberEntry(member, "host:2", 5, Site.NONE, "0.2.0", Connectivity.DIRECT);
        tables.changed(new Entry(member.name(), MemberEntry.TABLE, 1, 1, 0, Optional.of(value.encode())), alive);
    }

    @Test
    void aCoreNodeListsTheMembersOfBothTheClusterAndTheTable() {
        cluster = List.of(RELEASED, CORE);
        NodeId unreachable = new NodeId("unreachable", 1, "d:1");
        List.of(CORE, unreachable, EDGE, OUTBOUND).forEach(member -> register(member, true));
        register(new NodeId("failed", 1, "e:1"), false);
        assertThat(list.all()).containsExactly(CORE, EDGE, OUTBOUND, RELEASED, unreachable);
    }

    @Test
    void aRestartedCoreNodeIsListedOnceWithTheIncarnationThatTheClusterKnows() {
        NodeId restarted = new NodeId("restarted", 2, "d:1");
        cluster = List.of(CORE, restarted);
        register(new NodeId("restarted", 1, "d:1"), true);
        assertThat(list.all()).containsExactly(CORE, restarted);
    }

    @Test
    void anEdgeNodeListsTheTableAndAlwaysItself() {
        cluster = List.of(EDGE);
        register(CORE, true);
        assertThat(list.names()).containsExactly("core", "edge");
        register(NodeId.edge("edge", 9, "clone:2"), true);
        assertThat(list.all()).containsExactly(CORE, EDGE);
    }

    @Test
    void aCoreNodeThatWasRestartedAsAnEdgeNodeIsListedOnce() {
        cluster = List.of(CORE, new NodeId("edge", 0, "c:1"));
        register(EDGE, true);
        assertThat(list.all()).containsExactly(CORE, EDGE);
    }

    @Test
    void theVersionOfAnEarlierIncarnationIsNotReported() {
        NodeId upgraded = new NodeId("released", 0, "b:1");
        List.of(CORE, EDGE, upgraded).forEach(member -> register(member, true));
        cluster = List.of(CORE, RELEASED);
        assertThat(list.versions()).isEqualTo(Map.of("core", "0.2.0", "edge", "0.2.0"));
        cluster = List.of(CORE, RELEASED, upgraded);
        assertThat(list.versions()).containsOnlyKeys("core", "edge");
    }

    @Test
    void tellsAMemberThatFailedFromOneThatLeft() {
        register(EDGE, false);
        register(OUTBOUND, true);
        tables.changed(new Entry(OUTBOUND.name(), MemberEntry.TABLE, 1, 2, 0, Optional.empty()), true);
        assertThat(list.all()).containsExactly(CORE);
        assertThat(list.vanished()).containsExactly(EDGE);
    }

    @Test
    void isRebuiltOnlyAfterAChangeOfTheMembers() {
        register(EDGE, true);
        List<NodeId> before = list.all();
        tables.changed(
                new Entry(
                        "edge",
                        "load",
                        1,
                        2,
                        0,
                        Optional.of(new MemberEntry(EDGE, "", 5, Site.NONE, "0.2.0", Connectivity.DIRECT).encode())),
                true);
        assertThat(list.all()).isSameAs(before);
        cluster = List.of(CORE, RELEASED);
        assertThat(list.all()).containsExactly(CORE, EDGE, RELEASED);
    }
}
