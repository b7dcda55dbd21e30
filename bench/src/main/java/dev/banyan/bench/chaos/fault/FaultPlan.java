package dev.banyan.bench.chaos.fault;

import dev.banyan.bench.chaos.cluster.Cluster;
import dev.banyan.bench.chaos.history.FaultKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Derives the faults of a run from its seed: one sequence that affects processes and their files, and a concurrent one
 * that affects networks, disks and clocks. A sequence consists of rounds, each of which uses every kind of fault once.
 *
 * <p>A notice of lost messages can take minutes, and a restart closes the subscriptions that await it. So that some
 * subscriptions stay open long enough, a restart of all nodes occurs only in the first round or the first third of a
 * run, and two nodes are spared from the other kill and power-loss faults.
 */
public final class FaultPlan {
    private static final Set<FaultKind> PROCESS_FAULTS = EnumSet.range(FaultKind.KILL, FaultKind.CORRUPT);
    private static final int SPARED_COUNT = 2;
    private static final int FAULTS_BEFORE_CORRUPTION = 3;

    /** The bound of the random part of a fault's length. It exceeds the link timeouts, which are a few seconds. */
    private static final int SHORT_SECONDS_MAX = 14;

    /**
     * In a run of at least 5 minutes, about one in this many pauses and partitions outlasts the minute after which the
     * cluster removes a node.
     */
    private static final int LONG_ONE_IN = 8;

    private static final Duration LONG_FAULT = Duration.ofSeconds(75);
    private static final int DELAY_SECONDS_MAX = 10;

    /** A shorter run might not complete its first round, so its first {@link #isEssential} fault is moved forward. */
    private static final Duration FULL_ROUND_TIME = Duration.ofMinutes(3);

    private final Random random;
    private final int nodes;
    private final Duration duration;
    private final List<Integer> restartable;
    /** The candidates for a kill, a power loss or a restart on a full disk: the restartable nodes that are not spared. */
    private final List<Integer> killable;

    private FaultPlan(long seed, int nodes, int steadyCount, Duration duration) {
        random = new Random(seed);
        this.nodes = nodes;
        this.duration = duration;
        restartable = IntStream.range(0, nodes)
                .filter(node -> !steadyNodes(nodes, steadyCount).contains(node))
                .boxed()
                .toList();
        killable = shuffled(restartable).subList(Math.max(0, SPARED_COUNT - steadyCount), restartable.size());
    }

    /**
     * Returns the two sequences. Each lasts at least for the duration, unless {@code kinds} has no fault for it.
     *
     * @param steadyCount the number of nodes that are never restarted; less than {@code nodes}
     */
    public static List<List<PlannedFault>> of(
            long seed, int nodes, int steadyCount, Duration duration, Set<FaultKind> kinds) {
        FaultPlan plan = new FaultPlan(seed, nodes, steadyCount, duration);
        return Stream.of(true, false)
                .map(processes -> plan.sequence(kinds.stream()
                        .filter(kind -> PROCESS_FAULTS.contains(kind) == processes)
                        .sorted()
                        .toList()))
                .toList();
    }

    /**
     * Returns how many of the first faults of a sequence every run must complete: those up to and including its first
     * power loss or fault that drops packets; 0 if it has no such fault.
     */
    public static int essentialCount(List<PlannedFault> sequence) {
        return 1
                + IntStream.range(0, sequence.size())
                        .filter(index -> isEssential(sequence.get(index).kind()))
                        .findFirst()
                        .orElse(-1);
    }

    private static boolean isEssential(FaultKind kind) {
        return kind == FaultKind.POWER_LOSS || kind.dropsPackets();
    }

    /** Returns the indexes of the nodes that never restart: alternately from the start (core) and the end (edge). */
    public static List<Integer> steadyNodes(int nodes, int steadyCount) {
        return IntStream.range(0, steadyCount)
                .mapToObj(i -> i % 2 == 0 ? i / 2 : nodes - 1 - i / 2)
                .toList();
    }

