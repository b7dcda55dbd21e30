package dev.banyan.overlay.engine.bulk.disk;

import dev.banyan.overlay.base.platform.ProcFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Measures how long threads run or wait for a CPU, according to the Linux scheduler. The result is 0 on other systems.
 * Thread-safe.
 */
public final class CpuDemand {
    /** The {@code schedstat} files in {@code /proc} of the live threads of all {@link DiskPool}s in this JVM. */
    private static final Set<Path> DISK_THREAD_SCHEDSTATS = ConcurrentHashMap.newKeySet();

    private final Map<Path, Long> initialNanos = new HashMap<>();

    private CpuDemand(Collection<Path> schedstats) {
        schedstats.forEach(schedstat -> initialNanos.put(schedstat, readDemandNanos(schedstat)));
    }

    /** Starts to measure the calling thread. */
    public static CpuDemand ofCurrentThread() {
        return new CpuDemand(currentThreadSchedstat().stream().toList());
    }

    /** Starts to measure the current threads of all {@link DiskPool}s. */
    public static CpuDemand ofDiskThreads() {
        return new CpuDemand(DISK_THREAD_SCHEDSTATS);
    }

    /**
     * Runs the body of a {@link DiskPool} thread, and registers the thread for {@link #ofDiskThreads} until the body
     * ends.
     */
    static void runDiskThread(Runnable body) {
        Optional<Path> schedstat = currentThreadSchedstat();
        schedstat.ifPresent(DISK_THREAD_SCHEDSTATS::add);
        try {
            body.run();
        } finally {
            schedstat.ifPresent(DISK_THREAD_SCHEDSTATS::remove);
        }
    }

    /** Returns the time that the threads together have run or waited for a CPU since the measurement began. */
    public long nanos() {
        return initialNanos.entrySet().stream()
                .mapToLong(schedstat -> Math.max(0, readDemandNanos(schedstat.getKey()) - schedstat.getValue()))
                .sum();
    }

    private static Optional<Path> currentThreadSchedstat() {
        try {
            Optional<Path> statistics = ProcFiles.path("thread-self/schedstat");
            return statistics.isEmpty()
                    ? statistics
                    : Optional.of(statistics.get().toRealPath());
        } catch (IOException unavailable) {
            return Optional.empty();
        }
    }

    private static long readDemandNanos(Path statistics) {
        try {
            String[] fields = Files.readString(statistics).split(" ", -1);
            return Long.parseLong(fields[0]) + Long.parseLong(fields[1]);
        } catch (IOException | NumberFormatException | IndexOutOfBoundsException unavailable) {
            return 0;
        }
    }
}
