package dev.banyan.bench.live.node;

import dev.banyan.bench.live.FigureTable;
import dev.banyan.bench.live.Machine;
import dev.banyan.server.cli.text.Format;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The results of {@code bench node}: the resource use of a member in each contestant (system under test).
 *
 * @param nodes the number of members of each contestant
 * @param settlingSeconds the wait between the start of the last member and the measurement of idle members
 * @param contestants the costs by contestant name, in the order of measurement
 * @param commands the cost of each form of status request, by name; empty unless {@code banyan} was measured
 */
public record NodeReport(
        int nodes,
        double settlingSeconds,
        double idleSeconds,
        Map<String, NodeCosts> contestants,
        Map<String, CommandCost> commands,
        Machine machine) {
    public NodeReport {
        contestants = Collections.unmodifiableMap(new LinkedHashMap<>(contestants));
        commands = Collections.unmodifiableMap(new LinkedHashMap<>(commands));
    }

    /** Returns the report as text, optionally with the busiest threads of each contestant. */
    public List<String> lines(boolean withThreads) {
        List<String> lines = FigureTable.byName("", contestants)
                .decimal("first start s", 1, NodeCosts::firstStartSeconds)
                .median("start s", 1, NodeCosts::startSeconds)
                .median("start CPU s", 1, NodeCosts::startCpuSeconds)
                .median("idle CPU %", 2, NodeCosts::idleCpuPercent)
                .median("wake-ups/s", 1, NodeCosts::wakeUpsPerSecond)
                .formatted("resident MB", NodeCosts::residentBytes, bytes -> Format.decimal(bytes.median() / 1e6, 0))
                .formatted("live heap MB", NodeCosts::liveHeapBytes, bytes -> Format.decimal(bytes.median() / 1e6, 1))
                .median("classes", 0, NodeCosts::loadedClasses)
                .median("of cluster", 0, NodeCosts::clusterClasses)
                .median("threads", 0, NodeCosts::threads)
                .lines();
        contestants.forEach((name, costs) -> costs.failures().forEach(failure -> lines.add(name + ": " + failure)));
        if (!commands.isEmpty()) {
            lines.add("");
            lines.addAll(FigureTable.byName("status request", commands)
                    .decimal("ms", 0, CommandCost::wallMillis)
                    .decimal("CPU ms", 0, CommandCost::cpuMillis)
                    .lines());
        }
        contestants.forEach((name, costs) -> {
            if (withThreads && !costs.busiestThreads().isEmpty()) {
                lines.add("");
                lines.addAll(new FigureTable<>(costs.busiestThreads())
                        .text("threads of " + name, pool -> pool.name())
                        .figure("count", pool -> pool.count())
                        .decimal("wake-ups/s", 1, pool -> pool.wakeUpsPerSecond())
                        .decimal("CPU %", 2, pool -> pool.cpuPercent())
                        .lines());
            }
        });
        return lines;
    }
}
