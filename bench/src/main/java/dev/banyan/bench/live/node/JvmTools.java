package dev.banyan.bench.live.node;

import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.harness.Programs;
import dev.banyan.bench.harness.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Inspects another JVM with {@code jcmd}. That puts load on the JVM, so other measurements must come first. */
public final class JvmTools {
    private static final Pattern TOTAL = Pattern.compile("(?m)^Total\\s+\\d+\\s+(\\d+)");
    private static final Pattern LOADED =
            Pattern.compile("(?m)^java\\.cls\\.(loadedClasses|sharedLoadedClasses)=(\\d+)");
    private static final Pattern UNLOADED =
            Pattern.compile("(?m)^java\\.cls\\.(unloadedClasses|sharedUnloadedClasses)=(\\d+)");
    /** A line of {@code Thread.print}. The groups are the thread's name and its ID in the operating system. */
    private static final Pattern THREAD = Pattern.compile("(?m)^\"(.*)\" .*\\bnid=(\\d+)");

    /** A line of {@code VM.class_hierarchy} that names a class of Pekko Remote or Pekko Cluster. */
    private static final Pattern CLUSTER_CLASS =
            Pattern.compile("(?m)^[-| ]*org\\.apache\\.pekko\\.(remote|cluster)\\.");

    private final Path jcmd = Programs.jdkTool("jcmd");

    /** Forces a garbage collection, and returns the size of the live objects. Empty without a {@code jcmd}. */
    public Optional<Long> liveHeapBytes(long pid) {
        return runJcmd(pid, "GC.class_histogram").map(output -> {
            Matcher total = TOTAL.matcher(output);
            if (!total.find()) {
                throw new BenchException("jcmd reported no heap total for process " + pid);
            }
            return Long.parseLong(total.group(1));
        });
    }

    /** Returns the number of loaded classes. Empty without a {@code jcmd}. */
    Optional<Long> loadedClasses(long pid) {
        return runJcmd(pid, "PerfCounter.print").map(output -> sum(LOADED, output) - sum(UNLOADED, output));
    }

    /** Returns the number of loaded classes of Pekko Remote and Pekko Cluster. Empty without a {@code jcmd}. */
    Optional<Long> clusterClasses(long pid) {
        return runJcmd(pid, "VM.class_hierarchy").map(JvmTools::countClusterClasses);
    }

    /** @throws BenchException if the text is not a class hierarchy, which would otherwise give a false count of 0 */
    static long countClusterClasses(String hierarchy) {
        if (!hierarchy.contains("java.lang.Object")) {
            throw new BenchException("jcmd reported no class hierarchy: " + hierarchy.strip());
        }
        return CLUSTER_CLASS.matcher(hierarchy).results().count();
    }

    private static long sum(Pattern counters, String output) {
        return counters.matcher(output)
                .results()
                .mapToLong(counter -> Long.parseLong(counter.group(2)))
                .sum();
    }

    /** Thread names by the operating system's thread ID. Empty without a {@code jcmd}. */
    Map<Long, String> threadNames(long pid) {
        return runJcmd(pid, "Thread.print").map(JvmTools::parseThreadNames).orElse(Map.of());
    }

    static Map<Long, String> parseThreadNames(String threadDump) {
        Map<Long, String> names = new TreeMap<>();
        THREAD.matcher(threadDump)
                .results()
                .forEach(thread -> names.put(Long.valueOf(thread.group(2)), thread.group(1)));
        return names;
    }

    private Optional<String> runJcmd(long pid, String command) {
        return Files.isExecutable(jcmd)
                ? Optional.of(Shell.run(jcmd.toString(), Long.toString(pid), command))
                : Optional.empty();
    }
}
