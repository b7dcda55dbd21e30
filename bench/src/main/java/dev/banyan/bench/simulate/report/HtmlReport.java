package dev.banyan.bench.simulate.report;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.bench.simulate.MeshMetrics;
import dev.banyan.bench.simulate.PathMetrics;
import dev.banyan.bench.simulate.SimulationMetrics;
import dev.banyan.bench.simulate.SimulationRun;
import dev.banyan.bench.simulate.SimulationRun.Point;
import dev.banyan.bench.simulate.report.Plot.Axis;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The self-contained HTML report of one simulation, or of a sweep over group sizes or protocols: plots and a table of all metrics. */
public final class HtmlReport {
    private static final String TREE_PREFIX = "Banyan with ";
    private static final String PAPER_PREFIX = "forwarding of ";
    private static final Axis MEMBERS_AXIS = new Axis("members", true);

    private final List<SimulationRun> runs;
    private final String command;

    private HtmlReport(List<SimulationRun> runs, String command) {
        this.runs = runs;
        this.command = command;
    }

    /**
     * Returns the page.
     *
     * @param runs at least one, in ascending order of group size
     * @param command the command line that produced them
     */
    public static String of(List<SimulationRun> runs, String command) {
        return new HtmlReport(List.copyOf(runs), command).page();
    }

    private String page() {
        StringBuilder page =
                new StringBuilder(PlotPage.upToEndOfPlots("banyan simulate", "Banyan simulation", command, plots()));
        page.append("<p>Stretch: delay along the tree divided by the direct delay. ")
                .append(stressExplanation());
        page.append(" Forwarding of nice: as in its paper (Banerjee et al. 2002), each packet is sent to all"
                + " cluster peers, over the same clusters at the same moment, with unbounded fan-out."
                + " Forwarding of narada: as in its paper (Chu et al. 2000), along one tree per source in"
                + " the mesh, over all sources. Control: bytes of all messages that a member sends.</p>\n");
        appendTable(page);
        return page.append(PlotPage.END).toString();
    }

    private String stressExplanation() {
        return runs.getFirst().figures().pathHopsMean() == null
                ? "Stress: copies that a relaying member sends; no routers are modelled."
                : "Stress: copies of a packet that cross a physical link, over the links that are used.";
    }

    private List<Plot> plots() {
        List<Plot> plots = new ArrayList<>();
        if (sizeCount() > 1) {
            addSweepPlots(plots);
        }
        List<SimulationRun> largestRuns = largestRuns();
        String titleSuffix =
                sizeCount() > 1 ? ", " + largestRuns.getFirst().figures().members() + " members" : "";
        Plot stretch =
                new Plot("Stretch" + titleSuffix, new Axis("stretch", true), new Axis("fraction of members", false));
        largestRuns.forEach(run -> stretch.curve(treeLabel(run), run.curves().stretch()));
        largestRuns.forEach(run -> stretch.curve(paperLabel(run), run.curves().plainStretch()));
        plots.add(stretch);
        Plot convergence = new Plot(
                "Convergence" + titleSuffix,
                new Axis("virtual time (s)", false),
                new Axis("mean delay along the tree (ms)", false));
        largestRuns.forEach(
                run -> convergence.curve(treeLabel(run), run.curves().meanDelayMillis()));
        plots.add(convergence);
        if (largestRuns.getFirst().figures().faults() != null) {
            Plot delivery = new Plot(
                    "Delivery during " + largestRuns.getFirst().figures().scenario() + titleSuffix,
                    new Axis("virtual send time (s)", false),
                    new Axis("fraction of members reached", false));
            largestRuns.forEach(
                    run -> delivery.curve(treeLabel(run), run.curves().delivery()));
            plots.add(delivery);
        }
        return plots;
    }

