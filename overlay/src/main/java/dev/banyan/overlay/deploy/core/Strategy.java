package dev.banyan.overlay.deploy.core;

import java.time.Duration;

/**
 * The options of a rollout.
 *
 * @param canary members that must be healthy before any other is activated
 * @param batch maximum size of a wave, in members or percent; 0 for no limit
 * @param interval pause between waves
 * @param manual whether the rollout waits for a promotion after the canaries
 * @param bySite whether each wave stays within one site
 * @param keepVersions previous versions that members retain besides the desired and the stable one
 * @param bake how long the members are watched after the last wave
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
        Duration bake) {
    /** A strategy that ends with the last wave. */
    public Strategy(
            int canary,
            int batch,
            boolean percent,
            Duration interval,
            boolean manual,
            boolean bySite,
            Gate gate,
            int keepVersions) {
        this(canary, batch, percent, interval, manual, bySite, gate, keepVersions, Duration.ZERO);
    }

    /**
     * The conditions under which a rollout continues.
     *
     * @param minHealthy how long a health check must pass without interruption
     * @param healthTimeout time after the hook within which that period must begin
     * @param maxFailures members that may fail without stopping the rollout
     * @param rollsBack whether a rollout that stops is rolled back, rather than paused
     * @param minReachable share of the known targets that must respond, in percent
     */
    public record Gate(
            Duration minHealthy, Duration healthTimeout, int maxFailures, boolean rollsBack, int minReachable) {
        /** Whether enough of the known targets respond. */
        public boolean isReachable(int responding, int known) {
            return 100L * responding >= (long) minReachable * known;
        }
    }

    /** The maximum size of a wave among that many targets; 0 for no limit. A percentage is rounded down, but not below one member. */
    public int waveSize(int targets) {
        return percent ? (int) Math.max(1, (long) targets * batch / 100) : batch;
    }

    public Strategy withBake(Duration time) {
        return new Strategy(canary, batch, percent, interval, manual, bySite, gate, keepVersions, time);
    }
}
