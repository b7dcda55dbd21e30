package dev.banyan.bench.live.node;

import dev.banyan.bench.live.BenchException;
import dev.banyan.bench.live.Programs;
import dev.banyan.bench.live.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What the JDK's {@code jcmd} tells of another JVM. It makes that one work, so it comes after everything else. */
public final class JvmTools {
    private static final Pattern TOTAL = Pattern.compile("(?m)^Total\\s+\\d+\\s+(\\d+)");
    private static final Pattern CLASSES =
            Pattern.compile("(?m)^java\\.cls\\.(loadedClasses|sharedLoadedClasses)=(\\d+)");
    private static final Pattern UNLOADED =
            Pattern.compile("(?m)^java\\.cls\\.(unloadedClasses|sharedUnloadedClasses)=(\\d+)");
    /** As JDK 17 writes it, in hexadecimal, and as later ones do. */
    private static final Pattern THREAD = Pattern.compile("(?m)^\"(.*)\" .*\\bnid=(0x[0-9a-f]+|\\d+)");

    /** A line of {@code VM.class_hierarchy}. */
    private static final Pattern CLUSTER_CLASS =
            Pattern.compile("(?m)^[-| ]*org\\.apache\\.pekko\\.(remote|cluster)\\.");

    private final Path jcmd = Programs.ofJdk("jcmd");

    /** Bytes of the objects that are in use; collects garbage first. Empty without a {@code jcmd}. */
    public Optional<Long> liveHeapBytes(long pid) {
        return ask(pid, "GC.class_histogram").map(told -> {
            Matcher total = TOTAL.matcher(told);
            if (!total.find()) {
                throw new BenchException("jcmd reported no heap total for process " + pid);
            }
            return Long.parseLong(total.group(1));
        });
    }

    /** Classes that are loaded. Empty without a {@code jcmd}. */
    Optional<Long> loadedClasses(long pid) {
        return ask(pid, "PerfCounter.print").map(told -> sum(CLASSES, told) - sum(UNLOADED, told));
    }

    /** Loaded classes of Pekko Remote and Pekko Cluster. Empty without a {@code jcmd}. */
    Optional<Long> clusterClasses(long pid) {
        return ask(pid, "VM.class_hierarchy").map(JvmTools::countClusterClasses);
    }

    /** @throws BenchException if the text is not a class hierarchy, in which no class could be found */
    static long countClusterClasses(String hierarchy) {
        if (!hierarchy.contains("java.lang.Object")) {
            throw new BenchException("jcmd reported no class hierarchy: " + hierarchy.strip());
        }
        return CLUSTER_CLASS.matcher(hierarchy).results().count();
    }

    private static long sum(Pattern counters, String told) {
        return counters.matcher(told)
                .results()
                .mapToLong(counter -> Long.parseLong(counter.group(2)))
                .sum();
    }

    /** Names of threads by the numbers that the system gave them; empty without a {@code jcmd}. */
    Map<Long, String> threadNames(long pid) {
        return ask(pid, "Thread.print").map(JvmTools::names).orElse(Map.of());
    }

    static Map<Long, String> names(String threads) {
        Map<Long, String> names = new TreeMap<>();
        THREAD.matcher(threads).results().forEach(thread -> names.put(Long.decode(thread.group(2)), thread.group(1)));
        return names;
    }

    private Optional<String> ask(long pid, String question) {
        return Files.isExecutable(jcmd)
                ? Optional.of(Shell.run(jcmd.toString(), Long.toString(pid), question))
                : Optional.empty();
    }
}
