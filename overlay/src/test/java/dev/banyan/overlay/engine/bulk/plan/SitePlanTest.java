package dev.banyan.overlay.engine.bulk.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.bulk.transfer.AccessRate;
import dev.banyan.overlay.engine.bulk.transfer.FileMetadata;
import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.tree.Cases;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Rank;
import dev.banyan.tree.protocol.Site;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class SitePlanTest {
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
    private static final NodeId SOURCE = id(0);
    private static final List<String> SITES =
            List.of("eu/a", "eu/b", "eu", "us/a", "us/b", "us/c", "asia/a", "asia/b", "");

    private final SortedMap<NodeId, RosterMember> roster = new TreeMap<>();
    private final StripePlanner planner = new StripePlanner(new TransferHeader(
            new TransferId(SOURCE.name(), SOURCE.incarnation(), 1),
            SOURCE,
            "file",
            1 << 30,
            FileMetadata.UNKNOWN,
            1 << 20,
            4,
            RecipientSet.ALL,
            TransferKind.File.UNORDERED));
    private long epoch;

    private static NodeId id(int index) {
        return new NodeId("m" + index, 1_766_000_000_000L + index, "host-" + index + ":7351");
    }

    private void add(int index, String site, int slots) {
        NodeId id = id(index);
        Member member =
                new Member(id, new Rank(0, index, id), slots, "host-" + index + ":7352").withSite(Site.labelled(site));
        roster.put(id, new RosterMember(member, index == 0 ? Optional.empty() : Optional.of(id((index - 1) / 4))));
    }

    private StripePlan plan() {
        return planner.plan(roster, new StripePlan.Version(++epoch, SOURCE)).orElseThrow();
    }

    /** Asserts that each stripe reaches everybody that is not lost, and enters each region and site at most once. */
    private void assertSound(StripePlan plan, Set<NodeId> lost) {
        for (int stripe = 0; stripe < plan.stripeCount(); stripe++) {
            Map<NodeId, NodeId> parents = new HashMap<>();
            List<String> entered = new ArrayList<>(roster.get(SOURCE).site().scopes());
            for (int seat = 0; seat < plan.seats().size(); seat++) {
                NodeId node = plan.seats().get(seat).node();
                if (!node.equals(SOURCE) && !lost.contains(node)) {
                    NodeId parent =
                            plan.parentOrBackup(seat, stripe, lost::contains).orElseThrow();
                    parents.put(node, parent);
                    Site site = roster.get(node).site();
                    entered.addAll(site.scopes()
                            .subList(0, site.distanceTo(roster.get(parent).site())));
                }
            }
            if (lost.isEmpty()) {
                assertThat(entered).doesNotHaveDuplicates();
            }
            for (NodeId node : parents.keySet()) {
                NodeId at = node;
                for (int hops = 0; hops <= parents.size() && !at.equals(SOURCE); hops++) {
                    at = parents.get(at);
                }
                assertThat(at).isEqualTo(SOURCE);
            }
        }
    }

    private static int[] loads(StripePlan plan) {
        int[] loads = new int[plan.seats().size()];
        plan.seats()
                .forEach(seat ->
                        seat.parents().stream().filter(parent -> parent >= 0).forEach(parent -> loads[parent]++));
        return loads;
    }

    private List<NodeId> entriesOf(StripePlan plan, String site) {
        List<NodeId> entries = new ArrayList<>();
        for (int stripe = 0; stripe < plan.stripeCount(); stripe++) {
            for (StripePlan.Seat seat : plan.seats()) {
                if (seat.site().orElseThrow().path().equals(site)
                        && !plan.seats().get(seat.parents().get(stripe)).site().equals(seat.site())) {
                    entries.add(seat.node());
                }
            }
        }
        return entries;
    }

    @Test
    void eachStripeEntersASiteThroughAnotherMemberAndNobodySendsMoreThanOneCopy() {
        IntStream.range(0, 24).forEach(i -> add(i, List.of("a", "b", "c").get(i % 3), 4));
        StripePlan plan = plan();

        assertSound(plan, Set.of());
        assertThat(entriesOf(plan, "b")).hasSize(4).doesNotHaveDuplicates();
        assertThat(entriesOf(plan, "c")).hasSize(4).doesNotHaveDuplicates();
        assertThat(Arrays.stream(loads(plan)).max()).hasValue(4);
    }

    @Test
    void aSiteKeepsItsEntriesWhenMembersJoin() {
        add(0, "a", 4);
        add(1, "b", 4);
        List<NodeId> before = entriesOf(plan(), "b");
        IntStream.range(2, 20).forEach(i -> add(i, "b", 4));

        assertThat(planner.needsNewPlan(roster)).isTrue();
        assertThat(entriesOf(plan(), "b")).isEqualTo(before);
    }

    @Test
    void aNewSiteOrAChangedLabelNeedsAPlanHoweverLargeTheGroupIs() {
        IntStream.range(0, 200).forEach(i -> add(i, i % 2 == 0 ? "a" : "b", 4));
        plan();
        add(200, "b", 4);
        assertThat(planner.needsNewPlan(roster)).isFalse();
        add(201, "c", 4);
        assertThat(planner.needsNewPlan(roster)).isTrue();
        plan();
        add(7, "c", 4);
        assertThat(planner.needsNewPlan(roster)).isTrue();
    }

    @Test
    void membersAreSlowOnlyInComparisonWithTheirOwnSite() {
        IntStream.range(0, 12).forEach(i -> add(i, i < 8 ? "near" : "far", 4));
        roster.replaceAll((id, known) -> {
            long rate = id.equals(id(3)) || known.site().path().equals("far") ? 10_000_000 : 100_000_000;
            return new RosterMember(known.member(), known.parent(), new AccessRate(rate, 0, false), false);
        });

        assertThat(new WeakMembers(SOURCE).update(roster)).containsExactly(id(3));
    }

    @Test
    void aSiteWithoutRelaysIsServedFromItsRegion() {
        IntStream.range(0, 12)
                .forEach(i -> add(i, List.of("eu/a", "us/a", "us/b").get(i % 3), i % 3 == 2 ? 0 : 4));
        StripePlan plan = plan();

        assertThat(plan.parentsOf(plan.seatOf(id(2)).orElseThrow()))
                .allMatch(
                        parent -> roster.get(parent.orElseThrow()).site().path().equals("us/a"));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void plansStaySoundAndBalancedWhileMembersComeAndGo(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        add(0, SITES.get(random.nextInt(SITES.size())), 4);
        add(1, "elsewhere", 4);
        int next = 2;
        for (int round = 0; round < 8; round++) {
            for (int joins = random.nextInt(1, 20); joins > 0; joins--) {
                add(next++, SITES.get(random.nextInt(SITES.size())), 4);
            }
            StripePlan plan = plan();
            Set<NodeId> lost = new HashSet<>();
            roster.keySet().stream()
                    .filter(node -> !node.equals(SOURCE) && random.nextInt(6) == 0)
                    .forEach(lost::add);

            assertSound(plan, Set.of());
            assertSound(plan, lost);
            assertThat(loads(plan)[plan.seatOf(SOURCE).orElseThrow()])
                    .as("stripes from the source")
                    .isEqualTo(4);
            roster.keySet().removeAll(lost);
        }
    }

    static LongStream seeds() {
        return Cases.seedStream(80);
    }

    private PlanJob jobForTenThousand() {
        IntStream.range(0, 10_000).forEach(i -> add(i, SITES.get((int) Math.sqrt(i % 81)), 4));
        PlanJob job = new PlanJob(planner, roster, new StripePlan.Version(1, SOURCE), Long.MAX_VALUE);
        job.enableRoutes(node -> false);
        return job;
    }

    @Test
    @Tag("measured")
    void theFirstPlanForTenThousandMembersTakesLessThanASecond(TestReporter reporter) {
        PlanJob job = jobForTenThousand();
        long began = THREADS.getCurrentThreadCpuTime();
        job.run();
        Duration cpu = Duration.ofNanos(THREADS.getCurrentThreadCpuTime() - began);

        reporter.publishEntry("CPU time of the first plan for 10,000 members", cpu.toMillis() + " ms");
        assertThat(cpu).isLessThan(Duration.ofSeconds(1));
    }

    @Test
    @Tag("long")
    void tenThousandMembersArePlannedAndDivided() {
        PlanJob job = jobForTenThousand();
        job.run();

        assertSound(job.plan().orElseThrow(), Set.of());
        assertThat(job.routes()).hasSize(10_000).allMatch(route -> route.peers().count() <= 16);
        assertThat(Arrays.stream(loads(job.plan().orElseThrow())).max().orElseThrow())
                .isLessThanOrEqualTo(5);
    }
}
