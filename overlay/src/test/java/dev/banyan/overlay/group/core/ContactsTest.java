package dev.banyan.overlay.group.core;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.banyan.overlay.engine.state.core.Entry;
import dev.banyan.tree.attach.AttachSettings;
import dev.banyan.tree.attach.Attachment;
import dev.banyan.tree.config.Section;
import dev.banyan.tree.protocol.Connectivity;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Rank;
import dev.banyan.tree.protocol.Site;
import dev.banyan.tree.protocol.TreeProtocol;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ContactsTest {
    private static final long SECOND = 1_000_000_000L;
    private static final AttachSettings SETTINGS = AttachSettings.from(
            Section.at(ConfigFactory.load(), "banyan").section("tree").section("attach"));

    private static Contacts of(NodeId self) {
        Member member = new Member(self, new Rank(0, self.incarnation(), self), 4, "");
        return new Contacts(
                self, new Attachment(member, SETTINGS, new SplittableRandom(1), () -> true), new MemberTable(member));
    }

    private static NodeId core(int age) {
        return new NodeId("c" + age, age, "host" + age + ":1");
    }

    private static NodeId edge(int age) {
        return NodeId.edge("e" + age, age, "host" + age + ":2");
    }

    private static Entry entry(NodeId member) {
        MemberEntry value = new MemberEntry(member, "host:2", 5, Site.NONE, "0.2.0", Connectivity.DIRECT);
        return new Entry(member.name(), MemberEntry.TABLE, member.incarnation(), 1, 0, Optional.of(value.encode()));
    }

    @Test
    void areExactlyTheClustersListUntilAnEdgeNodeIsKnown() {
        List<NodeId> cluster =
                IntStream.range(0, 50).mapToObj(i -> core(50 - i)).toList();
        Contacts contacts = of(core(7));
        contacts.clusterChanged(cluster, 0);
        contacts.introduced(List.of(core(99)), 0);
        cluster.forEach(member -> contacts.entryChanged(entry(member), true, 0));
        assertThat(contacts.nextWakeNanos()).isEqualTo(TreeProtocol.NEVER);
        assertThat(contacts.update(0)).contains(cluster);

        contacts.entryChanged(entry(NodeId.outbound("runner", 60)), true, SECOND);
        assertThat(contacts.update(contacts.nextWakeNanos()).orElseThrow())
                .hasSize(33)
                .startsWith(core(1), core(2))
                .endsWith(core(99));
    }

    @Test
    void newCoreNodesAreRecentUntilTheListIsStable() {
        Contacts contacts = of(core(1));
        contacts.clusterChanged(List.of(core(1), core(2)), 0);
        contacts.clusterChanged(List.of(core(1), core(2), core(3)), SECOND);
        contacts.clusterChanged(List.of(core(1), core(2), core(3)), 2 * SECOND);
        long stable = SECOND + Contacts.RECENT_NANOS;
        assertThat(contacts.recentOrUnknownMembers(stable - 1, _ -> false)).containsExactly(core(2), core(3));
        assertThat(contacts.recentOrUnknownMembers(stable, _ -> false)).isEmpty();
        assertThat(contacts.recentOrUnknownMembers(stable, core(3)::equals)).containsExactly(core(3));

        contacts.clusterChanged(List.of(core(1), core(2), core(4)), stable);
        assertThat(contacts.recentOrUnknownMembers(stable, _ -> false)).containsExactly(core(4));
    }

    @Test
    void anEdgeNodeFoundsTheTreeOnlyAfterAnEmptyIntroduction() {
        Contacts contacts = of(edge(5));
        assertThat(contacts.update(0)).isEmpty();
        contacts.introduced(List.of(), 0);
        assertThat(contacts.update(0)).contains(List.of(edge(5)));
    }

    @Test
    void aNodeThatOnlyDialsOutWaitsForADialableContact() {
        Contacts contacts = of(NodeId.outbound("runner", 1));
        contacts.introduced(List.of(NodeId.outbound("other", 2)), 0);
        assertThat(contacts.update(0)).isEmpty();
        contacts.introduced(List.of(edge(9)), 0);
        assertThat(contacts.update(0)).contains(List.of(edge(9)));
    }

    @Test
    void manyEntriesCauseOneUpdate() {
        Contacts contacts = of(edge(5));
        contacts.introduced(List.of(), 0);
        contacts.update(0);
        for (int i = 100; i < 1_000; i++) {
            contacts.entryChanged(entry(edge(i)), true, i);
        }
        assertThat(contacts.nextWakeNanos()).isEqualTo(100 + Contacts.DEBOUNCE_NANOS);
        assertThat(contacts.update(SECOND).orElseThrow()).hasSize(32);
        assertThat(contacts.nextWakeNanos()).isEqualTo(TreeProtocol.NEVER);
        assertThat(contacts.update(2 * SECOND)).isEmpty();
    }

    @Test
    void aSearchingNodeTriesIntroducedMembersHoweverFullItsTable() {
        Contacts contacts = of(edge(5));
        IntStream.range(100, 1_000).forEach(i -> contacts.entryChanged(entry(edge(i)), true, 0));
        contacts.introduced(List.of(edge(2_000), NodeId.edge("e5", 4, "host5:2")), 0);
        assertThat(contacts.update(0).orElseThrow()).startsWith(edge(5)).endsWith(edge(2_000));
    }

    @Test
    void theRootAppendsStrangersForAMinuteAndVanishedMembersForLonger() {
        Contacts contacts = of(edge(5));
        contacts.rootChanged(true, 0);
        contacts.introduced(List.of(edge(1)), 0);
        contacts.entryChanged(entry(edge(2)), false, 0);
        IntStream.range(100, 1_000).forEach(i -> contacts.entryChanged(entry(edge(i)), true, 0));
        assertThat(contacts.update(SECOND).orElseThrow())
                .hasSize(34)
                .startsWith(edge(5))
                .endsWith(edge(1), edge(2));
        assertThat(contacts.members()).doesNotContain(edge(1), edge(2));
        assertThat(contacts.update(contacts.nextWakeNanos()).orElseThrow())
                .hasSize(33)
                .endsWith(edge(2));
    }

    @Test
    void aRootThatHasMetNobodyExpectsTheIntroducedMembers() {
        Contacts contacts = of(core(5));
        contacts.clusterChanged(List.of(core(5)), 0);
        contacts.rootChanged(true, 0);
        contacts.introduced(List.of(edge(1)), 0);
        assertThat(contacts.expectedMembers()).containsExactly(core(5), edge(1));
    }
}
