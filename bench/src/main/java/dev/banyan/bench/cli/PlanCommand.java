package dev.banyan.bench.cli;

import dev.banyan.bench.plan.ForestMetrics;
import dev.banyan.bench.plan.ForestScenario;
import dev.banyan.bench.simulate.SourceChoice;
import dev.banyan.tree.forest.ForestSettings;
import dev.banyan.tree.latency.LatencyMatrix;
import dev.banyan.tree.latency.Topology;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** {@code banyan plan}: plans one tree for each stripe, with all delays known in advance. The output on stdout is deterministic. */
@Command(
        name = "plan",
        description = {
            "Plan a forest of stripes and print its quality.",
            "Plans several trees (stripes) that each reach every member, with all delays known in advance. A"
                    + " member has children in at most one stripe, and edges get a backup parent.",
            "Delays are derived from the great-circle distances between cities, or read from a matrix of"
                    + " measured round-trip times (--rtt). The output is deterministic."
        },
        footer = {
            "banyan plan --members 200",
            "# Replan after a tenth of the members have left",
            "banyan plan --rtt sites.csv --leave 10%%"
        })
final class PlanCommand extends ReportCommand implements Runnable {
    private static final int DEFAULT_MEMBERS = 100;
    private static final double SECOND_NANOS = 1e9;

    @Option(
            names = "--members",
            paramLabel = "N",
            description = "Number of members, up to 5000 (default: 100; with --rtt: one per name in the matrix).")
    private @Nullable Integer members;

    @Mixin
    private RttOption rtt = new RttOption();

    @Option(
            names = "--source",
            paramLabel = "NAME",
            description = "Location of the source (default: the location with the median mean round-trip time).")
    private @Nullable String source;

    @Option(
            names = "--stripes",
            paramLabel = "K",
            description = "Number of trees (default: " + ForestSettings.DEFAULT_STRIPES + ").")
    private @Nullable Integer stripes;

    @Option(
            names = "--limit",
            paramLabel = "N",
            defaultValue = "8",
            description = "Maximum number of children per member, over all stripes (default: ${DEFAULT-VALUE}).")
    private int maxChildren;

    @Option(
            names = "--leave",
            paramLabel = "PART",
            defaultValue = "0%",
            converter = PercentConverter.class,
            description = "Share of the members that then leave, such as 10%%; the forest is replanned without them.")
    private double leavingFraction;

    @Option(
            names = "--seed",
            paramLabel = "S",
            defaultValue = "1",
            description = "Random seed that selects the leaving members and, without --rtt, the locations"
                    + " (default: ${DEFAULT-VALUE}).")
    private long seed;

    /** Parses a percentage as a fraction. */
    static final class PercentConverter implements ITypeConverter<Double> {
        private static final String PERCENT_SIGN = "%";

        @Override
        public Double convert(String text) {
            try {
                if (text.endsWith(PERCENT_SIGN)) {
                    return Double.parseDouble(text.substring(0, text.length() - 1)) / 100;
                }
            } catch (NumberFormatException e) {
                // Reported below, like a missing percent sign.
            }
            throw new TypeConversionException("'" + text + "' is not a percentage such as 10%");
        }
    }

    @Override
    public void run() {
        long startNanos = System.nanoTime();
        ForestMetrics metrics = validated(() -> scenario().run());
        console.note(String.format(Locale.ROOT, "planned in %.1f s", (System.nanoTime() - startNanos) / SECOND_NANOS));
        print(metrics, PlanCommand::lines);
    }

    private ForestScenario scenario() {
        ForestSettings settings =
                stripes == null ? ForestSettings.DEFAULTS : ForestSettings.DEFAULTS.withStripes(stripes);
        Topology topology = topology();
        int sourceMember = source == null
                ? SourceChoice.median(topology::rttNanos, topology.size())
                : SourceChoice.memberAt(topology, source);
        return new ForestScenario(topology, sourceMember, maxChildren, leavingFraction, seed, settings);
    }

    private Topology topology() {
        Optional<LatencyMatrix> matrix = rtt.matrix();
        int count = members != null ? members : matrix.map(LatencyMatrix::size).orElse(DEFAULT_MEMBERS);
        if (count < 1 || count > ForestScenario.MEMBERS_MAX) {
            throw new IllegalArgumentException("members must be 1.." + ForestScenario.MEMBERS_MAX + ", was " + count);
        }
        return matrix.map(m -> Topology.ofMatrix(m, count, seed)).orElseGet(() -> Topology.cities(count, seed));
    }

    private static List<String> lines(ForestMetrics metrics) {
        List<String> lines = new ArrayList<>(List.of(
                "members  " + metrics.members() + ", all reached in each of " + metrics.stripes() + " stripes",
                "source   " + metrics.source(),
                "children at most " + metrics.maxChildren() + " per member (limit " + metrics.limit() + "), in at most "
                        + metrics.maxInteriorStripes() + " stripe per member",
                "compact  "
                        + delayComparison(
                                metrics.meanDelayToCompactTree(), metrics.maxDelayToCompactTree(), metrics.limit()),
                "backups  " + metrics.backups() + " of the edges below the first level have a backup parent"));
        for (int s = 0; s < metrics.perStripe().size(); s++) {
            ForestMetrics.StripeFigures stripe = metrics.perStripe().get(s);
            lines.add("stripe " + s + " " + stripe.interior() + " members with children, depth " + stripe.depth()
                    + ", delay " + stripe.meanDelayMillis() + " ms (mean), " + stripe.maxDelayMillis() + " ms (max)");
        }
        ForestMetrics.LeaveFigures after = metrics.afterLeaves();
        if (after != null) {
            lines.add("leave    " + after.left() + " left; of the survivors' " + after.edges() + " edges "
                    + after.lostEdges() + " were lost and " + after.changedEdges() + " changed (" + after.changedShare()
                    + ")");
            lines.add("compact  "
                    + delayComparison(after.meanDelayToCompactTree(), after.maxDelayToCompactTree(), metrics.limit())
                    + ", after replanning");
        }
        return lines;
    }

    private static String delayComparison(@Nullable BigDecimal mean, @Nullable BigDecimal max, int fanOut) {
        return mean == null
                ? "not compared: all delays are zero"
                : mean + " (mean), " + max + " (max) times the delay of a Compact Tree of fan-out " + fanOut;
    }
}
