package dev.banyan.overlay.files.transfers;

import dev.banyan.overlay.base.platform.ProcFiles;
import java.util.function.LongSupplier;

/** Tells whether one thread has had to wait for a CPU, according to the Linux scheduler. Used by that thread only. */
final class CpuWait {
    /** The file below /proc with three fields: the time on a CPU, the time on a run queue, and the number of time slices. */
    private static final String SCHEDSTAT_FILE = "thread-self/schedstat";

    /** A thread is starved if its wait for a CPU exceeds the elapsed time divided by this number. */
    private static final int STARVATION_DIVISOR = 8;

    private final LongSupplier nanoClock;
    private final LongSupplier waitedNanos;
    private boolean sampled;
    private long lastNanos;
    private long lastWaitedNanos;

    CpuWait() {
        this(System::nanoTime, CpuWait::readWaitedNanos);
    }

    CpuWait(LongSupplier nanoClock, LongSupplier waitedNanos) {
        this.nanoClock = nanoClock;
        this.waitedNanos = waitedNanos;
    }

    /** Whether the thread was starved since the previous call. False for the first call and on non-Linux systems. */
    boolean wasStarved() {
        long now = nanoClock.getAsLong();
        long waited = waitedNanos.getAsLong();
        boolean starved = sampled && STARVATION_DIVISOR * (waited - lastWaitedNanos) > now - lastNanos;
        sampled = true;
        lastNanos = now;
        lastWaitedNanos = waited;
        return starved;
    }

    private static long readWaitedNanos() {
        try {
            return Long.parseLong(ProcFiles.read(SCHEDSTAT_FILE).orElse("").split(" ", -1)[1]);
        } catch (NumberFormatException | IndexOutOfBoundsException unavailable) {
            return 0;
        }
    }
}
