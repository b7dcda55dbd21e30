package dev.banyan.bench.simulate;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The quality of the tree over time, from samples of its mean delay. */
final class Convergence {
    /** The fraction of the final quality that counts as converged. Quality is the inverse of the mean delay. */
    private static final double CONVERGED_QUALITY = 0.95;

    private static final int SAMPLES_MAX = 200;
    private static final long INTERVAL_SECONDS_MIN = 2;

    /** The number of members in the tree, and their mean delay from the source, at a point in simulated time. */
    record Sample(long second, int joined, double meanDelayNanos) {}

    private final SimulationPlan plan;
    private final long intervalSeconds;
    private final List<Sample> samples = new ArrayList<>();

    Convergence(SimulationPlan plan) {
        this.plan = plan;
        this.intervalSeconds = Math.max(INTERVAL_SECONDS_MIN, plan.duration().toSeconds() / SAMPLES_MAX);
    }

    boolean isSampleDue(long second) {
        return second % intervalSeconds == 0 && second <= plan.duration().toSeconds();
    }

    void addSample(long second, PathQuality quality) {
        samples.add(new Sample(second, quality.reachedCount(), quality.meanDelayNanos()));
    }

    List<Sample> samples() {
        return List.copyOf(samples);
    }

    /**
     * Returns the time from the end of the joins until the tree stays converged, at the resolution of the samples; null
     * if it does not converge before the last sample.
     */
    @Nullable
    BigDecimal secondsToFinalQuality() {
        if (samples.isEmpty()) {
            return null;
        }
        double delayMax = samples.getLast().meanDelayNanos() / CONVERGED_QUALITY;
        double joinsEndSecond = plan.joinNanos() / 1e9;
        double convergedSecond = joinsEndSecond;
        for (Sample sample : samples) {
            boolean allJoined = sample.joined() == plan.members();
            if (sample.second() >= joinsEndSecond && !(allJoined && sample.meanDelayNanos() <= delayMax)) {
                convergedSecond = sample.second() + intervalSeconds;
            }
        }
        return convergedSecond > samples.getLast().second() ? null : Rounded.of(convergedSecond - joinsEndSecond);
    }
}
