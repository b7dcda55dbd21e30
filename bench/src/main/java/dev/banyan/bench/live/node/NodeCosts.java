package dev.banyan.bench.live.node;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.banyan.bench.live.Summary;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The footprint of one contestant's members. A figure is null if the contestant failed, or if the system or JVM does not report it.
 *
 * @param firstStartSeconds from the start of the first process until it was a member; null for edge nodes, which join a running core node
 * @param startSeconds the same for the processes that joined an existing member; null if there are none
 * @param startCpuSeconds the CPU time of a process until it was a member
 * @param idleCpuPercent in percent of one CPU
 * @param wakeUpsPerSecond voluntary context switches of all threads of an idle member
 * @param liveHeapBytes the heap in use after a garbage collection
 * @param clusterClasses the loaded classes of Pekko Remote and Pekko Cluster
 * @param busiestThreads the thread pools of the last member, by descending wake-ups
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
