package dev.banyan.bench.options;

import java.time.Duration;

/** The options of a benchmark: a record that {@link RecordOptions} can bind. */
public interface BenchOptions {
    /** Estimates the duration of the benchmark on two idle CPUs, from the times of earlier runs. */
    Duration expectedTime();

    /** Converts seconds to a duration, rounded to milliseconds. */
    static Duration ofSeconds(double seconds) {
        return Duration.ofMillis(Math.round(seconds * 1e3));
    }
}