    private List<PlannedFault> sequence(List<FaultKind> kinds) {
        List<PlannedFault> faults = new ArrayList<>();
        Duration elapsed = Duration.ZERO;
        int plannedBeforeRound = -1;
        while (elapsed.compareTo(duration) < 0 && faults.size() > plannedBeforeRound) {
            plannedBeforeRound = faults.size();
            List<FaultKind> round = shuffled(kinds);
            // Delay the first corruption, because at first the nodes have stored nothing.
            if (plannedBeforeRound == 0 && round.remove(FaultKind.CORRUPT)) {
                round.add(Math.min(FAULTS_BEFORE_CORRUPTION, round.size()), FaultKind.CORRUPT);
            }
            if (plannedBeforeRound == 0 && duration.compareTo(FULL_ROUND_TIME) < 0) {
                round.stream()
                        .filter(FaultPlan::isEssential)
                        .findFirst()
                        .filter(kind -> round.indexOf(kind) > 1)
                        .ifPresent(kind -> Collections.swap(round, 1, round.indexOf(kind)));
            }
            for (FaultKind kind : round) {
                // A restart of all nodes is slow, so only the first round always has one.
                if (kind == FaultKind.RESTART_ALL
                        && plannedBeforeRound > 0
                        && (elapsed.multipliedBy(3).compareTo(duration) > 0 || random.nextInt(4) > 0)) {
                    continue;
                }
                Duration delay = randomDuration(DELAY_SECONDS_MAX).plusSeconds(2);
                Duration length = length(kind);
                List<Integer> victims = victims(kind);
                PlannedFault fault = new PlannedFault(
                        kind, delay, length, victims, killable.containsAll(victims), random.nextLong());
                faults.add(fault);
                elapsed = elapsed.plus(delay).plus(fault.length());
            }
        }
        return faults;
    }

    private Duration length(FaultKind kind) {
        return switch (kind) {
            case CORRUPT -> Duration.ZERO;
            case KILL, POWER_LOSS, RESTART_ALL -> randomDuration(SHORT_SECONDS_MAX / 2);
            case PAUSE, PARTITION, ONE_WAY ->
                random.nextInt(LONG_ONE_IN) == 0 && duration.compareTo(LONG_FAULT.multipliedBy(4)) >= 0
                        ? LONG_FAULT
                        : randomDuration(SHORT_SECONDS_MAX).plusSeconds(2);
            // Outlasts the time after which a source reports a disconnected member as gone.
            case SLOW_LINK -> randomDuration(SHORT_SECONDS_MAX).plusSeconds(SHORT_SECONDS_MAX);
            case STARVE, PACKET_LOSS, DISK_FULL, CLOCK_JUMP ->
                randomDuration(SHORT_SECONDS_MAX).plusSeconds(5);
        };
    }

    private List<Integer> victims(FaultKind kind) {
        List<Integer> all = IntStream.range(0, nodes).boxed().toList();
        return switch (kind) {
            case KILL, POWER_LOSS -> randomSubset(killable, 2);
            case RESTART_ALL -> restartable;
            case PAUSE, STARVE, CORRUPT -> randomSubset(all, 2);
            case SLOW_LINK, DISK_FULL, CLOCK_JUMP -> randomSubset(all, 1);
            case PACKET_LOSS -> randomSubset(all, nodes);
            case PARTITION, ONE_WAY ->
                random.nextInt(3) == 0
                        ? all.stream().filter(node -> Cluster.siteOf(node) == 0).toList()
                        : randomSubset(all, nodes / 2);
        };
    }

    private List<Integer> randomSubset(List<Integer> candidates, int countMax) {
        int count = 1 + random.nextInt(Math.min(countMax, candidates.size()));
        return shuffled(candidates).stream().limit(count).sorted().toList();
    }

    private Duration randomDuration(int secondsMax) {
        return Duration.ofMillis(random.nextInt(secondsMax * 1000));
    }

    private <T> List<T> shuffled(List<T> items) {
        List<T> copy = new ArrayList<>(items);
        Collections.shuffle(copy, random);
        return copy;
    }
}
