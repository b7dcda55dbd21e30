package dev.banyan.overlay.bulk.plan;

import static dev.banyan.overlay.bulk.plan.Rosters.VERSION;
import static dev.banyan.overlay.bulk.plan.Rosters.node;
import static dev.banyan.overlay.bulk.plan.Rosters.roster;
import static dev.banyan.overlay.bulk.plan.Rosters.told;
import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.bulk.transfer.AccessRate;
import dev.banyan.overlay.bulk.transfer.Fixtures;
import dev.banyan.tree.protocol.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StripeChainTest {
    private static final int CHAIN_MAX = 64;
    private static final long FULL_RATE = 100_000_000;

    private static StripePlanner planner(int source, long fileBytes) {
        return new StripePlanner(Fixtures.header(node(source), fileBytes, 4), CHAIN_MAX);
    }

    private static StripePlanner plannerOfLargeFile(int source) {
        return planner(source, 64 << 20);
    }

    /** Of which all have told that they receive 100 Mbit/s, but those from {@code unknown} on. */
    private static NavigableMap<NodeId, RosterMember> rosterWithRates(int members, int unknown) {
        NavigableMap<NodeId, RosterMember> roster = roster(members, Integer.MAX_VALUE);
        IntStream.range(0, unknown).forEach(i -> told(roster, i, new AccessRate(100_000_000, 0, false)));
        return roster;
    }

    /** The members in their order in the only stripe, each the only child of the one before. */
    private static List<NodeId> chain(StripePlan plan) {
        assertThat(plan.stripeCount()).isEqualTo(1);
        List<NodeId> chain = new ArrayList<>();
        int at = IntStream.range(0, plan.seats().size())
                .filter(seat -> plan.seats().get(seat).parents().get(0) == StripePlan.NO_PARENT)
                .findFirst()
                .orElseThrow();
        while (at >= 0) {
            int parent = at;
            chain.add(plan.seats().get(at).node());
            List<Integer> children = IntStream.range(0, plan.seats().size())
                    .filter(seat -> plan.seats().get(seat).parents().get(0) == parent)
                    .boxed()
                    .toList();
            assertThat(children)
                    .as("children of %s", plan.seats().get(at).node())
                    .hasSizeLessThanOrEqualTo(1);
            at = children.isEmpty() ? -1 : children.get(0);
        }
        assertThat(chain).hasSameSizeAs(plan.seats());
        return chain;
    }

    @Test
    void fewWhoseRatesAreKnownAreAChainAlongTheGroupsTree() {
        StripePlan plan =
                plannerOfLargeFile(3).plan(rosterWithRates(8, 8), VERSION).orElseThrow();
        // A binary tree: 3 is a child of 1, which is one of 0.
        assertThat(chain(plan))
                .isEqualTo(IntStream.of(3, 1, 0, 2, 5, 6, 4, 7)
                        .mapToObj(Rosters::node)
                        .toList());
    }

    @Test
    void aNewGroupManyMembersASmallFileAndAMemberWithoutChildrenHaveStripes() {
        assertThat(plannerOfLargeFile(0)
                        .plan(rosterWithRates(17, 8), VERSION)
                        .orElseThrow()
                        .stripeCount())
                .as("few rates are known")
                .isGreaterThan(1);
        assertThat(plannerOfLargeFile(0)
                        .plan(rosterWithRates(66, 66), VERSION)
                        .orElseThrow()
                        .stripeCount())
                .as("too many members")
                .isGreaterThan(1);
        assertThat(planner(0, 1 << 20)
                        .plan(rosterWithRates(17, 17), VERSION)
                        .orElseThrow()
                        .stripeCount())
                .as("hops would take longer than the file")
                .isGreaterThan(1);
        NavigableMap<NodeId, RosterMember> roster = rosterWithRates(17, 17);
        roster.put(node(16), roster(17, 16).get(node(16)));
        assertThat(plannerOfLargeFile(0).plan(roster, VERSION).orElseThrow().stripeCount())
                .as("one takes no children")
                .isGreaterThan(1);
    }

    /** Of a file that takes 80 s, and that began before any rate was known. */
    private static StripePlanner plannerOfFirstFile() {
        StripePlanner planner = planner(0, 1_000_000_000);
        assertThat(planner.plan(rosterWithRates(9, 0), VERSION).orElseThrow().stripeCount())
                .isGreaterThan(1);
        return planner;
    }

    @Test
    void aLongFirstFileGoesOnAsAChainOnceAllAreKnownToBeAlike() {
        StripePlanner planner = plannerOfFirstFile();
        NavigableMap<NodeId, RosterMember> roster = rosterWithRates(9, 9);
        assertThat(planner.isDue(roster)).isTrue();
        assertThat(chain(planner.plan(roster, VERSION).orElseThrow())).startsWith(node(0));
        assertThat(planner.isDue(roster)).isFalse();
    }

    @Test
    void stripesStayWhereAChainMayBeSlowerOrSavesLittle() {
        assertThat(plannerOfFirstFile().isDue(rosterWithRates(9, 8)))
                .as("one rate is unknown")
                .isFalse();
        NavigableMap<NodeId, RosterMember> uneven = rosterWithRates(9, 9);
        told(uneven, 3, new AccessRate(60_000_000, 0, false));
        assertThat(plannerOfFirstFile().isDue(uneven)).as("one receives less").isFalse();
        assertThat(plannerOfFirstFile()
                        .plan(rosterWithSlowSenders(7), VERSION)
                        .orElseThrow()
                        .stripeCount())
                .as("two send little")
                .isGreaterThan(1);
        StripePlanner late = plannerOfFirstFile();
        late.running(Duration.ofSeconds(55).toNanos());
        assertThat(late.isDue(rosterWithRates(9, 9))).as("most has gone").isFalse();
        StripePlanner limited = plannerOfFirstFile();
        limited.limited(true);
        assertThat(limited.isDue(rosterWithRates(9, 9)))
                .as("a limit sets the pace")
                .isFalse();
    }

    @Test
    void inAChainTheUnknownFollowTheKnownAndSlowReceiversComeLast() {
        NavigableMap<NodeId, RosterMember> roster = rosterWithRates(9, 8);
        told(roster, 1, new AccessRate(20_000_000, 0, false));
        told(roster, 2, new AccessRate(30_000_000, 0, false));
        List<NodeId> chain = chain(plannerOfLargeFile(0).plan(roster, VERSION).orElseThrow());
        assertThat(chain).startsWith(node(0)).endsWith(node(8), node(2), node(1));
    }

    /** All receive 100 Mbit/s; those from {@code slow} on send 20, the others as much as they receive. */
    private static NavigableMap<NodeId, RosterMember> rosterWithSlowSenders(int slow) {
        NavigableMap<NodeId, RosterMember> roster = rosterWithRates(9, 9);
        for (int i = 1; i < 9; i++) {
            told(roster, i, new AccessRate(100_000_000, i < slow ? 100_000_000 : 20_000_000, true));
        }
        return roster;
    }

    @Test
    void aSlowSenderIsTheLastOfAChainWhereItHoldsUpNobody() {
        List<NodeId> chain = chain(
                plannerOfLargeFile(0).plan(rosterWithSlowSenders(8), VERSION).orElseThrow());
        assertThat(chain).endsWith(node(8));
    }

    @Test
    void severalSlowSendersAreNoChainForTheyMayReceiveMuch() {
        StripePlan plan =
                plannerOfLargeFile(0).plan(rosterWithSlowSenders(7), VERSION).orElseThrow();
        assertThat(plan.stripeCount()).isGreaterThan(1);
    }

    @Test
    void aChainThatBreaksIsClosedAtOnceAndWhoComesIsLast() {
        NavigableMap<NodeId, RosterMember> roster = rosterWithRates(33, 33);
        StripePlanner planner = plannerOfLargeFile(0);
        List<NodeId> before =
                new ArrayList<>(chain(planner.plan(roster, VERSION).orElseThrow()));
        NodeId dead = before.get(10);
        roster.remove(dead);
        assertThat(planner.isDue(roster)).isTrue();
        before.remove(dead);
        assertThat(chain(planner.plan(roster, VERSION).orElseThrow())).isEqualTo(before);

        roster.put(node(40), roster(41, 41).get(node(40)));
        assertThat(planner.isDue(roster)).isTrue();
        before.add(node(40));
        assertThat(chain(planner.plan(roster, VERSION).orElseThrow())).isEqualTo(before);
    }

    /** Lets the file go along the chain, and all tell what they find out. @return the rate of each place */
    private static List<Long> send(
            NavigableMap<NodeId, RosterMember> roster, List<NodeId> chain, List<NodeId> slow, long nowNanos) {
        List<Long> rates = new ArrayList<>();
        for (NodeId node : chain) {
            long before = rates.isEmpty() ? FULL_RATE : rates.get(rates.size() - 1);
            rates.add(Math.min(before, slow.contains(node) ? FULL_RATE / 4 : FULL_RATE));
        }
        for (int place = 0; place < chain.size(); place++) {
            NodeId node = chain.get(place);
            Optional<NodeId> next =
                    Optional.of(place + 1).filter(i -> i < chain.size()).map(chain::get);
            long down = place == 0 ? 0 : rates.get(place);
            long up = next.isEmpty() ? 0 : rates.get(place + 1);
            boolean full = next.isPresent() && up < rates.get(place);
            roster.computeIfPresent(node, (id, m) -> {
                AccessRate known = m.access();
                boolean better = up > known.up() || (full && !known.upFull());
                return m.with(new AccessRate(
                        Math.max(down, known.down()),
                        Math.max(up, known.up()),
                        better ? full : known.upFull(),
                        better && full ? next : known.onlyTo()));
            });
            if (full) {
                roster.computeIfPresent(next.orElseThrow(), (id, m) -> m.waitedFor(nowNanos));
            }
        }
        return rates;
    }

    @Test
    void membersThatAreAllAlikeAreInTheOrderOfTheGroupsTreeOnceEachWasTheFirst() {
        NavigableMap<NodeId, RosterMember> roster = rosterWithRates(9, 9);
        List<NodeId> near = chain(plannerOfLargeFile(0).plan(roster, VERSION).orElseThrow());
        for (int file = 0; file < 8; file++) {
            List<NodeId> chain =
                    chain(plannerOfLargeFile(0).plan(roster, VERSION).orElseThrow());
            int now = file;
            // A source always has more to send.
            roster.computeIfPresent(chain.get(1), (id, m) -> m.waitedFor(now));
        }
        assertThat(chain(plannerOfLargeFile(0).plan(roster, VERSION).orElseThrow()))
                .isEqualTo(near);
    }

    @Test
    void aPlanInTheMiddleMovesNobodyWhoseRateIsMuchTheSame() {
        NavigableMap<NodeId, RosterMember> roster = rosterWithRates(9, 9);
        StripePlanner planner = plannerOfLargeFile(0);
        List<NodeId> before =
                new ArrayList<>(chain(planner.plan(roster, VERSION).orElseThrow()));
        NodeId dead = before.remove(8);
        roster.remove(dead);
        // Beside the highest the others look slower than before.
        roster.computeIfPresent(before.get(7), (id, m) -> m.with(new AccessRate(150_000_000, 0, false)));
        assertThat(chain(planner.plan(roster, VERSION).orElseThrow())).isEqualTo(before);
    }

    @Test
    void whoIsQuickDoesNotStayBehindSlowMembersThatNobodyCouldTellFromOthers() {
        int members = 9;
        int most = 0;
        for (int one = 1; one < members; one++) {
            for (int other = one + 1; other < members; other++) {
                List<NodeId> slow = List.of(node(one), node(other));
                NavigableMap<NodeId, RosterMember> roster = roster(members, Integer.MAX_VALUE);
                // The first file came to all as slowly, whatever held it up.
                IntStream.range(0, members).forEach(i -> told(roster, i, new AccessRate(FULL_RATE / 4, 0, false)));
                int files = 0;
                long quick = 0;
                while (quick < members - slow.size() && files < 100) {
                    files++;
                    List<NodeId> chain =
                            chain(plannerOfLargeFile(0).plan(roster, VERSION).orElseThrow());
                    quick = send(roster, chain, slow, files).stream()
                            .filter(rate -> rate == FULL_RATE)
                            .count();
                }
                most = Math.max(most, files);
            }
        }
        // Each shows itself in one file, and may have been the last of its class in the one before.
        assertThat(most).isLessThanOrEqualTo(4);
    }
}
