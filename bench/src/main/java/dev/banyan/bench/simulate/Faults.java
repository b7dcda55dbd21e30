package dev.banyan.bench.simulate;

import dev.banyan.sim.SimGroup;
import dev.banyan.sim.SimNames;
import dev.banyan.tree.sim.Percentiles;
import dev.banyan.tree.sim.SimPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import org.jspecify.annotations.Nullable;

/**
 * Injects the faults of a {@link Scenario}, and measures delivery and recovery. In churn, a member goes silent: its
 * links stay open without traffic until its peers time them out.
 */
final class Faults {
    private static final long SECOND_NANOS = 1_000_000_000L;
    private static final Duration ROUND_INTERVAL = Duration.ofSeconds(100);
    private static final Duration WINDOW_LENGTH = Duration.ofSeconds(10);
    private static final Duration PARTITION_TIME = Duration.ofSeconds(60);
    /** The time after a fault window from which packets should reach all members, as in the NICE paper. */
    private static final Duration RECOVERY_TIME = Duration.ofSeconds(30);
    /** Probe packets start this long before the faults, as a baseline. */
    private static final Duration BASELINE_TIME = Duration.ofSeconds(20);
    /** A silent member is crashed after the link timeout plus this margin, when its peers have timed it out. */
    private static final Duration SILENCE_MARGIN = Duration.ofSeconds(1);

    private record FaultWindow(long fromNanos, long toNanos) {
        boolean contains(long nanos) {
            return nanos >= fromNanos && nanos < toNanos;
        }
    }

    private final SimGroup group;
    private final SimulationPlan plan;
    private final SimulationWorld world;
    private final long silenceBeforeCrashNanos;
    private final Deliveries deliveries;
    private final Recoveries recoveries;
    private final RandomGenerator random;
    private final List<FaultWindow> faultWindows = new ArrayList<>();
    private @Nullable SimPartition partition;
    private int failedCount;

    /** @param linkTimeout the silence after which a link is closed */
    Faults(SimGroup group, SimulationPlan plan, SimulationWorld world, Duration linkTimeout) {
        this.group = group;
        this.plan = plan;
        this.world = world;
        this.silenceBeforeCrashNanos = linkTimeout.plus(SILENCE_MARGIN).toNanos();
        this.deliveries = new Deliveries(group, world);
        this.recoveries = new Recoveries(group);
        // The join times are drawn from the unmodified seed, so the faults need a different one.
        this.random = new SplittableRandom(plan.seed() ^ 0x6661756cL);
    }

    Recoveries recoveries() {
        return recoveries;
    }

    List<Deliveries.Delivery> deliveries() {
        return deliveries.finished();
    }

    /** Schedules all faults and probe packets. */
    void schedule() {
        long begin = plan.duration().toNanos();
        switch (plan.scenario()) {
            case CHURN -> {
                for (int round = 0; round < Scenario.CHURN_ROUNDS; round++) {
                    scheduleChurnRound(begin + round * ROUND_INTERVAL.toNanos());
                }
            }
            case CRASH_10, CRASH_30, CRASH_50 -> {
                faultWindows.add(new FaultWindow(begin, begin + WINDOW_LENGTH.toNanos()));
                group.simulation().at(begin, "mass crash", this::massCrash);
            }
            case PARTITION -> {
                faultWindows.add(new FaultWindow(begin, begin + PARTITION_TIME.toNanos()));
                group.simulation().at(begin, "partition", this::startPartition);
                group.simulation().at(begin + PARTITION_TIME.toNanos(), "heal", this::heal);
            }
            case NONE, JOIN_STORM -> {}
        }
        if (!faultWindows.isEmpty()) {
            deliveries.schedule(Math.max(0, begin - BASELINE_TIME.toNanos()), plan.endNanos());
        }
    }

