package dev.banyan.bench.live.node;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.banyan.bench.live.Summary;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the members of one contestant cost. Figures are null if it failed, and where this system or this JVM does not tell them.
 *
 * @param firstStartSeconds from the start of the first process until it was a member; null for edge nodes, which all join
 * @param startSeconds the same of the processes that joined; null if there is none
 * @param startCpuSeconds processor time of each process until it was a member
 * @param idleCpuPercent of one processor, that an idle member takes
 * @param wakeUpsPerSecond how often its threads had to be woken
 * @param residentBytes memory of its process
 * @param liveHeapBytes objects in use, without garbage
 * @param loadedClasses classes that its JVM has loaded
 * @param clusterClasses those of them that belong to Pekko Remote or Pekko Cluster
 * @param threads that its process has
 * @param busiestThreads those of the member that joined last, the most often woken first
 * @param failures why it failed, or why it did not take part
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

    /**
     * Threads of the same kind.
     *
     * @param name without their numbers
     * @param count how many there are
     */
    public record Threads(String name, int count, double wakeUpsPerSecond, double cpuPercent) {}

    static NodeCosts failed(String why) {
        return new NodeCosts(null, null, null, null, null, null, null, null, null, null, List.of(), List.of(why));
    }
}
