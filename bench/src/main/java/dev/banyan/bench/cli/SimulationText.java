package dev.banyan.bench.cli;

import dev.banyan.bench.simulate.FaultMetrics;
import dev.banyan.bench.simulate.MeshMetrics;
import dev.banyan.bench.simulate.PathMetrics;
import dev.banyan.bench.simulate.SimulationMetrics;
import dev.banyan.bench.simulate.SimulationPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Formats the results of simulated runs as text. */
final class SimulationText {
    private static final String NONE = "-";

    private SimulationText() {}

    /** The report of one run. */
    static List<String> lines(SimulationMetrics run) {
        List<String> lines = new ArrayList<>(List.of(
                "protocol " + run.protocol() + ", seed " + run.seed() + ", " + run.virtualSeconds()
                        + " virtual seconds",
                "members  " + run.joined() + " of " + run.members() + " joined",
                "source   " + run.source(),
                "fan-out  at most " + run.maxFanOut() + " (limit " + run.fanOut() + ")",
                "stretch  " + run.stretchP50() + " (p50), " + run.stretchP90() + " (p90), " + run.stretchMax()
                        + " (max)",
                "compact  " + delayComparison(run),
                "stress   " + run.stressMean() + " (mean), " + run.stressMax() + " (max) copies per " + stressUnit(run),
                "copies   " + run.outDegreeMean() + " (mean), " + run.outDegreeMax()
                        + " (max) sent by a relaying member",
                "control  " + run.controlBytesPerMemberPerSecond() + " bytes per member and second (mean), "
                        + run.controlBytesPerSecondP99() + " (p99), " + run.controlBytesPerSecondMax() + " (max)",
                "peers    " + run.peersKnownP99() + " known to the protocol, " + run.peersRememberedP99()
                        + " in total (p99)",
                "join     " + run.joinMillisP50() + " ms (p50), " + run.joinMillisP99() + " ms (p99)",
                "changes  " + run.parentChangesPerMember() + " parent changes per member (mean)",
                "predict  " + run.coordinateErrorP50()
                        + " relative error of round-trip times predicted from coordinates (p50)",
                "settled  "
                        + (run.secondsToFinalQuality() == null
                                ? "not before the end of the run"
                                : run.secondsToFinalQuality() + " s after the joins (95 % of the final quality)")));
        if (run.plainNice() != null) {
            lines.add(plainNice(run.plainNice()));
        }
        if (run.mesh() != null) {
            lines.addAll(mesh(run.mesh(), stressUnit(run)));
        }
        if (run.pathHopsMean() != null) {
            lines.add("hops     " + run.pathHopsMean() + " links from the source to a member (mean)"
                    + (run.plainNice() == null
                            ? ""
                            : ", plain NICE " + run.plainNice().pathHopsMean()));
        }
        if (run.filledPairs() > 0) {
            lines.add("filled   " + run.filledPairs()
                    + " pairs had no round-trip time and use the best path through one other location");
        }
        if (run.faults() != null) {
            lines.addAll(faults(run.scenario(), run.faults()));
        }
        return lines;
    }

    private static String stressUnit(SimulationMetrics run) {
        return run.pathHopsMean() == null ? "relaying member" : "physical link";
    }

    private static List<String> mesh(MeshMetrics mesh, String stressUnit) {
        return List.of(
                "mesh     " + mesh.degreeMean() + " (mean), " + mesh.degreeMax()
                        + " (max) links per member; all sources reach " + mesh.pairsReached() + " of the pairs",
                "         stretch " + mesh.rdpP50() + " (p50), " + mesh.rdpP90() + " (p90), " + mesh.rdpMax()
                        + " (max) along the tree of each source",
                "         stress " + mesh.stressMean() + " (mean), " + mesh.stressMax()
                        + " (max; mean of the sources' maxima " + mesh.stressMaxMean() + ") copies per " + stressUnit);
    }

    private static String plainNice(PathMetrics plain) {
        return "plain    NICE forwarding: stretch " + plain.stretchP50() + " (p50), " + plain.stretchP90()
                + " (p90), stress " + plain.stressMean() + " (mean), " + plain.stressMax() + " (max), copies "
                + plain.outDegreeMax() + " (max)";
    }

    private static List<String> faults(String scenario, FaultMetrics metrics) {
        return List.of(
                "faults   " + scenario + ": " + metrics.ended() + " members stopped",
                "delivery " + metrics.deliveryMeanInFaults()
                        + " of the members received a packet during faults (mean), " + metrics.deliveryMin()
                        + " (min); " + metrics.deliveryMinInCalm() + " (min) from 30 s after them",
                "full     delivery " + metrics.secondsToFullDelivery() + " s after the last faults",
                "orphans  " + metrics.orphans() + ", " + metrics.orphansLeft()
                        + " without a parent at the end; recovery "
                        + metrics.recoveryMillisP50() + " ms (p50), " + metrics.recoveryMillisP95() + " (p95), "
                        + metrics.recoveryMillisP99() + " (p99), " + metrics.recoveryMillisMax() + " (max)");
    }

    /** Describes the tree's delays relative to those of a Compact Tree, or the reason why they were not compared. */
    static String delayComparison(SimulationMetrics run) {
        if (run.meanDelayToCompactTree() != null) {
            return run.meanDelayToCompactTree() + " (mean), " + run.maxDelayToCompactTree()
                    + " (max) times the delay of a Compact Tree";
        }
        return run.members() > SimulationPlan.COMPACT_TREE_MEMBERS_MAX
                ? "not compared: more than " + SimulationPlan.COMPACT_TREE_MEMBERS_MAX + " members"
                : "not compared: a member is not in the source's tree, or all delays are zero";
    }

    /** Returns the table of a sweep, which compares forwarding as Banyan does it and as each protocol's paper does. */
    static List<String> table(List<SimulationMetrics> runs) {
        List<String> lines = new ArrayList<>(List.of(
                row("", "", "stretch", "p90", "stress", "mean", "", "max", "copies", "max", "hops", "mean", "control"),
                row(
                        "members",
                        "protocol",
                        "banyan",
                        "plain",
                        "banyan",
                        "plain",
                        "ban.",
                        "plain",
                        "banyan",
                        "plain",
                        "banyan",
                        "plain",
                        "B/s")));
        runs.forEach(run -> lines.add(row(run)));
        if (runs.stream().anyMatch(run -> run.mesh() != null)) {
            lines.add("plain: forwarding as in the protocol's paper; for narada, over all sources");
        }
        return lines;
    }

    private static String row(SimulationMetrics run) {
        PathMetrics plain = run.plainNice();
        MeshMetrics mesh = run.mesh();
        return row(
                run.members(),
                run.protocol(),
                run.stretchP90(),
                plain != null ? plain.stretchP90() : mesh != null ? mesh.rdpP90() : NONE,
                run.stressMean(),
                plain != null ? plain.stressMean() : mesh != null ? mesh.stressMean() : NONE,
                run.stressMax(),
                plain != null ? plain.stressMax() : mesh != null ? mesh.stressMax() : NONE,
                run.outDegreeMax(),
                plain != null ? plain.outDegreeMax() : NONE,
                run.pathHopsMean() == null ? NONE : run.pathHopsMean(),
                plain == null || plain.pathHopsMean() == null ? NONE : plain.pathHopsMean(),
                run.controlBytesPerMemberPerSecond());
    }

    private static String row(Object... cells) {
        return String.format(Locale.ROOT, "%7s %-8s | %7s %7s | %7s %7s | %5s %5s | %6s %6s | %7s %7s | %9s", cells);
    }
}
