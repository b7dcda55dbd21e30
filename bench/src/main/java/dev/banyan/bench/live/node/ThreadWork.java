package dev.banyan.bench.live.node;

/**
 * The counters of one thread.
 *
 * @param wakeUps voluntary context switches, each of which requires a later wake-up
 */
record ThreadWork(long cpuNanos, long wakeUps) {
    static final ThreadWork NONE = new ThreadWork(0, 0);

    ThreadWork since(ThreadWork earlier) {
        return new ThreadWork(cpuNanos - earlier.cpuNanos, wakeUps - earlier.wakeUps);
    }

    ThreadWork plus(ThreadWork other) {
        return new ThreadWork(cpuNanos + other.cpuNanos, wakeUps + other.wakeUps);
    }
}
