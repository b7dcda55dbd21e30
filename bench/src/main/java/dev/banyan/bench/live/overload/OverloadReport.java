package dev.banyan.bench.live.overload;

import dev.banyan.bench.live.FigureTable;
import dev.banyan.bench.live.Machine;
import dev.banyan.server.cli.text.Format;
import java.util.List;

/**
 * The results of {@code bench overload}. The memory figures are the publisher's peaks.
 *
 * @param survived whether the publisher's process ran to the end, without running out of memory
 * @param heapBytesMax the heap in use, including garbage
 * @param keptBytesMax the live heap, that is, the heap in use after a garbage collection
 * @param sizeBytes the size of a message
 * @param policy the policy for slow subscribers
 */
public record OverloadReport(
        boolean survived,
        long heapBytesMax,
        long keptBytesMax,
        long directBytesMax,
        long heapLimitBytes,
        int children,
        int sizeBytes,
        String policy,
        List<Phase> phases,
        Machine machine) {
    public OverloadReport {
        phases = List.copyOf(phases);
    }

    /**
     * One phase.
     *
     * @param name describes how the publisher's children in the tree behave in this phase
     * @param childrenLeft the children that were still attached at the end of the phase
     */
    public record Phase(
            String name,
            double publishedPerSecond,
            int childrenLeft,
            long heapBytesMax,
            long keptBytesMax,
            long directBytesMax) {}

    /** Returns the report as text. */
    public List<String> lines() {
        return new FigureTable<>(phases)
                .text("children", Phase::name)
                .decimal("msg/s", 0, Phase::publishedPerSecond)
                .figure("attached", Phase::childrenLeft)
                .formatted("max heap", Phase::heapBytesMax, Format::bytes)
                .formatted("max live heap", Phase::keptBytesMax, Format::bytes)
                .formatted("max direct", Phase::directBytesMax, Format::bytes)
                .lines();
    }
}
