package dev.banyan.overlay.engine.bulk.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.bulk.transfer.FileMetadata;
import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Rank;
import dev.banyan.tree.protocol.Site;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Plans for groups with members that only dial out. */
class OutboundPlanTest {
    private static final NodeId RUNNER = NodeId.outbound("runner", 1);

    private static NodeId reachable(int index) {
        return NodeId.edge("r" + index, 1, "r" + index + ":7360");
    }

    private static NodeId outbound(int index) {
        return NodeId.outbound("o" + index, 1);
    }

    private static NavigableMap<NodeId, RosterMember> roster(int reachable, int outbound) {
        NavigableMap<NodeId, RosterMember> roster = new TreeMap<>();
        for (int i = 0; i < reachable; i++) {
            add(roster, reachable(i), i == 0 ? Optional.empty() : Optional.of(reachable((i - 1) / 4)));
        }
        for (int i = 0; i < outbound; i++) {
            add(roster, outbound(i), Optional.of(reachable(i % reachable)));
        }
        add(roster, RUNNER, Optional.of(reachable(0)));
        return roster;
    }

    private static void add(Map<NodeId, RosterMember> roster, NodeId node, Optional<NodeId> parent) {
        roster.put(node, new RosterMember(new Member(node, new Rank(0, 1, node), 4, node.displayAddress()), parent));
    }

    private static StripePlanner planner(NodeId source) {
        TransferId id = new TransferId(source.name(), 1, 1);
        return new StripePlanner(new TransferHeader(
                id,
                source,
                "file",
                1 << 26,
                FileMetadata.UNKNOWN,
                1 << 16,
                4,
                RecipientSet.ALL,
                TransferKind.File.UNORDERED));
    }

    private static StripePlan plan(StripePlanner planner, NavigableMap<NodeId, RosterMember> roster) {
        return planner.plan(roster, new StripePlan.Version(1, reachable(0))).orElseThrow();
    }

    private static List<NodeId> parents(StripePlan plan, NodeId node, Set<NodeId> lost) {
        return plan.parentsOf(plan.seatOf(node).orElseThrow(), lost).stream()
                .flatMap(Optional::stream)
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"1,20", "2,50", "3,49", "7,224", "40,3", "40,100"})
    void theSourceSendsOneCopyAndTheReachableMembersShareTheRest(int reachable, int outbound) {
        NavigableMap<NodeId, RosterMember> roster = roster(reachable, outbound);
        StripePlan plan = plan(planner(RUNNER), roster);

        Map<NodeId, Long> stripesSent = roster.keySet().stream()
                .flatMap(node -> parents(plan, node, Set.of()).stream())
                .collect(Collectors.groupingBy(node -> node, Collectors.counting()));
        assertThat(stripesSent.remove(RUNNER)).isEqualTo(plan.stripeCount());
        assertThat(stripesSent.keySet()).allMatch(NodeId::isDialable);
        double fairCopies = (reachable + outbound - 1.0) / reachable;
        assertThat(stripesSent.values()).allMatch(sent -> (double) sent / plan.stripeCount() <= fairCopies + 0.75);
        for (int i = 0; i < outbound; i++) {
            assertThat(parents(plan, outbound(i), Set.of()))
                    .hasSize(plan.stripeCount())
                    .allMatch(NodeId::isDialable);
        }
    }

    @Test
    void recipientsTakeAllStripesFromTheirTreeParentWhereThatIsEven() {
        StripePlan plan = plan(planner(RUNNER), roster(3, 48));

        for (int i = 0; i < 48; i++) {
            assertThat(parents(plan, outbound(i), Set.of())).containsOnly(reachable(i % 3));
        }
    }

    @Test
    void theOrphansOfARelaySpreadOverTheOthersAndTheSourceDialsItsNewChildren() {
        StripePlan plan = plan(planner(RUNNER), roster(3, 48));
        Set<NodeId> lost = Set.of(reachable(0));

        assertThat(parents(plan, outbound(0), lost))
                .hasSize(plan.stripeCount())
                .containsOnly(reachable(1), reachable(2));
        List<NodeId> dialled = plan.childrenOf(RUNNER, lost).stream()
                .map(StripePlan.Seat::node)
                .toList();
        assertThat(dialled).containsExactly(reachable(0), reachable(1), reachable(2));
    }

    @Test
    void theLossOfAChildOfTheSourceIsWorthAPlanEvenInALargeGroup() {
        NavigableMap<NodeId, RosterMember> roster = roster(120, 0);
        StripePlanner planner = planner(RUNNER);
        roster.remove(plan(planner, roster).childrenOf(RUNNER, Set.of()).get(0).node());

        assertThat(planner.needsNewPlan(roster)).isTrue();
    }

    @Test
    void aNewcomerTurnsToTheSourceIfNoOtherMemberCanBeDialled() {
        StripePlan plan = plan(planner(reachable(0)), roster(1, 12));

        assertThat(plan.parentsOf(outbound(99), Site.NONE, Set.of())).containsOnly(Optional.of(reachable(0)));
    }

    @ParameterizedTest
    @CsvSource({"true,1,1", "true,50,3", "false,1,0", "false,15,0", "false,40,2"})
    void extraRelaysAreAddedWhereSelectedRecipientsNeedThem(boolean fromRunner, int recipients, int extra) {
        NavigableMap<NodeId, RosterMember> all = roster(5, 50);
        NodeId source = fromRunner ? RUNNER : reachable(0);
        NavigableMap<NodeId, RosterMember> participants = roster(5, recipients);
        participants
                .keySet()
                .removeIf(node -> !node.equals(source) && !node.name().startsWith("o"));

        ExtraRelays.addTo(participants, source, all, null);

        assertThat(participants).hasSize(1 + recipients + extra);
        assertThat(participants.keySet()).filteredOn(NodeId::isDialable).hasSize(extra + (fromRunner ? 0 : 1));
    }
}
