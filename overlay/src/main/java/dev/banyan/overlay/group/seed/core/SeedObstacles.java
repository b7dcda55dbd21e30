package dev.banyan.overlay.group.seed.core;

import dev.banyan.overlay.base.text.WarningBackoff;
import dev.banyan.tree.protocol.TreeProtocol;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Records why an edge node's requests to its seeds fail, and logs the causes at growing intervals while the node waits for members. */
final class SeedObstacles {
    /** The delay before a wait is first logged. That line is a warning only if a seed has rejected the node. */
    private static final long FIRST_LOG_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** How long all seeds may be down or unready before a warning is logged. Restarting a seed takes less time. */
    private static final long WARNING_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** Replaces {@link #WARNING_NANOS} while a seed may merely be slow. When 1,000 nodes start on two cores, the last ones wait for over a minute. */
    private static final long SLOW_WARNING_NANOS = TimeUnit.MINUTES.toNanos(2);

    private static final int SEEDS_SHOWN = 7;

    private record Obstacle(String cause, SeedFailure failure) {
        /** Whether the seed has deferred or rejected the node with a reason, so that the cause is certain. */
        boolean isRefusal() {
            return failure == SeedFailure.DEFERRED || failure == SeedFailure.REJECTED;
        }
    }

    private final boolean needsSeed;
    private List<String> seeds;

    /** The configured seeds whose latest request has failed, by address. */
    private final TreeMap<String, Obstacle> obstacles = new TreeMap<>();

    /** The configured seeds whose latest request has succeeded. */
    private final Set<String> responding = new TreeSet<>();

    private long waitStartNanos;
    private long nextLogNanos = TreeProtocol.NEVER;
    private long warningIntervalNanos;

    /** When this node, while it is a member of a group, next warns that all its seeds fail. */
    private long cutOffWarningNanos = TreeProtocol.NEVER;

    private long cutOffIntervalNanos;

    SeedObstacles(List<String> seeds, boolean needsSeed) {
        this.seeds = seeds;
        this.needsSeed = needsSeed;
    }

    /** A former seed counts as responding until a current one is asked, because a member has no reason to ask. */
    void setSeeds(List<String> latest) {
        seeds = latest;
        obstacles.keySet().retainAll(latest);
    }

    /** Sets whether the node is waiting for a seed to name members of a group. */
    void setWaiting(long nowNanos, boolean waiting) {
        if (!waiting) {
            nextLogNanos = TreeProtocol.NEVER;
        } else if (!isWaiting()) {
            waitStartNanos = nowNanos;
            nextLogNanos = nowNanos + FIRST_LOG_NANOS;
            warningIntervalNanos = WARNING_NANOS;
        }
    }

    boolean isWaiting() {
        return nextLogNanos != TreeProtocol.NEVER;
    }

    void recordFailure(long nowNanos, String address, String cause, SeedFailure failure) {
        if (seeds.contains(address)) {
            responding.retainAll(seeds);
            responding.remove(address);
            Obstacle before = obstacles.put(address, new Obstacle(cause, failure));
            if (isWaiting() && failure == SeedFailure.REJECTED && (before == null || before.failure() != failure)) {
                nextLogNanos = Math.max(nowNanos, waitStartNanos + FIRST_LOG_NANOS);
            }
        }
    }

    /** Call after a failure. Warns if all seeds keep failing: a member needs none, but its tree may be cut off. */
    void warnIfCutOff(long nowNanos, SeedCore.Actions actions) {
        if (isWaiting() || seeds.isEmpty() || !obstacles.keySet().containsAll(seeds)) {
            return;
        }
        if (cutOffWarningNanos == TreeProtocol.NEVER) {
            cutOffIntervalNanos = WARNING_NANOS;
            cutOffWarningNanos = nowNanos + WARNING_NANOS;
        } else if (nowNanos >= cutOffWarningNanos) {
            cutOffIntervalNanos = WarningBackoff.nextIntervalNanos(cutOffIntervalNanos);
            cutOffWarningNanos = nowNanos + cutOffIntervalNanos;
            actions.warn(
                    "reaches none of its seeds, so its tree may be cut off from the rest of its group: " + causes());
        }
    }

    void recordResponse(String address) {
        obstacles.remove(address);
        if (seeds.contains(address)) {
            cutOffWarningNanos = TreeProtocol.NEVER;
            responding.retainAll(seeds);
            responding.add(address);
        }
    }

    boolean hasRespondingSeed() {
        return !needsSeed || !responding.isEmpty();
    }

    long nextWakeNanos() {
        return nextLogNanos;
    }

    void logIfDue(long nowNanos, SeedCore.Actions actions) {
        if (nowNanos < nextLogNanos) {
            return;
        }
        boolean rejected = obstacles.values().stream().anyMatch(obstacle -> obstacle.failure() == SeedFailure.REJECTED);
        boolean slow = obstacles.size() < seeds.size()
                || obstacles.values().stream().anyMatch(obstacle -> obstacle.failure() == SeedFailure.SLOW);
        long waitedNanos = nowNanos - waitStartNanos;
        if (rejected || waitedNanos >= (slow ? SLOW_WARNING_NANOS : WARNING_NANOS)) {
            warningIntervalNanos = WarningBackoff.nextIntervalNanos(warningIntervalNanos);
            nextLogNanos = nowNanos + warningIntervalNanos;
            actions.warn(describeWait(nowNanos));
        } else {
            nextLogNanos = waitStartNanos + (waitedNanos < WARNING_NANOS ? WARNING_NANOS : SLOW_WARNING_NANOS);
            actions.logInfo(describeWait(nowNanos));
        }
    }

    /** Returns the reasons if this node is waiting and every seed refuses it. */
    Optional<String> refusal() {
        boolean allRefuse = !seeds.isEmpty()
                && obstacles.size() == seeds.size()
                && obstacles.values().stream().allMatch(Obstacle::isRefusal);
        return isWaiting() && allRefuse ? Optional.of(causes()) : Optional.empty();
    }

    /** Describes the wait, as the rest of a sentence that starts with the node's name; empty if the node is not waiting. */
    String describeWait(long nowNanos) {
        if (!isWaiting()) {
            return "";
        }
        boolean refused = obstacles.values().stream().anyMatch(Obstacle::isRefusal);
        return "has waited " + TimeUnit.NANOSECONDS.toSeconds(nowNanos - waitStartNanos)
                + " s for a seed to name members of its group, and is still trying: " + causes()
                + (refused
                        ? ""
                        : "; check that banyan.edge-seeds lists the link ports (not the control ports) of running"
                                + " nodes");
    }

    private String causes() {
        if (seeds.isEmpty()) {
            return "it knows no seed";
        }
        return seeds.stream()
                .limit(SEEDS_SHOWN)
                .map(seed -> {
                    Obstacle obstacle = obstacles.get(seed);
                    return seed + ": " + (obstacle == null ? "no members named yet" : obstacle.cause());
                })
                .collect(Collectors.joining("; "));
    }
}
