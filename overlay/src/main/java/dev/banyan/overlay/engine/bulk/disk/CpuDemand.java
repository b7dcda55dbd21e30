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
    private static final Set<Path> DISK_THREADS = ConcurrentHashMap.newKeySet();

    private final Map<Path, Long> initialNanos = new HashMap<>();

    private CpuDemand(Collection<Path> threads) {
        threads.forEach(thread -> initialNanos.put(thread, read(thread)));
    }

    /** Starts to measure the calling thread. */
    public static CpuDemand ofCurrentThread() {
        return new CpuDemand(currentThread().stream().toList());
    }

    /** Starts to measure the current threads of all {@link DiskPool}s. */
    public static CpuDemand ofDiskThreads() {
        return new CpuDemand(DISK_THREADS);
    }

    /**
     * Runs the body of a {@link DiskPool} thread, and registers the thread for {@link #ofDiskThreads} until the body
     * ends.
     */
    static void runDiskThread(Runnable body) {
        Optional<Path> thread = currentThread();
        thread.ifPresent(DISK_THREADS::add);
        try {
            body.run();
        } finally {
            thread.ifPresent(DISK_THREADS::remove);
        }
    }

    /** Returns the time that the threads together have run or waited for a CPU since the measurement began. */
    public long nanos() {
        return initialNanos.entrySet().stream()
                .mapToLong(thread -> Math.max(0, read(thread.getKey()) - thread.getValue()))
                .sum();
    }

    private static Optional<Path> currentThread() {
        try {
            Optional<Path> statistics = ProcFiles.path("thread-self/schedstat");
            return statistics.isEmpty()
                    ? statistics
                    : Optional.of(statistics.get().toRealPath());
        } catch (IOException unavailable) {
            return Optional.empty();
        }
    }

    private static long read(Path statistics) {
        try {
            String[] fields = Files.readString(statistics).split(" ", -1);
            return Long.parseLong(fields[0]) + Long.parseLong(fields[1]);
        } catch (IOException | NumberFormatException | IndexOutOfBoundsException unavailable) {
            return 0;
        }
    }
}
