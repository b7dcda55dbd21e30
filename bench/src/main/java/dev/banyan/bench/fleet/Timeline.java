package dev.banyan.bench.fleet;

import dev.banyan.bench.harness.ProcessUsage;
import dev.banyan.bench.live.Summary;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Records the fleet's CPU use, attached nodes and sockets over time. Not thread-safe. */
final class Timeline {
    /** The operating system counts CPU time in steps of 10 ms, so shorter intervals would be noisy. */
    private static final double CPU_INTERVAL_SECONDS_MIN = 0.9;

    private final long startNanos = System.nanoTime();
    private final Map<Long, Duration> cpuByPid = new HashMap<>();
    private final List<FleetReport.Cpu> cpu = new ArrayList<>();
    private final List<FleetReport.Census> census = new ArrayList<>();
    private final Map<String, Integer> socketPeaks = new TreeMap<>();
    private double lastSampleSeconds;
    private double cpuSecondsAtLastSample;

    /** Returns the seconds since the start of the run. */
    double elapsedSeconds() {
        return (System.nanoTime() - startNanos) / 1e9;
    }

    /** Records a CPU sample if one is due, and returns the total CPU seconds, including ended processes. */
    double sampleCpu(List<Long> pids) {
        pids.forEach(pid -> cpuByPid.merge(pid, ProcessUsage.cpu(pid), (a, b) -> a.compareTo(b) > 0 ? a : b));
        double total = cpuByPid.values().stream().mapToLong(Duration::toMillis).sum() / 1e3;
        double now = elapsedSeconds();
        if (now - lastSampleSeconds >= CPU_INTERVAL_SECONDS_MIN) {
            cpu.add(new FleetReport.Cpu(
                    Summary.round(now, 1),
                    Summary.round((total - cpuSecondsAtLastSample) / (now - lastSampleSeconds), 2)));
            lastSampleSeconds = now;
            cpuSecondsAtLastSample = total;
        }
        return total;
    }

    void add(Snapshot snapshot) {
        Collection<Long> treeSizes =
                snapshot.treeSizes(snapshot.nodes().keySet()).values();
        Collection<NodeSample> samples = snapshot.nodes().values();
        census.add(new FleetReport.Census(
                Summary.round(elapsedSeconds(), 1),
                samples.size(),
                treeSizes.stream().mapToInt(Long::intValue).sum(),
                treeSizes.stream().mapToInt(Long::intValue).max().orElse(0),
                samples.stream().mapToInt(sample -> sample.sockets().open()).sum()));
        samples.forEach(
                sample -> socketPeaks.merge(sample.name(), sample.sockets().peak(), Math::max));
    }

    /** Returns the node, among these, with the highest peak of open sockets; empty if none was sampled. */
    Optional<FleetReport.Peak> socketPeak(List<String> nodes) {
        return nodes.stream()
                .filter(socketPeaks::containsKey)
                .map(node -> new FleetReport.Peak(node, socketPeaks.getOrDefault(node, 0)))
                .max(Comparator.comparingInt(FleetReport.Peak::sockets));
    }

    List<FleetReport.Cpu> cpu() {
        return List.copyOf(cpu);
    }

    List<FleetReport.Census> census() {
        return List.copyOf(census);
    }
}
