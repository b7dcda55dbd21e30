package dev.banyan.overlay.engine.bulk.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.bulk.plan.PairReachability.FailedDial;
import dev.banyan.overlay.engine.bulk.transfer.FileMetadata;
import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.tree.protocol.Connectivity;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Rank;
import dev.banyan.tree.protocol.Site;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Plans for a hub with members that NAT or firewalls separate. */
class DetoursTest {
    private static final NodeId HUB = id("hub");
    private static final NodeId A1 = id("a1");
    private static final NodeId A2 = id("a2");
    private static final NodeId B1 = id("b1");
    private static final NodeId B2 = id("b2");

    private final SortedMap<NodeId, RosterMember> roster = new TreeMap<>();
    private final List<FailedDial> failures = new ArrayList<>();
    private final Set<NodeId> isolated = new TreeSet<>();

    private static NodeId id(String name) {
        return NodeId.edge(name, 1, name + ":7360");
    }

    private static Member member(NodeId id) {
        return new Member(id, new Rank(0, 1, id), 4, id.displayAddress());
    }

    /** The tree is hub, a1, a2 and hub, b1, b2. */
    private void addMembers(boolean behindNat) {
        roster.put(HUB, new RosterMember(member(HUB), Optional.empty()));
        Map.of(A1, HUB, A2, A1, B1, HUB, B2, B1).forEach((node, parent) -> {
            String address = node.name().startsWith("a") ? "203.0.113.7" : "203.0.113.8";
            Member member = behindNat
                    ? member(node)
                            .withConnectivity(new Connectivity(address, false))
                            .withSite(Site.behindNat(address, "first"))
                    : member(node);
            roster.put(node, new RosterMember(member, Optional.of(parent)));
        });
    }

    private static StripePlanner planner(NodeId source) {
        return new StripePlanner(new TransferHeader(
                new TransferId(source.name(), 1, 1),
                source,
                "file",
                1 << 30,
                FileMetadata.UNKNOWN,
                1 << 20,
                1,
                RecipientSet.ALL,
                TransferKind.File.UNORDERED));
    }

    private SortedMap<NodeId, RosterMember> participants(StripePlanner planner, NodeId... members) {
        planner.setReachability(new PairReachability(roster, failures, isolated));
        SortedMap<NodeId, RosterMember> participants = new TreeMap<>(roster);
        participants.keySet().retainAll(List.of(members));
        return participants;
    }

    private StripePlan plan(StripePlanner planner, NodeId... members) {
        return planner.plan(participants(planner, members), new StripePlan.Version(1, HUB))
                .orElseThrow();
    }

    private static List<NodeId> parents(StripePlan plan, NodeId member) {
        return plan.parentsOf(plan.seatOf(member).orElseThrow()).stream()
                .map(Optional::orElseThrow)
                .distinct()
                .toList();
    }

    @Test
    void aHubRelaysBetweenBranchesAndTheSourceDialsIt() {
        addMembers(true);
        StripePlan plan = plan(planner(A2), A2, B2);

        assertThat(plan.seats()).extracting(StripePlan.Seat::node).containsExactlyInAnyOrder(A2, HUB, B2);
        assertThat(parents(plan, B2)).containsExactly(HUB);
        assertThat(parents(plan, HUB)).containsExactly(A2);
        assertThat(Route.of(plan, roster.get(A2), false, gone -> false).dialledChildren())
                .containsExactly(HUB);
        assertThat(Route.of(plan, roster.get(HUB), false, gone -> false).isDialledBy(A2))
                .isTrue();
    }

    @Test
    void theSenderDialsIfTheRecipientCannotAndTheTreeIsUsedIfNeitherCan() {
        addMembers(false);
        StripePlanner planner = planner(A2);
        assertThat(Routing.of(plan(planner, A2, B2), A2, Site.NONE).dialledChildren())
                .isEmpty();

        failures.add(new FailedDial(B2, A2));
        assertThat(planner.needsNewPlan(participants(planner, A2, B2))).isTrue();
        assertThat(Routing.of(plan(planner, A2, B2), A2, Site.NONE).dialledChildren())
                .containsExactly(B2);

        failures.add(new FailedDial(A2, B2));
        assertThat(planner.needsNewPlan(participants(planner, A2, B2))).isTrue();
        StripePlan plan = plan(planner, A2, B2);
        assertThat(Stream.of(B2, B1, HUB, A1).flatMap(member -> parents(plan, member).stream()))
                .containsExactly(B1, HUB, A1, A2);
        assertThat(planner.needsNewPlan(participants(planner, A2, B2))).isFalse();
    }

    @Test
    void theRecipientDialsAgainIfItsFailureIsForgottenAndTheSenderFails() {
        addMembers(false);
        StripePlanner planner = planner(A2);
        failures.add(new FailedDial(B2, A2));
        plan(planner, A2, B2);

        failures.set(0, new FailedDial(A2, B2));

        assertThat(planner.needsNewPlan(participants(planner, A2, B2))).isTrue();
        assertThat(Routing.of(plan(planner, A2, B2), A2, Site.NONE).dialledChildren())
                .isEmpty();
    }

    @Test
    void anIsolatedMemberWithTwoFailuresUsesOnlyItsTreeLinks() {
        addMembers(false);
        failures.addAll(List.of(new FailedDial(A2, B2), new FailedDial(B1, A2)));
        assertThat(new PairReachability(roster, failures, isolated).mustParentDial(B2, A2))
                .isTrue();

        isolated.add(A2);
        PairReachability known = new PairReachability(roster, failures, isolated);
        assertThat(Stream.of(HUB, A1, B1, B2).filter(peer -> known.canConnect(peer, A2)))
                .containsExactly(A1);
    }

    @Test
    void aMemberOfAnEarlierReleaseIsNotExpectedToDialItsChild() {
        addMembers(false);
        roster.put(
                HUB,
                new RosterMember(
                        new Member(HUB, new Rank(0, 1, HUB), 4, "hub:7360", Optional.of(Site.NONE), Optional.empty()),
                        Optional.empty()));
        failures.add(new FailedDial(B2, HUB));

        assertThat(new PairReachability(roster, failures, isolated).mustParentDial(HUB, B2))
                .isFalse();
        assertThat(parents(plan(planner(HUB), HUB, B2), B2)).containsExactly(B1);
    }
}
