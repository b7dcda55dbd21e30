package dev.banyan.bench.live.fanout;

import java.time.Duration;

/**
 * The warm-up load that precedes the measurements of a contestant, a system under test.
 *
 * @param jitWaitMax the longest wait for JIT compilation to settle, under load and before {@code first} begins; may be
 *     0
 * @param first the duration of the load before the first measurement with newly started processes
 * @param later the duration of the load before each later measurement with the same processes
 * @param ratePerSecond messages per second during the first warm-up; 0 for the rate of the measurement. If it is not 0,
 *     a warm-up of length {@code later} follows at the rate of the measurement
 */
public record WarmUps(Duration jitWaitMax, Duration first, Duration later, long ratePerSecond) {}
