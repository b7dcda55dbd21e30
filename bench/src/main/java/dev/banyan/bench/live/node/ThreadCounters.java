package dev.banyan.bench.live.node;

/**
 * The counters of one thread, or a sum or difference of such counters.
 *
 * @param wakeUps voluntary context switches, each of which requires a later wake-up
 */
record ThreadCounters(long cpuNanos, long wakeUps) {
    static final ThreadCounters NONE = new ThreadCounters(0, 0);

    ThreadCounters since(ThreadCounters earlier) {
        return new ThreadCounters(cpuNanos - earlier.cpuNanos, wakeUps - earlier.wakeUps);
    }

    ThreadCounters plus(ThreadCounters other) {
        return new ThreadCounters(cpuNanos + other.cpuNanos, wakeUps + other.wakeUps);
    }
}
