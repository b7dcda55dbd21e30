package dev.banyan.overlay.engine.bulk.plan;

import static dev.banyan.overlay.engine.bulk.plan.Rosters.VERSION;
import static dev.banyan.overlay.engine.bulk.plan.Rosters.node;
import static dev.banyan.overlay.engine.bulk.plan.Rosters.roster;
import static dev.banyan.overlay.engine.bulk.plan.Rosters.rosterWithWeak;
import static dev.banyan.overlay.engine.bulk.plan.Rosters.told;
import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.bulk.transfer.AccessRate;
import dev.banyan.overlay.engine.bulk.transfer.Fixtures;
import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class StripePlannerTest {

    private static StripePlanner planner(int source, int stripes) {
        return new StripePlanner(Fixtures.header(node(source), 1 << 20, stripes));
    }

    private static int[] childCounts(StripePlan plan, int stripe) {
        int[] counts = new int[plan.seats().size()];
        for (StripePlan.Seat seat : plan.seats()) {
            int parent = seat.parents().get(stripe);
            if (parent != StripePlan.NO_PARENT) {
                counts[parent]++;
            }
        }
        return counts;
    }

    private static void requireWay(StripePlan plan, int stripe, int source) {
        for (int i = 0; i < plan.seats().size(); i++) {
            int at = i;
            for (int hops = 0; at != source; hops++) {
                assertThat(hops)
                        .as("hops from %d in stripe %d", i, stripe)
                        .isLessThan(plan.seats().size());
                at = plan.seats().get(at).parents().get(stripe);
            }
        }
    }

    @Test
    @Tag("long")
    void forAnyNumberOfReceiversNobodySendsMoreThanTheFileOnce() {
        for (int receivers = 2; receivers <= 200; receivers++) {
            int stripes = StripePlanner.stripesFor(receivers, 4);
            assertThat(stripes).as("%d receivers", receivers).isBetween(2, 4);
            StripePlan plan = planner(0, stripes)
                    .plan(roster(receivers + 1, Integer.MAX_VALUE), VERSION)
                    .orElseThrow();
            for (int i = 0; i <= receivers; i++) {
                int children = 0;
                for (int stripe = 0; stripe < stripes; stripe++) {
                    children += childCounts(plan, stripe)[i];
                }
                assertThat(children).as("children of %d of %d", i, receivers).isLessThanOrEqualTo(stripes);
            }
        }
    }

    @Test
    void aSingleReceiverHasOneStripeAndFewHaveOneEach() {
        assertThat(StripePlanner.stripesFor(0, 4)).isEqualTo(1);
        assertThat(StripePlanner.stripesFor(1, 4)).isEqualTo(1);
        assertThat(StripePlanner.stripesFor(2, 4)).isEqualTo(2);
        assertThat(StripePlanner.stripesFor(3, 4)).isEqualTo(3);
        assertThat(StripePlanner.stripesFor(100, 1)).isEqualTo(1);
    }

    @Test
    void whereEachHasItsOwnStripeNobodyButTheSourceSendsTheWholeFile() {
        StripePlan plan =
                planner(3, 8).plan(roster(9, Integer.MAX_VALUE), VERSION).orElseThrow();
        NavigableSet<Integer> relays = new TreeSet<>();
        for (int stripe = 0; stripe < 8; stripe++) {
            requireWay(plan, stripe, 3);
            int[] counts = childCounts(plan, stripe);
            assertThat(counts[3]).isEqualTo(1);
            for (int i = 0; i < 9; i++) {
                if (i != 3 && counts[i] > 0) {
                    assertThat(counts[i]).isEqualTo(7);
                    relays.add(i);
                }
            }
        }
        assertThat(relays).hasSize(8);
    }

    @Test
    void theStripeOfARelayThatDiedGoesToAnotherAndTheOthersStay() {
        NavigableMap<NodeId, RosterMember> roster = roster(4, Integer.MAX_VALUE);
        StripePlanner planner = planner(0, 3);
        StripePlan before = planner.plan(roster, VERSION).orElseThrow();
        roster.remove(node(2));
        assertThat(planner.needsNewPlan(roster)).isTrue();
        StripePlan after = planner.plan(roster, VERSION).orElseThrow();
        int changed = 0;
        for (int stripe = 0; stripe < 3; stripe++) {
            requireWay(after, stripe, after.seatOf(node(0)).orElseThrow());
            assertThat(childCounts(after, stripe)[0]).isEqualTo(1);
            boolean same = relay(before, stripe).equals(relay(after, stripe));
            assertThat(same).isEqualTo(!relay(before, stripe).equals(node(2)));
            changed += same ? 0 : 1;
        }
        assertThat(changed).isEqualTo(1);
        assertThat(planner.needsNewPlan(roster)).isFalse();
    }

    @Test
    void dealsAnewWhereTheOneThatTookTheStripesOfADeadRelayWouldSendMuchMoreThanOthers() {
        NavigableMap<NodeId, RosterMember> roster = roster(9, Integer.MAX_VALUE);
        StripePlanner planner = planner(0, 8);
        assertThat(planner.plan(roster, VERSION).orElseThrow().stripeCount()).isEqualTo(8);
        roster.remove(node(4));
        StripePlan after = planner.plan(roster, VERSION).orElseThrow();
        for (int i = 1; i < 8; i++) {
            int children = 0;
            for (int stripe = 0; stripe < after.stripeCount(); stripe++) {
                requireWay(after, stripe, 0);
                children += childCounts(after, stripe)[i];
            }
            assertThat(children).isLessThanOrEqualTo(after.stripeCount());
        }
    }

    @Test
    void dealsAnewForWeakMembersOnlyWhereTheTransferTakesLongEnoughToGainByIt() {
        for (long bitsPerSecond : new long[] {100_000, 100_000_000}) {
            NavigableMap<NodeId, RosterMember> roster = roster(16, Integer.MAX_VALUE);
            StripePlanner planner = planner(0, 3);
            assertThat(planner.plan(roster, VERSION)).isPresent();
            for (int i = 0; i < 16; i++) {
                told(roster, i, new AccessRate(bitsPerSecond, i > 5 ? bitsPerSecond / 9 : bitsPerSecond, true));
            }
            int stripes = planner.plan(roster, VERSION).orElseThrow().stripeCount();
            assertThat(stripes > 3).isEqualTo(bitsPerSecond == 100_000);
        }
    }

    private static NodeId relay(StripePlan plan, int stripe) {
        int[] counts = childCounts(plan, stripe);
        for (int i = 1; i < counts.length; i++) {
            if (counts[i] > 0) {
                return plan.seats().get(i).node();
            }
        }
        throw new AssertionError("no relay of stripe " + stripe);
    }

    @Test
    void everyStripeReachesAllFromTheSourceAndNobodyElseIsInteriorTwice() {
        for (int members : new int[] {5, 9, 17, 33, 101}) {
            int source = members / 2;
            StripePlan plan = planner(source, 4)
                    .plan(roster(members, Integer.MAX_VALUE), VERSION)
                    .orElseThrow();
            NavigableSet<Integer> interior = new TreeSet<>();
            for (int stripe = 0; stripe < plan.stripeCount(); stripe++) {
                requireWay(plan, stripe, source);
                int[] counts = childCounts(plan, stripe);
                assertThat(counts[source]).isEqualTo(1);
                for (int i = 0; i < members; i++) {
                    if (i != source && counts[i] > 0) {
                        assertThat(interior.add(i)).as("%d is interior once", i).isTrue();
                    }
                }
            }
        }
    }

    @Test
    void whoTakesNoChildrenIsALeafEverywhere() {
        StripePlan plan = planner(0, 4).plan(roster(20, 13), VERSION).orElseThrow();
        for (int stripe = 0; stripe < 4; stripe++) {
            requireWay(plan, stripe, 0);
            int[] counts = childCounts(plan, stripe);
            for (int leaf = 13; leaf < 20; leaf++) {
                assertThat(counts[leaf]).isZero();
            }
        }
    }

    @Test
    void whoTakesChildrenHasMoreThanOneStripeWhereTheyAreFew() {
        StripePlan plan = planner(0, 4).plan(roster(6, 3), VERSION).orElseThrow();
        for (int stripe = 0; stripe < 4; stripe++) {
            requireWay(plan, stripe, 0);
            int[] counts = childCounts(plan, stripe);
            assertThat(counts[0]).isEqualTo(1);
            assertThat(counts[1] + counts[2]).isEqualTo(4);
        }
    }

    @Test
    void whereNobodyTakesChildrenTheSourceReachesAll() {
        StripePlan plan = planner(0, 4).plan(roster(6, 1), VERSION).orElseThrow();
        for (int stripe = 0; stripe < 4; stripe++) {
            requireWay(plan, stripe, 0);
            assertThat(childCounts(plan, stripe)[0]).isEqualTo(5);
        }
    }

    @Test
    void plansAnewWhenATenthOfTheEdgesIsLostOrWanted() {
        NavigableMap<NodeId, RosterMember> roster = roster(41, Integer.MAX_VALUE);
        StripePlanner planner = planner(0, 4);
        assertThat(planner.needsNewPlan(roster)).isTrue();
        planner.plan(roster, VERSION);
        assertThat(planner.needsNewPlan(roster)).isFalse();
        List<NodeId> dead = new ArrayList<>();
        while (!planner.needsNewPlan(roster)) {
            NodeId next = node(1 + dead.size());
            dead.add(next);
            roster.remove(next);
        }
        // Each takes its own four edges with it, and those of its children.
        assertThat(dead).hasSizeBetween(2, 4);
        planner.plan(roster, VERSION);
        assertThat(planner.needsNewPlan(roster)).isFalse();
    }

    @Test
    void aNewPlanKeepsMostOfTheEdgesThatCanStay() {
        NavigableMap<NodeId, RosterMember> roster = roster(41, Integer.MAX_VALUE);
        StripePlanner planner = planner(0, 4);
        StripePlan before = planner.plan(roster, VERSION).orElseThrow();
        roster.remove(node(7));
        StripePlan after = planner.plan(roster, VERSION).orElseThrow();
        int kept = 0;
        int could = 0;
        for (StripePlan.Seat seat : after.seats()) {
            int place = before.seatOf(seat.node()).orElseThrow();
            for (int stripe = 0; stripe < 4; stripe++) {
                Optional<NodeId> was = before.parentsOf(place).get(stripe);
                if (!was.equals(Optional.of(node(7)))) {
                    could++;
                    kept += was.equals(after.parentsOf(after.seatOf(seat.node()).orElseThrow())
                                    .get(stripe))
                            ? 1
                            : 0;
                }
            }
        }
        assertThat((double) kept / could).isGreaterThan(0.85);
    }

    private static void requireLeaves(StripePlan plan, int from) {
        for (int stripe = 0; stripe < plan.stripeCount(); stripe++) {
            requireWay(plan, stripe, 0);
            int[] counts = childCounts(plan, stripe);
            for (int leaf = from; leaf < counts.length; leaf++) {
                assertThat(counts[leaf])
                        .as("children of %d in stripe %d", leaf, stripe)
                        .isZero();
            }
        }
    }

    @Test
    void whoCanReceiveOrSendLittleIsALeafAndFewOthersHaveAStripeEach() {
        for (AccessRate little :
                List.of(new AccessRate(80, 20, true), new AccessRate(20, 90, false), new AccessRate(0, 20, true))) {
            StripePlan plan =
                    planner(0, 4).plan(rosterWithWeak(9, 2, little), VERSION).orElseThrow();
            assertThat(plan.stripeCount()).isEqualTo(6);
            requireLeaves(plan, 7);
        }
    }

    @Test
    void inLargerGroupsTheWeakAreSharedOutSoThatNobodyHasManyMoreChildren() {
        StripePlan plan = planner(0, 4)
                .plan(rosterWithWeak(33, 8, new AccessRate(20, 20, true)), VERSION)
                .orElseThrow();
        requireLeaves(plan, 25);
        int most = 0;
        for (int stripe = 0; stripe < plan.stripeCount(); stripe++) {
            most = Math.max(most, IntStream.of(childCounts(plan, stripe)).max().orElse(0));
        }
        // Of 24 who take children each has 32/24 of its part of the file to send.
        assertThat((double) most / plan.stripeCount()).isLessThanOrEqualTo(1.5);
    }

    @Test
    void whoHasSentLittleOnlyBecauseItHadLittleToSendIsNotWeak() {
        StripePlan plan = planner(0, 4)
                .plan(rosterWithWeak(9, 2, new AccessRate(80, 5, false)), VERSION)
                .orElseThrow();
        assertThat(plan.stripeCount()).isEqualTo(4);
    }

    @Test
    void ratesNearTheBorderDoNotChangePlanAfterPlan() {
        NavigableMap<NodeId, RosterMember> roster = rosterWithWeak(9, 2, new AccessRate(39, 80, false));
        StripePlanner planner = planner(0, 4);
        planner.plan(roster, VERSION);
        told(roster, 8, new AccessRate(45, 80, false));
        assertThat(planner.needsNewPlan(roster)).isFalse();
        told(roster, 8, new AccessRate(61, 80, false));
        assertThat(planner.needsNewPlan(roster)).isTrue();
    }

    @Test
    void theDeathOfALeafThatWasWeakIsNoReasonToPlan() {
        NavigableMap<NodeId, RosterMember> roster = rosterWithWeak(41, 8, new AccessRate(20, 20, true));
        StripePlanner planner = planner(0, 4);
        planner.plan(roster, VERSION);
        roster.remove(node(40));
        assertThat(planner.needsNewPlan(roster)).isFalse();
    }

    @Test
    void waitsForTheSourceToBeInTheRoster() {
        NavigableMap<NodeId, RosterMember> roster = roster(10, Integer.MAX_VALUE);
        roster.remove(node(3));
        StripePlanner planner = planner(3, 2);
        assertThat(planner.needsNewPlan(roster)).isFalse();
        assertThat(planner.plan(roster, VERSION)).isEmpty();
    }

    @Test
    void theSourceKeepsItsChildrenWhenOtherMembersTurnOutToBeSlow() {
        NavigableMap<NodeId, RosterMember> roster = rosterWithWeak(9, 0, AccessRate.UNKNOWN);
        StripePlanner planner = planner(0, 4);
        StripePlan before = planner.plan(roster, VERSION).orElseThrow();
        List<NodeId> children =
                IntStream.range(0, 4).mapToObj(stripe -> relay(before, stripe)).toList();
        IntStream.rangeClosed(1, 8)
                .filter(member -> !children.contains(node(member)))
                .forEach(member -> told(roster, member, new AccessRate(80, 5, true)));

        StripePlan after = planner.plan(roster, VERSION).orElseThrow();

        assertThat(after.seats()).isNotEqualTo(before.seats());
        assertThat(IntStream.range(0, 4).mapToObj(stripe -> relay(after, stripe)))
                .containsExactlyElementsOf(children);
    }
}
