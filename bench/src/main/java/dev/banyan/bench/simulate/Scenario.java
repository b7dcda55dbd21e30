package dev.banyan.bench.simulate;

import java.time.Duration;
import java.util.Locale;

/** The faults that a simulation injects after its group has formed. The source never fails. */
public enum Scenario {
    NONE(0, Duration.ZERO),
    /** Five rounds, 100 s apart; in each, 16 members go silent within 10 s (the schedule of NICE's paper). */
    CHURN(0, Duration.ofSeconds(500)),
    /** A tenth of the members die at once. */
    CRASH_10(0.1, Duration.ofMinutes(2)),
    /** Three tenths of the members die at once. */
    CRASH_30(0.3, Duration.ofMinutes(2)),
    /** Half of the members die at once. */
    CRASH_50(0.5, Duration.ofMinutes(2)),
    /** All members join within 10 s, and there are no faults. */
    JOIN_STORM(0, Duration.ZERO),
    /** Half of the members cannot reach the other half for 60 s. */
    PARTITION(0, Duration.ofMinutes(3));

    static final int CHURN_ROUNDS = 5;
    static final int CHURN_FAILURES_PER_ROUND = 16;

    private final double crashFraction;
    private final Duration faultTime;

    Scenario(double crashFraction, Duration faultTime) {
        this.crashFraction = crashFraction;
        this.faultTime = faultTime;
    }

    /** Returns the fraction of the members that crash at once. */
    double crashFraction() {
        return crashFraction;
    }

    /** Returns the virtual duration of the faults and the recovery. */
    public Duration faultTime() {
        return faultTime;
    }

    int membersMin() {
        return this == CHURN ? CHURN_ROUNDS * CHURN_FAILURES_PER_ROUND + 2 : faultTime.isZero() ? 1 : 4;
    }

    /** Returns the name on the command line. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
