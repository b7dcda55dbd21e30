package dev.banyan.bench.live.fanout;

import java.time.Duration;

/**
 * How long messages flow before something is measured.
 *
 * @param compilersRestMax most time that the first round of a contestant waits, before all else, until its compilers rest; 0 = it does not wait
 * @param first before the first window of a contestant
 * @param later before each later window: the processes are the same
 * @param ratePerSecond messages per second during the first warm-up; 0 for the rate of the measurement
 */
public record WarmUps(Duration compilersRestMax, Duration first, Duration later, long ratePerSecond) {}
