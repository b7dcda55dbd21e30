package dev.banyan.bench.fleet;

import dev.banyan.bench.simulate.SimulationRun.Point;
import dev.banyan.bench.simulate.report.Plot;
import dev.banyan.bench.simulate.report.PlotPage;
import dev.banyan.server.cli.text.Format;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/** Plots the members, CPU use and sockets of a {@code bench fleet} run over time. */
public final class FleetPlots {
    private static final Plot.Axis TIME_AXIS = new Plot.Axis("time since the launch (s)", false);

    private FleetPlots() {}

    /**
     * Returns an HTML page with the plots and the text report.
     *
     * @param command the command line of the run
     */
    public static String page(FleetReport report, String command) {
        Plot members = new Plot("Members", TIME_AXIS, new Plot.Axis("nodes", false))
                .curve("started", curve(report, FleetReport.Census::started))
                .curve("attached", curve(report, FleetReport.Census::attached))
                .curve("in the largest tree", curve(report, FleetReport.Census::largestTree));
        Plot cpu = new Plot("CPU", TIME_AXIS, new Plot.Axis("cores", false))
                .curve(
                        "all JVMs",
                        report.cpu().stream()
                                .map(each -> new Point(each.at(), each.cores()))
                                .toList());
        Plot sockets = new Plot("Sockets", TIME_AXIS, new Plot.Axis("open sockets", false))
                .curve("all nodes", curve(report, FleetReport.Census::sockets));
        List<String> text = new ArrayList<>(report.lines());
        text.add(report.phases().stream()
                .filter(result -> result.status() != FleetReport.Status.SKIPPED)
                .map(result -> result.phase() + " at " + Format.seconds(result.at()))
                .collect(Collectors.joining(", ", "phases started: ", "")));
        return PlotPage.of("Banyan fleet", command, List.of(members, cpu, sockets), text);
    }

    private static List<Point> curve(FleetReport report, ToIntFunction<FleetReport.Census> metric) {
        return report.census().stream()
                .map(census -> new Point(census.at(), metric.applyAsInt(census)))
                .toList();
    }
}
