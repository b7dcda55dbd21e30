package dev.banyan.bench.live.node;

import dev.banyan.bench.live.Summary;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The activity of an idle process during a measurement window.
 *
 * @param seconds the length of the window
 * @param threads each thread's activity, by the operating system's thread ID
 */
record IdleWindow(double seconds, Map<Long, ThreadCounters> threads) {
    private static final int SHOWN_POOLS = 12;
    private static final int DIGITS = 3;
    private static final double NANOS_PER_PERCENT_OF_SECOND = 1e7;
    private static final String UNKNOWN_THREAD_NAME = "exited or unnamed";
    private static final Pattern LAST_NUMBER = Pattern.compile("[-#]?\\d+(?=\\D*$)");

    static IdleWindow between(ProcessCounters begin, ProcessCounters end) {
        return new IdleWindow((end.atNanos() - begin.atNanos()) / 1e9, end.since(begin));
    }

    private ThreadCounters total() {
        return threads.values().stream().reduce(ThreadCounters.NONE, ThreadCounters::plus);
    }

    double cpuPercent() {
        return cpuPercent(total());
    }

    private double cpuPercent(ThreadCounters work) {
        return work.cpuNanos() / seconds / NANOS_PER_PERCENT_OF_SECOND;
    }

    double wakeUpsPerSecond() {
        return total().wakeUps() / seconds;
    }

    /** Returns the thread pools that woke most often, given the known thread names by ID. */
    List<NodeCosts.Threads> busiestPools(Map<Long, String> names) {
        Map<String, List<ThreadCounters>> pools = new TreeMap<>();
        threads.forEach((thread, work) -> pools.computeIfAbsent(
                        poolName(names.getOrDefault(thread, UNKNOWN_THREAD_NAME)), _ -> new ArrayList<>())
                .add(work));
        return pools.entrySet().stream()
                .map(pool -> summarizePool(pool.getKey(), pool.getValue()))
                .sorted(Comparator.comparingDouble(NodeCosts.Threads::wakeUpsPerSecond)
                        .reversed())
                .limit(SHOWN_POOLS)
                .toList();
    }

    private NodeCosts.Threads summarizePool(String name, List<ThreadCounters> all) {
        ThreadCounters work = all.stream().reduce(ThreadCounters.NONE, ThreadCounters::plus);
        return new NodeCosts.Threads(
                name,
                all.size(),
                Summary.round(work.wakeUps() / seconds, DIGITS),
                Summary.round(cpuPercent(work), DIGITS));
    }

    /** Removes the last number from a thread's name, which leaves the name of its pool. */
    static String poolName(String name) {
        return LAST_NUMBER.matcher(name).replaceFirst("");
    }
}
