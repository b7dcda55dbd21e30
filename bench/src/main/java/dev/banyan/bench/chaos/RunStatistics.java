package dev.banyan.bench.chaos;

import dev.banyan.bench.chaos.check.Violation;
import dev.banyan.bench.chaos.history.Event;
import dev.banyan.bench.chaos.history.FaultKind;
import dev.banyan.bench.chaos.history.Feature;
import dev.banyan.bench.chaos.history.History;
import dev.banyan.bench.chaos.history.Incident;
import dev.banyan.bench.chaos.history.Observation;
import dev.banyan.bench.chaos.history.Operation;
import dev.banyan.bench.harness.LogExcerpt;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Computes the statistics and the diagnosis of a {@link ChaosReport} from the events of a run. */
final class RunStatistics {
    private static final int USAGE_PERIODS = 6;
    private static final int FAULTS_SHOWN_MAX = 40;

    private RunStatistics() {}

    /** Whether an operation has a latency. Failures have none, nor do batches that pause between their messages. */
    static boolean hasLatency(Event<Operation> event) {
        return event.fact().result().succeeded()
                && !(event.fact() instanceof Operation.Published batch && batch.count() > 1);
    }

    static List<ChaosReport.Workload> workloads(History history) {
        List<ChaosReport.Workload> workloads = new ArrayList<>();
        for (Feature feature : Feature.values()) {
            List<Event<Operation>> all = history.operations(feature);
            List<Long> millis = all.stream()
                    .filter(RunStatistics::hasLatency)
                    .map(event -> event.end() - event.start())
                    .toList();
            workloads.add(new ChaosReport.Workload(
                    feature.toString(),
                    all.size(),
                    all.stream()
                            .filter(event -> event.fact().result().succeeded())
                            .count(),
                    median(millis),
                    millis.stream().mapToLong(Long::longValue).max().orElse(0)));
        }
        return workloads;
    }

    /** @param unavailable the faults that the machine cannot provide, with the reasons */
    static List<ChaosReport.Fault> faults(History history, Set<FaultKind> wanted, Map<FaultKind, String> unavailable) {
        List<ChaosReport.Fault> faults = new ArrayList<>();
        for (FaultKind kind : wanted.stream().sorted().toList()) {
            int count = history.faults(kind).size();
            faults.add(new ChaosReport.Fault(
                    kind.toString(),
                    count,
                    count > 0 ? null : unavailable.getOrDefault(kind, "the run was too short")));
        }
        return faults;
    }

    /** Returns each node's median use of each resource, in consecutive periods of the run. */
    static List<ChaosReport.Usage> usage(History history) {
        List<ChaosReport.Usage> usage = new ArrayList<>();
        history.byNode(Observation.Usage.class).forEach((node, samples) -> {
            for (Observation.Resource resource : Observation.Resource.values()) {
                List<Long> amounts = samples.stream()
                        .flatMap(sample ->
                                Stream.ofNullable(sample.fact().amounts().get(resource)))
                        .toList();
                if (amounts.size() >= USAGE_PERIODS) {
                    usage.add(new ChaosReport.Usage(
                            node,
                            resource.name().toLowerCase(Locale.ROOT).replace('_', '-'),
                            IntStream.range(0, USAGE_PERIODS)
                                    .mapToObj(period -> median(amounts.subList(
                                            period * amounts.size() / USAGE_PERIODS,
                                            (period + 1) * amounts.size() / USAGE_PERIODS)))
                                    .toList()));
                }
            }
        });
        return usage;
    }

    /** Returns the first faults and an excerpt of each node's log, because the files of a run are usually not kept. */
    static List<String> diagnosis(History history, Path logs) {
        List<Event<Incident.Fault>> faults = history.all(Incident.Fault.class);
        List<String> lines = new ArrayList<>(List.of("", "fault timeline:"));
        faults.stream()
                .sorted(Comparator.comparingLong(Event::start))
                .limit(FAULTS_SHOWN_MAX)
                .forEach(fault -> lines.add(Violation.Step.of(fault).line()));
        if (faults.size() > FAULTS_SHOWN_MAX) {
            lines.add("  and " + (faults.size() - FAULTS_SHOWN_MAX) + " more");
        }
        lines.add("");
        history.nodes().forEach(node -> lines.add(node + LogExcerpt.of(logs.resolve(node + ".log"))));
        return lines;
    }

    private static long median(List<Long> values) {
        return values.stream().sorted().skip(values.size() / 2).findFirst().orElse(0L);
    }
}
