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
    static List<String> lines(SimulationMetrics f) {
        List<String> lines = new ArrayList<>(List.of(
                "protocol " + f.protocol() + ", seed " + f.seed() + ", " + f.virtualSeconds() + " virtual seconds",
                "members  " + f.joined() + " of " + f.members() + " joined",
                "source   " + f.source(),
                "fan-out  at most " + f.maxFanOut() + " (limit " + f.fanOut() + ")",
                "stretch  " + f.stretchP50() + " (p50), " + f.stretchP90() + " (p90), " + f.stretchMax() + " (max)",
                "compact  " + delayComparison(f),
                "stress   " + f.stressMean() + " (mean), " + f.stressMax() + " (max) copies per " + stressUnit(f),
                "copies   " + f.outDegreeMean() + " (mean), " + f.outDegreeMax() + " (max) sent by a relaying member",
                "control  " + f.controlBytesPerMemberPerSecond() + " bytes per member and second (mean), "
                        + f.controlBytesPerSecondP99() + " (p99), " + f.controlBytesPerSecondMax() + " (max)",
                "peers    " + f.peersKnownP99() + " known to the protocol, " + f.peersRememberedP99()
                        + " in total (p99)",
                "join     " + f.joinMillisP50() + " ms (p50), " + f.joinMillisP99() + " ms (p99)",
                "changes  " + f.parentChangesPerMember() + " parent changes per member (mean)",
                "predict  " + f.coordinateErrorP50()
                        + " relative error of round-trip times predicted from coordinates (p50)",
                "settled  "
                        + (f.secondsToFinalQuality() == null
                                ? "not before the end of the run"
                                : f.secondsToFinalQuality() + " s after the joins (95 % of the final quality)")));
        if (f.plainNice() != null) {
            lines.add(plainNice(f.plainNice()));
        }
        if (f.mesh() != null) {
            lines.addAll(mesh(f.mesh(), stressUnit(f)));
        }
        if (f.pathHopsMean() != null) {
            lines.add("hops     " + f.pathHopsMean() + " links from the source to a member (mean)"
                    + (f.plainNice() == null
                            ? ""
                            : ", plain NICE " + f.plainNice().pathHopsMean()));
        }
        if (f.filledPairs() > 0) {
            lines.add("filled   " + f.filledPairs()
                    + " pairs had no round-trip time and use the best path through one other location");
        }
        if (f.faults() != null) {
            lines.addAll(faults(f.scenario(), f.faults()));
        }
        return lines;
    }

    private static String stressUnit(SimulationMetrics f) {
        return f.pathHopsMean() == null ? "relaying member" : "physical link";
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

    private static List<String> faults(String scenario, FaultMetrics f) {
        return List.of(
                "faults   " + scenario + ": " + f.ended() + " members stopped",
                "delivery " + f.deliveryMeanInFaults() + " of the members received a packet during faults (mean), "
                        + f.deliveryMin() + " (min); " + f.deliveryMinInCalm() + " (min) from 30 s after them",
                "full     delivery " + f.secondsToFullDelivery() + " s after the last faults",
                "orphans  " + f.orphans() + ", " + f.orphansLeft() + " without a parent at the end; recovery "
                        + f.recoveryMillisP50() + " ms (p50), " + f.recoveryMillisP95() + " (p95), "
                        + f.recoveryMillisP99() + " (p99), " + f.recoveryMillisMax() + " (max)");
    }

    /** Describes the tree's delays relative to those of a Compact Tree, or the reason why they were not compared. */
    static String delayComparison(SimulationMetrics f) {
        if (f.meanDelayToCompactTree() != null) {
            return f.meanDelayToCompactTree() + " (mean), " + f.maxDelayToCompactTree()
                    + " (max) times the delay of a Compact Tree";
        }
        return f.members() > SimulationPlan.COMPACT_TREE_MEMBERS_MAX
                ? "not compared: more than " + SimulationPlan.COMPACT_TREE_MEMBERS_MAX + " members"
                : "not compared: a member is not in the source's tree, or all delays are zero";
    }

    /** Returns the table of a sweep, which compares Banyan's forwarding with that in each protocol's paper. */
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

    private static String row(SimulationMetrics f) {
        PathMetrics plain = f.plainNice();
        MeshMetrics mesh = f.mesh();
        return row(
                f.members(),
                f.protocol(),
                f.stretchP90(),
                plain != null ? plain.stretchP90() : mesh != null ? mesh.rdpP90() : NONE,
                f.stressMean(),
                plain != null ? plain.stressMean() : mesh != null ? mesh.stressMean() : NONE,
                f.stressMax(),
                plain != null ? plain.stressMax() : mesh != null ? mesh.stressMax() : NONE,
                f.outDegreeMax(),
                plain != null ? plain.outDegreeMax() : NONE,
                f.pathHopsMean() == null ? NONE : f.pathHopsMean(),
                plain == null || plain.pathHopsMean() == null ? NONE : plain.pathHopsMean(),
                f.controlBytesPerMemberPerSecond());
    }

    private static String row(Object... cells) {
        return String.format(Locale.ROOT, "%7s %-8s | %7s %7s | %7s %7s | %5s %5s | %6s %6s | %7s %7s | %9s", cells);
    }
}