    private void scheduleChurnRound(long begin) {
        faultWindows.add(new FaultWindow(begin, begin + WINDOW_LENGTH.toNanos()));
        group.simulation().at(begin, "round of leavers", () -> {
            for (int member : randomMembers(Scenario.CHURN_FAILURES_PER_ROUND)) {
                long at = begin + random.nextLong(WINDOW_LENGTH.toNanos());
                group.simulation().at(at, "silence of " + member, () -> silence(member));
            }
        });
    }

    private void silence(int member) {
        recoveries.beforeFailureOf(member);
        failedCount++;
        group.simulation().freeze(member);
        group.simulation()
                .at(
                        group.simulation().nowNanos() + silenceBeforeCrashNanos,
                        "end of " + member,
                        () -> group.crash(member));
    }

    private void massCrash() {
        List<Integer> members =
                randomMembers((int) Math.round(plan.members() * plan.scenario().crashFraction()));
        // Record the orphans first, while the tree is intact. Those that crash too are left out of the results.
        members.forEach(recoveries::beforeFailureOf);
        members.forEach(group::crash);
        failedCount += members.size();
    }

    private void startPartition() {
        List<Integer> separated = randomMembers(plan.members() / 2);
        List<Integer> rest = aliveMembers();
        rest.removeAll(separated);
        partition = group.simulation().partition(rest, separated);
    }

    private void heal() {
        if (partition != null) {
            group.simulation().heal(partition);
        }
    }

    /** Draws running members other than the source, by a partial Fisher-Yates shuffle. */
    private List<Integer> randomMembers(int count) {
        List<Integer> members = aliveMembers();
        members.removeIf(m -> m == world.source() || group.simulation().isFrozen(m));
        for (int i = 0; i < count; i++) {
            Collections.swap(members, i, i + random.nextInt(members.size() - i));
        }
        return new ArrayList<>(members.subList(0, count));
    }

    private List<Integer> aliveMembers() {
        return group.alive().stream()
                .map(node -> SimNames.index(node.id()))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    /** Returns the delivery and recovery measurements; null if there were no faults. */
    @Nullable
    FaultMetrics metrics() {
        List<Deliveries.Delivery> finished = deliveries.finished();
        if (faultWindows.isEmpty() || finished.isEmpty()) {
            return null;
        }
        long faultsEndNanos = faultWindows.getLast().toNanos();
        Percentiles recovery = Rounded.percentilesOrZero(recoveries.recoveryMillis());
        return new FaultMetrics(
                failedCount,
                Rounded.of(finished.stream()
                        .filter(d -> faultWindows.stream().anyMatch(w -> w.contains(d.sentNanos())))
                        .mapToDouble(Deliveries.Delivery::share)
                        .average()
                        .orElse(1)),
                Rounded.of(minShare(finished.stream().mapToDouble(Deliveries.Delivery::share))),
                Rounded.of(minShare(finished.stream()
                        .filter(d -> isOutsideFaultAndRecovery(d.sentNanos()))
                        .mapToDouble(Deliveries.Delivery::share))),
                Rounded.of(secondsToFullDelivery(finished, faultsEndNanos)),
                recoveries.recoveryMillis().size() + recoveries.pendingCount(),
                recoveries.pendingCount(),
                Rounded.of(recovery.at(50)),
                Rounded.of(recovery.at(95)),
                Rounded.of(recovery.at(99)),
                Rounded.of(recovery.max()));
    }

    private static double minShare(DoubleStream shares) {
        return shares.min().orElse(1);
    }

    private boolean isOutsideFaultAndRecovery(long nanos) {
        return faultWindows.stream()
                .noneMatch(w -> new FaultWindow(w.fromNanos(), w.toNanos() + RECOVERY_TIME.toNanos()).contains(nanos));
    }

    private static double secondsToFullDelivery(List<Deliveries.Delivery> finished, long faultsEndNanos) {
        long lastIncomplete = finished.stream()
                .filter(d -> d.share() < 1)
                .mapToLong(Deliveries.Delivery::sentNanos)
                .max()
                .orElse(0);
        return Math.max(0, (double) (lastIncomplete - faultsEndNanos) / SECOND_NANOS);
    }
}
