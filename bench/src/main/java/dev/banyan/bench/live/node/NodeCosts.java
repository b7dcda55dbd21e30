package dev.banyan.bench.live.node;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.banyan.bench.live.Summary;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The start time and resource use of the nodes (processes) of one contestant (a compared system). A figure is null if
 * the contestant failed, or if the operating system or JVM does not report it.
 *
 * @param firstStartSeconds the first node's time to start; null for edge nodes, which join a running core node
 * @param startSeconds the time to start and join, for the nodes that joined an existing cluster; null if there are none
 * @param startCpuSeconds the CPU time that a node used until it had joined
 * @param idleCpuPercent the CPU use of an idle node, in percent of one CPU
 * @param wakeUpsPerSecond voluntary context switches of all threads of an idle node
 * @param liveHeapBytes the heap in use after a garbage collection
 * @param clusterClasses the number of loaded classes of Pekko Remote and Pekko Cluster
 * @param busiestThreads the thread pools of the node that started last, in descending order of wake-ups
 * @param failures why the contestant failed or was skipped
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record NodeCosts(
        @Nullable Double firstStartSeconds,
        @Nullable Summary startSeconds,
        @Nullable Summary startCpuSeconds,
        @Nullable Summary idleCpuPercent,
        @Nullable Summary wakeUpsPerSecond,
        @Nullable Summary residentBytes,
        @Nullable Summary liveHeapBytes,
        @Nullable Summary loadedClasses,
        @Nullable Summary clusterClasses,
        @Nullable Summary threads,
        List<Threads> busiestThreads,
        List<String> failures) {
    public NodeCosts {
        busiestThreads = List.copyOf(busiestThreads);
        failures = List.copyOf(failures);
    }

    /** The threads of one pool, whose names differ only in a number. */
    public record Threads(String name, int count, double wakeUpsPerSecond, double cpuPercent) {}

    static NodeCosts failed(String why) {
        return new NodeCosts(null, null, null, null, null, null, null, null, null, null, List.of(), List.of(why));
    }
}