    private void addSweepPlots(List<Plot> plots) {
        plots.add(versusMembers(
                "Stress, mean",
                "copies per link",
                SimulationMetrics::stressMean,
                PathMetrics::stressMean,
                MeshMetrics::stressMean));
        plots.add(versusMembers(
                "Stress, maximum",
                "copies on the most stressed link",
                SimulationMetrics::stressMax,
                PathMetrics::stressMax,
                MeshMetrics::stressMax));
        plots.add(versusMembers(
                "Maximum copies sent by one member",
                "copies",
                SimulationMetrics::outDegreeMax,
                PathMetrics::outDegreeMax,
                _ -> null));
        plots.add(versusMembers(
                "Stretch, 90th percentile",
                "stretch",
                SimulationMetrics::stretchP90,
                PathMetrics::stretchP90,
                MeshMetrics::rdpP90));
        Plot control = new Plot("Control traffic", MEMBERS_AXIS, new Axis("bytes per member and second", false));
        for (String protocol : protocols()) {
            control.curve("mean with " + protocol, points(protocol, SimulationMetrics::controlBytesPerMemberPerSecond))
                    .curve(
                            "99th percentile with " + protocol,
                            points(protocol, SimulationMetrics::controlBytesPerSecondP99));
        }
        plots.add(control);
    }

    /** Plots a metric by group size, for Banyan's tree and for the forwarding of each paper. Omits null values. */
    private Plot versusMembers(
            String title,
            String yLabel,
            Function<SimulationMetrics, @Nullable Number> ofTree,
            Function<PathMetrics, @Nullable Number> ofNice,
            Function<MeshMetrics, @Nullable Number> ofNarada) {
        Plot plot = new Plot(title, MEMBERS_AXIS, new Axis(yLabel, false));
        for (String protocol : protocols()) {
            plot.curve(TREE_PREFIX + protocol, points(protocol, ofTree));
        }
        for (String protocol : protocols()) {
            plot.curve(PAPER_PREFIX + protocol, points(protocol, metrics -> paperMetric(metrics, ofNice, ofNarada)));
        }
        return plot;
    }

    private static @Nullable Number paperMetric(
            SimulationMetrics metrics,
            Function<PathMetrics, @Nullable Number> ofNice,
            Function<MeshMetrics, @Nullable Number> ofNarada) {
        PathMetrics nice = metrics.plainNice();
        MeshMetrics mesh = metrics.mesh();
        return nice != null ? ofNice.apply(nice) : mesh != null ? ofNarada.apply(mesh) : null;
    }

    private List<Point> points(String protocol, Function<SimulationMetrics, @Nullable Number> metric) {
        List<Point> points = new ArrayList<>();
        for (SimulationRun run : runs) {
            Number y = metric.apply(run.figures());
            if (y != null && run.figures().protocol().equals(protocol)) {
                points.add(new Point(run.figures().members(), y.doubleValue()));
            }
        }
        return points;
    }

    /** Returns the protocols, in the order of their first runs. */
    private List<String> protocols() {
        return runs.stream().map(run -> run.figures().protocol()).distinct().toList();
    }

    private long sizeCount() {
        return runs.stream().map(run -> run.figures().members()).distinct().count();
    }

    /** The runs of the largest group, one of each protocol. */
    private List<SimulationRun> largestRuns() {
        int largestSize = runs.getLast().figures().members();
        return runs.stream()
                .filter(run -> run.figures().members() == largestSize)
                .toList();
    }

    private static String treeLabel(SimulationRun run) {
        return TREE_PREFIX + run.figures().protocol();
    }

    private static String paperLabel(SimulationRun run) {
        return PAPER_PREFIX + run.figures().protocol();
    }

    private void appendTable(StringBuilder page) {
        List<Map<String, JsonNode>> columns =
                runs.stream().map(run -> FlatMetrics.of(run.figures())).toList();
        page.append("<div class=\"table\"><table>\n");
        for (String name : FlatMetrics.names(columns)) {
            page.append("<tr><th>").append(Svg.escaped(name)).append("</th>");
            for (Map<String, JsonNode> column : columns) {
                page.append("<td>")
                        .append(Svg.escaped(FlatMetrics.text(column.get(name))))
                        .append("</td>");
            }
            page.append("</tr>\n");
        }
        page.append("</table></div>\n");
    }
}
