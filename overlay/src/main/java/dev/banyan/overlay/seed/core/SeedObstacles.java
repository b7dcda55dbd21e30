package dev.banyan.overlay.seed.core;

import dev.banyan.tree.protocol.TreeProtocol;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Why an edge node's seeds have not introduced it, and when to tell its operator. */
final class SeedObstacles {
    private static final long FIRST_WARNING_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final long WARN_EVERY_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final int SEEDS_SHOWN = 7;

    /** @param refusal whether the seed has responded, so that the cause is certain */
    private record Obstacle(String cause, boolean refusal) {}

    private final List<String> seeds;

    /** By the address of a configured seed. */
    private final TreeMap<String, Obstacle> obstacles = new TreeMap<>();

    /** The configured seeds whose latest request has succeeded. */
    private final Set<String> responding = new TreeSet<>();

    private long sinceNanos;
    private long warnNanos = TreeProtocol.NEVER;

    SeedObstacles(List<String> seeds) {
        this.seeds = seeds;
    }

    /** Sets whether the node is waiting for an introduction to some group. */
    void waiting(long nowNanos, boolean waiting) {
        if (!waiting) {
            warnNanos = TreeProtocol.NEVER;
        } else if (!isWaiting()) {
            sinceNanos = nowNanos;
            warnNanos = nowNanos + FIRST_WARNING_NANOS;
        }
    }

    boolean isWaiting() {
        return warnNanos != TreeProtocol.NEVER;
    }

    void failed(long nowNanos, String address, String cause, boolean refusal) {
        if (seeds.contains(address)) {
            responding.remove(address);
            Obstacle before = obstacles.put(address, new Obstacle(cause, refusal));
            if (refusal && (before == null || !before.refusal())) {
                warnNanos = isWaiting() ? Math.max(nowNanos, sinceNanos + FIRST_WARNING_NANOS) : warnNanos;
            }
        }
    }

    void answered(String address) {
        obstacles.remove(address);
        if (seeds.contains(address)) {
            responding.add(address);
        }
    }

    boolean hasSeed() {
        return seeds.isEmpty() || !responding.isEmpty();
    }

    long nextWakeNanos() {
        return warnNanos;
    }

    boolean takeWarningDue(long nowNanos) {
        if (nowNanos < warnNanos) {
            return false;
        }
        warnNanos = nowNanos + WARN_EVERY_NANOS;
        return true;
    }

    /** Returns the reasons if every seed refuses this node. */
    Optional<String> refusal() {
        boolean certain = !seeds.isEmpty()
                && obstacles.size() == seeds.size()
                && obstacles.values().stream().allMatch(Obstacle::refusal);
        return isWaiting() && certain ? Optional.of(causes()) : Optional.empty();
    }

    /** Describes the wait, to follow the node's name; empty if the node is not waiting. */
    String description(long nowNanos) {
        if (!isWaiting()) {
            return "";
        }
        boolean refused = obstacles.values().stream().anyMatch(Obstacle::refusal);
        return "has waited " + TimeUnit.NANOSECONDS.toSeconds(nowNanos - sinceNanos)
                + " s for a seed to name members of its group, and is still trying: " + causes()
                + (refused
                        ? ""
                        : "; check that banyan.edge-seeds lists the link ports (not the control ports) of running"
                                + " nodes");
    }

    private String causes() {
        return seeds.stream()
                .limit(SEEDS_SHOWN)
                .map(seed -> {
                    Obstacle obstacle = obstacles.get(seed);
                    return seed + ": " + (obstacle == null ? "no members named yet" : obstacle.cause());
                })
                .collect(Collectors.joining("; "));
    }
}
