package dev.banyan.bench.plan;

import dev.banyan.bench.plan.ForestMetrics.LeaveFigures;
import dev.banyan.bench.plan.ForestMetrics.StripeFigures;
import dev.banyan.bench.simulate.Rounded;
import dev.banyan.tree.forest.CompactTree;
import dev.banyan.tree.forest.Forest;
import dev.banyan.tree.forest.ForestRoster;
import dev.banyan.tree.forest.ForestSettings;
import dev.banyan.tree.latency.Topology;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Plans a forest (one tree per stripe) for all members of a topology, replans it after some have left, and measures both.
 *
 * @param limit the maximum number of children per member, over all stripes; at least 1
 * @param leaveShare the fraction of the members other than the source that leave; at least 0 and below 1
 * @param seed selects the members that leave
 */
public record ForestScenario(
        Topology topology, int source, int limit, double leaveShare, long seed, ForestSettings settings) {
    /** Limited because planning takes time quadratic in the number of members. */
    public static final int MEMBERS_MAX = 5_000;

    private static final double NANOS_PER_MILLI = 1e6;

    public ForestScenario {
        if (topology.size() > MEMBERS_MAX) {
            throw new IllegalArgumentException("members must be 1.." + MEMBERS_MAX + ", was " + topology.size());
        }
        if (limit < 1) {
            throw new IllegalArgumentException("limit must be at least 1, was " + limit);
        }
        if (!(leaveShare >= 0 && leaveShare < 1)) {
            throw new IllegalArgumentException("leave must be 0%..99%, was " + Math.round(leaveShare * 100) + "%");
        }
    }

    /**
     * Plans the forest and measures it.
     *
     * @throws IllegalArgumentException if the limit on children is too low to reach all members in every stripe
     */
    public ForestMetrics run() {
        ForestRoster roster = ForestRoster.uniform(topology.size(), source, limit);
        Forest forest = Forest.plan(topology::oneWayNanos, roster, settings);
        DelayRatios compared = compareToCompactTree(forest);
        return new ForestMetrics(
                roster.size(),
                topology.locationName(source),
                settings.stripes(),
                limit,
                maxOverMembers(forest, member -> totalChildCount(forest, member)),
                maxOverMembers(forest, member -> countStripesWithChildren(forest, member)),
                millis((double) maxDelayNanos(forest)),
                compared.ofMean(),
                compared.ofMax(),
                backupShare(forest),
                IntStream.range(0, forest.stripeCount())
                        .mapToObj(s -> new StripeFigures(
                                forest.interiorCount(s),
                                forest.depth(s),
                                millis(forest.meanDelayNanos(s)),
                                millis((double) forest.maxDelayNanos(s))))
                        .toList(),
                replanAfterDepartures(forest));
    }

    private @Nullable LeaveFigures replanAfterDepartures(Forest forest) {
        List<Integer> leavers = chooseLeavers(forest.roster());
        if (leavers.isEmpty()) {
            return null;
        }
        ForestRoster survivors = forest.roster().without(leavers);
        Forest after = forest.replan(topology::oneWayNanos, survivors, settings);
        int edges = settings.stripes() * (survivors.size() - 1);
        int changed = after.countChangedEdges(forest);
        DelayRatios compared = compareToCompactTree(after);
        return new LeaveFigures(
                leavers.size(),
                edges,
                countLostEdges(forest, survivors),
                changed,
                Rounded.of((double) changed / Math.max(1, edges)),
                compared.ofMean(),
                compared.ofMax());
    }

    private List<Integer> chooseLeavers(ForestRoster roster) {
        List<Integer> others = new ArrayList<>(roster.members());
        others.remove(Integer.valueOf(source));
        int count = (int) Math.round(leaveShare * others.size());
        SplittableRandom random = new SplittableRandom(seed);
        List<Integer> leavers = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            leavers.add(others.remove(/* index */ random.nextInt(others.size())));
        }
        return leavers;
    }

    private int countLostEdges(Forest forest, ForestRoster survivors) {
        int lost = 0;
        for (int s = 0; s < forest.stripeCount(); s++) {
            for (int member : survivors.members()) {
                int parent = forest.parent(s, member);
                if (parent != Forest.NONE && !survivors.contains(parent)) {
                    lost++;
                }
            }
        }
        return lost;
    }

    /** The fraction of the edges, other than those from the source, whose child has a backup parent. */
    private BigDecimal backupShare(Forest forest) {
        int edges = 0;
        int edgesWithBackup = 0;
        for (int s = 0; s < forest.stripeCount(); s++) {
            for (int member : forest.roster().members()) {
                if (member != source && forest.parent(s, member) != source) {
                    edges++;
                    edgesWithBackup += forest.backup(s, member) == Forest.NONE ? 0 : 1;
                }
            }
        }
        return Rounded.of(edges == 0 ? 1 : (double) edgesWithBackup / edges);
    }

    private int totalChildCount(Forest forest, int member) {
        return IntStream.range(0, forest.stripeCount())
                .map(s -> forest.childCount(s, member))
                .sum();
    }

    /** Returns 0 for the source, although it has children in every stripe. */
    private int countStripesWithChildren(Forest forest, int member) {
        return (int) IntStream.range(0, forest.stripeCount())
                .filter(s -> member != source && forest.childCount(s, member) > 0)
                .count();
    }

    private static int maxOverMembers(Forest forest, IntUnaryOperator figure) {
        return forest.roster().members().stream()
                .mapToInt(figure::applyAsInt)
                .max()
                .orElse(0);
    }

    private static long maxDelayNanos(Forest forest) {
        return IntStream.range(0, forest.stripeCount())
                .mapToLong(forest::maxDelayNanos)
                .max()
                .orElse(0);
    }

    /** The mean and maximum delay relative to a reference, the {@link CompactTree}; null if its delays are zero. */
    private record DelayRatios(
            @Nullable BigDecimal ofMean, @Nullable BigDecimal ofMax) {}

    private DelayRatios compareToCompactTree(Forest forest) {
        List<Integer> members = forest.roster().members();
        CompactTree compact = CompactTree.of(
                (from, to) -> topology.oneWayNanos(members.get(from), members.get(to)),
                members.size(),
                members.indexOf(source),
                limit);
        if (compact.maxDelayNanos() == 0) {
            return new DelayRatios(null, null);
        }
        double mean = IntStream.range(0, forest.stripeCount())
                .mapToDouble(forest::meanDelayNanos)
                .average()
                .orElse(0);
        return new DelayRatios(
                Rounded.of(mean / compact.meanDelayNanos()),
                Rounded.of((double) maxDelayNanos(forest) / compact.maxDelayNanos()));
    }

    private static BigDecimal millis(double nanos) {
        return Rounded.of(nanos / NANOS_PER_MILLI);
    }
}
