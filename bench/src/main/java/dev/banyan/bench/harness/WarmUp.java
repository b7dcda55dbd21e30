package dev.banyan.bench.harness;

import java.time.Duration;
import java.util.List;

/** Detects when JIT compilation has settled in the worker JVMs of a benchmark, which must be under load. */
public final class WarmUp {
    /** Compilation has settled when it takes at most this share of the workers' CPU time. */
    private static final double COMPILING_SHARE_MAX = 0.05;

    private static final Duration STEP = Duration.ofSeconds(2);

    /** One quiet step is not enough: a large method takes seconds to compile, and that time is counted only when the compilation ends. */
    private static final int QUIET_STEPS_MIN = 3;

    private WarmUp() {}

    /** Waits until compilation has settled, or until the given time has passed. */
    public static void awaitSettled(List<? extends Worker<?>> workers, Duration atMost) {
        List<Reading<Boolean>> before = readings(workers);
        int quietSteps = 0;
        for (long step = 0; step < atMost.dividedBy(STEP) && quietSteps < QUIET_STEPS_MIN; step++) {
            Pause.of(STEP);
            List<Reading<Boolean>> now = readings(workers);
            quietSteps = isSettled(before, now) ? quietSteps + 1 : 0;
            before = now;
        }
    }

    /** Returns whether compilation was negligible between two {@link #readings}. */
    public static boolean isSettled(List<Reading<Boolean>> before, List<Reading<Boolean>> now) {
        double compilingSeconds = 0;
        double cpuSeconds = 0;
        for (int i = 0; i < now.size(); i++) {
            compilingSeconds += now.get(i).compilingSecondsSince(before.get(i));
            cpuSeconds += now.get(i).cpuSecondsSince(before.get(i));
        }
        return compilingSeconds <= COMPILING_SHARE_MAX * cpuSeconds;
    }

    public static List<Reading<Boolean>> readings(List<? extends Worker<?>> workers) {
        return workers.stream().map(Worker::reading).toList();
    }
}
