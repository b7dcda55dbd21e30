package dev.banyan.bench.live.node;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What the threads of a process have done, as Linux tells it in {@code /proc}. The process does not notice that somebody looks.
 *
 * @param atNanos {@link System#nanoTime} when they were looked at
 * @param threads by the numbers that the system gave them
 */
public record ProcessWork(long atNanos, Map<Long, ThreadWork> threads) {
    private static final String WAKE_UPS = "voluntary_ctxt_switches:";
    private static final String RESIDENT = "VmRSS:";
    private static final int KILOBYTE = 1024;

    /** Looks at a process; empty where the system does not show its threads. */
    static Optional<ProcessWork> of(long pid) {
        Path tasks = Path.of("/proc", Long.toString(pid), "task");
        if (!Files.isReadable(tasks.resolve(Long.toString(pid)).resolve("schedstat"))) {
            return Optional.empty();
        }
        Map<Long, ThreadWork> threads = new TreeMap<>();
        try (Stream<Path> all = Files.list(tasks)) {
            for (Path thread : all.toList()) {
                read(thread).ifPresent(work -> threads.put(Long.valueOf(String.valueOf(thread.getFileName())), work));
            }
        } catch (IOException | UncheckedIOException e) {
            return Optional.empty(); // it has ended
        }
        return Optional.of(new ProcessWork(System.nanoTime(), threads));
    }

    private static Optional<ThreadWork> read(Path thread) {
        try {
            String times = Files.readString(thread.resolve("schedstat"));
            return Optional.of(new ThreadWork(
                    Long.parseLong(times.substring(0, times.indexOf(' '))), field(thread.resolve("status"), WAKE_UPS)));
        } catch (IOException e) {
            return Optional.empty(); // it has ended
        }
    }

    private static long field(Path status, String name) throws IOException {
        try (Stream<String> lines = Files.lines(status)) {
            return lines.filter(line -> line.startsWith(name))
                    .mapToLong(line -> Long.parseLong(
                            line.substring(name.length()).replace("kB", "").strip()))
                    .findFirst()
                    .orElse(0);
        }
    }

    /** Bytes of memory that a process has at the moment; empty where the system does not tell. */
    public static Optional<Long> residentBytes(long pid) {
        try {
            return Optional.of(KILOBYTE * field(Path.of("/proc", Long.toString(pid), "status"), RESIDENT));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** All threads together; those that have ended count no more. */
    ThreadWork total() {
        return threads.values().stream().reduce(ThreadWork.NONE, ThreadWork::plus);
    }

    /** What each thread did since an earlier look. */
    Map<Long, ThreadWork> since(ProcessWork earlier) {
        Map<Long, ThreadWork> done = new TreeMap<>();
        threads.forEach(
                (thread, work) -> done.put(thread, work.since(earlier.threads.getOrDefault(thread, ThreadWork.NONE))));
        return done;
    }
}
