package dev.banyan.bench.simulate;

import dev.banyan.tree.member.BuilderProtocol;
import java.time.Duration;
import java.util.Optional;

/**
 * The parameters of a simulation, except for the members' locations. The source joins first and is the root. The others
 * join at uniformly random times in the first fifth of the duration (at most 200 s). In a join storm, they join in the
 * first 10 s.
 *
 * @param members 1..{@value #MEMBERS_MAX}
 * @param fanOut the maximum number of children per member; 2..1024
 * @param duration the virtual time until the faults begin, or until the end if there are none; 10 s..24 h
 * @param heartbeat the mean interval of the protocol's periodic messages, such as NICE's heartbeats, 100 ms..60 s; empty for the default
 */
public record SimulationPlan(
        BuilderProtocol protocol,
        int members,
        long seed,
        int fanOut,
        Duration duration,
        Optional<Duration> heartbeat,
        Scenario scenario) {
    /** Limited by memory, because each member keeps a roster of its subtree. */
    public static final int MEMBERS_MAX = 100_000;

    /** Larger groups are not compared with a Compact Tree, whose construction takes at least quadratic time. */
    public static final int COMPACT_TREE_MEMBERS_MAX = 5_000;

    /** Larger groups are simulated without edge nodes, which need the member table, whose cost is quadratic. */
    static final int MEMBER_TABLE_MEMBERS_MAX = 2_000;

    private static final int FAN_OUT_MAX = 1024;
    private static final Duration DURATION_MIN = Duration.ofSeconds(10);
    private static final Duration DURATION_MAX = Duration.ofHours(24);
    private static final Duration HEARTBEAT_MIN = Duration.ofMillis(100);
    private static final Duration HEARTBEAT_MAX = Duration.ofSeconds(60);
    private static final Duration JOIN_TIME_MAX = Duration.ofSeconds(200);
    private static final Duration STORM_JOIN_TIME = Duration.ofSeconds(10);
    private static final int JOIN_TIME_DIVISOR = 5;

    public SimulationPlan {
        if (members < 1 || members > MEMBERS_MAX) {
            throw new IllegalArgumentException("members must be 1.." + MEMBERS_MAX + ", was " + members);
        }
        if (members < scenario.membersMin()) {
            throw new IllegalArgumentException("members must be at least " + scenario.membersMin() + " with --scenario "
                    + scenario + ", was " + members);
        }
        if (fanOut < 2 || fanOut > FAN_OUT_MAX) {
            throw new IllegalArgumentException("fan-out must be 2.." + FAN_OUT_MAX + ", was " + fanOut);
        }
        if (!isBetween(DURATION_MIN, duration, DURATION_MAX)) {
            throw new IllegalArgumentException("duration must be 10s..24h, was " + duration.toSeconds() + "s");
        }
        heartbeat.filter(beat -> !isBetween(HEARTBEAT_MIN, beat, HEARTBEAT_MAX)).ifPresent(beat -> {
            throw new IllegalArgumentException("heartbeat must be 100ms..60s, was " + beat.toMillis() + "ms");
        });
    }

    private static boolean isBetween(Duration min, Duration value, Duration max) {
        return value.compareTo(min) >= 0 && value.compareTo(max) <= 0;
    }

    /** Returns the length of the period in which members join. */
    long joinNanos() {
        return scenario == Scenario.JOIN_STORM
                ? STORM_JOIN_TIME.toNanos()
                : Math.min(JOIN_TIME_MAX.toNanos(), duration.toNanos() / JOIN_TIME_DIVISOR);
    }

    /** Returns the virtual time of the end, after the faults and the recovery. */
    long endNanos() {
        return duration.plus(scenario.faultTime()).toNanos();
    }

    /** Returns the length of the whole run in virtual seconds, rounded down. */
    public long endSeconds() {
        return duration.plus(scenario.faultTime()).toSeconds();
    }
}
