package dev.banyan.bench.live.node;

import dev.banyan.bench.harness.ProcessUsage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The counters of a process's threads, read from {@code /proc} without disturbing the process.
 *
 * @param atNanos the {@link System#nanoTime} of the reading
 * @param threads by the operating system's thread ID
 */
record ProcessCounters(long atNanos, Map<Long, ThreadCounters> threads) {
    private static final String WAKE_UPS_FIELD = "voluntary_ctxt_switches:";

    /** Reads the counters; empty if the process has exited or the system does not report threads. */
    static Optional<ProcessCounters> of(long pid) {
        Path tasks = Path.of("/proc", Long.toString(pid), "task");
        if (!Files.isReadable(tasks.resolve(Long.toString(pid)).resolve("schedstat"))) {
            return Optional.empty();
        }
        Map<Long, ThreadCounters> threads = new TreeMap<>();
        try (Stream<Path> all = Files.list(tasks)) {
            for (Path thread : all.toList()) {
                read(thread)
                        .ifPresent(
                                counters -> threads.put(Long.valueOf(String.valueOf(thread.getFileName())), counters));
            }
        } catch (IOException | UncheckedIOException e) {
            return Optional.empty(); // the process has ended
        }
        return Optional.of(new ProcessCounters(System.nanoTime(), threads));
    }

    private static Optional<ThreadCounters> read(Path thread) {
        try {
            String times = Files.readString(thread.resolve("schedstat"));
            long cpuNanos = Long.parseLong(times.substring(0, times.indexOf(' ')));
            return ProcessUsage.procField(thread.resolve("status"), WAKE_UPS_FIELD)
                    .map(wakeUps -> new ThreadCounters(cpuNanos, wakeUps));
        } catch (IOException e) {
            return Optional.empty(); // the thread has ended
        }
    }

    /** Returns the sum over the threads that were alive at this reading. */
    ThreadCounters total() {
        return threads.values().stream().reduce(ThreadCounters.NONE, ThreadCounters::plus);
    }

    /** Returns the growth of each thread's counters since an earlier reading. */
    Map<Long, ThreadCounters> since(ProcessCounters earlier) {
        Map<Long, ThreadCounters> deltas = new TreeMap<>();
        threads.forEach((thread, counters) ->
                deltas.put(thread, counters.since(earlier.threads.getOrDefault(thread, ThreadCounters.NONE))));
        return deltas;
    }
}
