package dev.banyan.bench.chaos;

import dev.banyan.bench.chaos.check.Violation;
import dev.banyan.bench.chaos.history.Event;
import dev.banyan.bench.chaos.history.Feature;
import dev.banyan.bench.chaos.history.History;
import dev.banyan.bench.chaos.history.Incident;
import dev.banyan.bench.chaos.history.Observation;
import dev.banyan.bench.chaos.history.Operation;
import dev.banyan.bench.simulate.SimulationRun.Point;
import dev.banyan.bench.simulate.report.Lanes;
import dev.banyan.bench.simulate.report.Plot;
import dev.banyan.bench.simulate.report.PlotPage;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Draws the faults, operations and latencies of a run. */
final class Timeline {
    private static final Plot.Axis TIME = new Plot.Axis("time since the launch (s)", false);
    /** Limits a lane's successes and, separately, its failures, and scales the latency plots. Keeps the page small. */
    private static final int MARKS_PER_LANE_MAX = 600;

    private static final List<List<Feature>> LATENCY_PLOTS = List.of(
            List.of(Feature.SEND, Feature.PATCH, Feature.DOWNLOAD),
            List.of(Feature.DEPLOY, Feature.ROLLBACK, Feature.IMAGE),
            List.of(Feature.TOPIC, Feature.DURABLE_TOPIC),
            List.of(Feature.STATE, Feature.QUERY));

    private Timeline() {}

    /** Returns an HTML page with the timeline, the plots and the text report. */
    static String page(History history, ChaosReport report, String command) {
        Lanes lanes =
                new Lanes("Faults and operations", TIME.label(), List.of("succeeded", "failed", "fault", "violation"));
        history.all(Incident.Upgraded.class).forEach(upgrade -> addMark(lanes, "upgrade", 0, upgrade));
        for (String node : history.nodes()) {
            history.all(Incident.Fault.class, fault -> fault.fact().nodes().contains(node))
                    .forEach(fault -> addMark(lanes, node, 2, fault));
        }
        for (Feature feature : Feature.values()) {
            List<Event<Operation>> operations = history.operations(feature);
            for (boolean succeeded : List.of(true, false)) {
                downsample(operations.stream()
                                .filter(event -> event.fact().result().succeeded() == succeeded)
                                .toList())
                        .forEach(event -> addMark(lanes, feature.toString(), succeeded ? 0 : 1, event));
            }
        }
        for (Violation violation : report.violations()) {
            violation.history().stream()
                    .filter(step -> !step.node().isEmpty())
                    .forEach(step -> lanes.add(
                            "violations", 3, step.start(), step.end(), violation.promise() + ": " + step.text()));
        }
        List<Plot> plots = new ArrayList<>();
        LATENCY_PLOTS.forEach(features -> plots.add(latencyPlot(history, features)));
        for (Observation.Resource resource : Observation.Resource.values()) {
            plots.add(usagePlot(history, resource));
        }
        return PlotPage.of("Banyan chaos", command, lanes, plots, report.lines(List.of()));
    }

    private static void addMark(Lanes lanes, String lane, int legendIndex, Event<?> event) {
        lanes.add(
                lane,
                legendIndex,
                event.start() / 1e3,
                event.end() / 1e3,
                (event.node() + " " + event.fact().text()).strip());
    }

    private static <T> List<T> downsample(List<T> items) {
        int step = 1 + items.size() / MARKS_PER_LANE_MAX;
        return IntStream.range(0, items.size())
                .filter(i -> i % step == 0)
                .mapToObj(items::get)
                .toList();
    }

    /** Plots, for each feature, the latency of the slowest successful operation that began in each interval. */
    private static Plot latencyPlot(History history, List<Feature> features) {
        Plot plot = new Plot("Latency", TIME, new Plot.Axis("slowest successful operation (s)", false));
        long intervalMillis = 1_000 + history.healedAt() / (MARKS_PER_LANE_MAX / 4);
        for (Feature feature : features) {
            Map<Long, Long> slowest = new TreeMap<>();
            history.operations(feature).stream()
                    .filter(RunStatistics::hasLatency)
                    .forEach(event ->
                            slowest.merge(event.start() / intervalMillis, event.end() - event.start(), Math::max));
            plot.curve(
                    feature.toString(),
                    slowest.entrySet().stream()
                            .map(entry -> new Point(entry.getKey() * intervalMillis / 1e3, entry.getValue() / 1e3))
                            .toList());
        }
        return plot;
    }

    private static Plot usagePlot(History history, Observation.Resource resource) {
        boolean isBytes = resource.name().endsWith("_BYTES");
        String title = resource.name().replace("_BYTES", "").toLowerCase(Locale.ROOT);
        Plot plot = new Plot("Steady nodes: " + title, TIME, new Plot.Axis(isBytes ? "MB" : "count", false));
        history.byNode(Observation.Usage.class).entrySet().stream()
                .limit(Plot.CURVES_MAX)
                .forEach(node -> plot.curve(
                        node.getKey(),
                        node.getValue().stream()
                                .filter(sample -> sample.fact().amounts().containsKey(resource))
                                .map(sample -> new Point(
                                        sample.start() / 1e3,
                                        sample.fact().amounts().getOrDefault(resource, 0L) / (isBytes ? 1e6 : 1)))
                                .toList()));
        return plot;
    }
}
