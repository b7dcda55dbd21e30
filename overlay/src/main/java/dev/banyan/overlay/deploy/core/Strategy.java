package dev.banyan.overlay.deploy.core;

import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToIntFunction;

/**
 * The options of a rollout.
 *
 * @param canary the number of members that are activated first, and must be healthy before any other is activated
 * @param batch maximum size of a wave (members that are activated together); 0 for no limit
 * @param percent whether {@code batch} is a percentage of the targets, rather than a number of members
 * @param interval pause between waves
 * @param manual whether the rollout waits for an operator's promotion after the canaries
 * @param bySite whether each wave stays within one site
 * @param keepVersions the number of previous versions that members retain besides the desired and the stable one
 * @param extensions the options that have no field in the first stored format, by name; those with the value 0 are
 *     omitted
 */
public record Strategy(
        int canary,
        int batch,
        boolean percent,
        Duration interval,
        boolean manual,
        boolean bySite,
        Gate gate,
        int keepVersions,
        SortedMap<String, Long> extensions) {
    /** The name of {@link #bake} among the extensions. */
    public static final String BAKE = "bakeMillis";

    public Strategy {
        SortedMap<String, Long> used = new TreeMap<>(extensions);
        used.values().removeIf(value -> value == 0);
        extensions = Collections.unmodifiableSortedMap(used);
    }

    /** A strategy without extensions. */
    public Strategy(
            int canary,
            int batch,
            boolean percent,
            Duration interval,
            boolean manual,
            boolean bySite,
            Gate gate,
            int keepVersions) {
        this(canary, batch, percent, interval, manual, bySite, gate, keepVersions, new TreeMap<>());
    }

    /** The inverse of {@link #values}. Every name that has no component of its own becomes an extension. */
    public static Strategy of(Map<String, Long> values, int keepVersions) {
        SortedMap<String, Long> rest = new TreeMap<>(values);
        ToIntFunction<String> take = name -> Math.toIntExact(Objects.requireNonNull(rest.remove(name), name));
        int percentage = take.applyAsInt("batchPercent");
        return new Strategy(
                take.applyAsInt("canary"),
                take.applyAsInt("batch") + percentage,
                percentage > 0,
                Duration.ofMillis(take.applyAsInt("intervalMillis")),
                take.applyAsInt("manualPromotion") != 0,
                take.applyAsInt("bySite") != 0,
                new Gate(
                        Duration.ofMillis(take.applyAsInt("minHealthyMillis")),
                        Duration.ofMillis(take.applyAsInt("healthTimeoutMillis")),
                        take.applyAsInt("maxFailures"),
                        take.applyAsInt("pauseOnFailure") == 0,
                        take.applyAsInt("minReachablePercent")),
                keepVersions,
                rest);
    }

    /** The values of the rollout options, by their names in the admin API. */
    public Map<String, Long> values() {
        Map<String, Long> values = new TreeMap<>(extensions);
        values.put("canary", (long) canary);
        values.put(percent ? "batchPercent" : "batch", (long) batch);
        values.put("intervalMillis", interval.toMillis());
        values.put("manualPromotion", manual ? 1L : 0L);
        values.put("bySite", bySite ? 1L : 0L);
        values.put("minHealthyMillis", gate.minHealthy.toMillis());
        values.put("healthTimeoutMillis", gate.healthTimeout.toMillis());
        values.put("maxFailures", (long) gate.maxFailures);
        values.put("pauseOnFailure", gate.rollsBack ? 0L : 1L);
        values.put("minReachablePercent", (long) gate.minReachable);
        return values;
    }

    /**
     * The conditions under which a rollout continues.
     *
     * @param minHealthy how long a health check must pass without interruption
     * @param healthTimeout the time after the activation hook during which failed checks do not fail the member
     * @param maxFailures the number of members that may fail without stopping the rollout
     * @param rollsBack whether a rollout that stops is rolled back, rather than paused
     * @param minReachable share of the known targets that must respond, in percent
     */
    public record Gate(
            Duration minHealthy, Duration healthTimeout, int maxFailures, boolean rollsBack, int minReachable) {
        /** Whether enough of the known targets respond. */
        public boolean enoughRespond(int responding, int known) {
            return 100L * responding >= (long) minReachable * known;
        }
    }

    /** The maximum size of a wave for the given number of targets; 0 for no limit. A percentage is rounded down, but not below one member. */
    public int waveSize(int targets) {
        return percent ? (int) Math.max(1, (long) targets * batch / 100) : batch;
    }

    public long extension(String name) {
        return extensions.getOrDefault(name, 0L);
    }

    public Strategy withExtension(String name, long value) {
        SortedMap<String, Long> all = new TreeMap<>(extensions);
        all.put(name, value);
        return new Strategy(canary, batch, percent, interval, manual, bySite, gate, keepVersions, all);
    }

    /** The time for which failures still count after the last wave. */
    public Duration bake() {
        return Duration.ofMillis(extension(BAKE));
    }
}
