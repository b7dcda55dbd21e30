package dev.banyan.bench.live.repair;

import dev.banyan.bench.live.FigureTable;
import dev.banyan.bench.live.Machine;
import dev.banyan.bench.live.Summary;
import dev.banyan.server.cli.text.Format;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * The results of {@code bench repair} for one role, core or edge. Counts are summed over subscribers and runs.
 *
 * @param falseReceipts acknowledgements (receipts) of messages that a subscriber's node did not have; {@link
 *     Arrivals#countFalseReceipts} infers this if the message never arrives, or if the listener receives nothing for
 *     over 100 ms between the receipt and the message
 * @param receiptsAheadMillis the longest time by which a receipt preceded its message at a listener; this is not a
 *     defect, because a receipt only means that the listener's node has the message
 * @param missingReceipts the requested receipts that failed or did not reach the publisher
 * @param longestStallMillis summarizes each run's longest wait for a message at any subscriber, measured from just
 *     before the fault
 * @param stallMillisOf9In10 the 90th percentile of the runs' longest waits
 */
public record RepairReport(
        String fault,
        long lost,
        long repeated,
        long reordered,
        long falseReceipts,
        double receiptsAheadMillis,
        long missingReceipts,
        Summary longestStallMillis,
        double stallMillisOf9In10,
        List<Run> runs,
        int nodes,
        int fanOut,
        int sizeBytes,
        long perSecond,
        Machine machine) {
    private static final double STALL_QUANTILE = 0.9;

    public RepairReport {
        runs = List.copyOf(runs);
    }

    /**
     * One fault and its effects.
     *
     * @param orphans the number of the victim's children at the time of the fault
     * @param noticedMillis from the fault until every subscriber that lost its parent had detected the loss
     * @param attachedMillis from the fault until each of those subscribers had a parent again
     */
    public record Run(
            String victim,
            int orphans,
            long published,
            long lost,
            long repeated,
            long reordered,
            long receipts,
            long missingReceipts,
            long falseReceipts,
            double receiptsAheadMillis,
            double noticedMillis,
            double attachedMillis,
            double longestStallMillis) {}

    static RepairReport of(RepairOptions options, List<Run> runs) {
        List<Double> stalls =
                runs.stream().map(Run::longestStallMillis).sorted().toList();
        return new RepairReport(
                options.fault().label(),
                sum(runs, Run::lost),
                sum(runs, Run::repeated),
                sum(runs, Run::reordered),
                sum(runs, Run::falseReceipts),
                Summary.round(
                        runs.stream()
                                .mapToDouble(Run::receiptsAheadMillis)
                                .max()
                                .orElse(0),
                        1),
                sum(runs, Run::missingReceipts),
                Summary.of(stalls).rounded(1),
                Summary.round(stalls.get((int) Math.ceil(STALL_QUANTILE * stalls.size()) - 1), 1),
                runs,
                options.nodes(),
                options.fanOut(),
                options.sizeBytes(),
                options.perSecond(),
                Machine.current());
    }

    private static long sum(List<Run> runs, ToLongFunction<Run> figure) {
        return runs.stream().mapToLong(figure).sum();
    }

    /** Returns the report as text. */
    public static List<String> lines(RepairComparison comparison) {
        RepairReport edge = comparison.edge();
        if (edge == null) {
            return comparison.core().table();
        }
        List<String> lines = new ArrayList<>(List.of("core nodes:"));
        lines.addAll(comparison.core().table());
        lines.addAll(List.of("", "edge nodes:"));
        lines.addAll(edge.table());
        Double ratio = comparison.edgeToCore();
        if (ratio != null) {
            lines.addAll(List.of(
                    "", "edge nodes stalled " + Format.decimal(ratio, 3) + " times as long as core nodes (medians)"));
        }
        return lines;
    }

    private List<String> table() {
        List<String> lines = new FigureTable<>(runs)
                .text("victim", Run::victim)
                .figure("orphans", Run::orphans)
                .figure("published", Run::published)
                .figure("lost", Run::lost)
                .figure("duplicated", Run::repeated)
                .figure("reordered", Run::reordered)
                .figure("acks", Run::receipts)
                .figure("false", Run::falseReceipts)
                .figure("missing", Run::missingReceipts)
                .figure("detected", run -> Format.millis(run.noticedMillis()))
                .figure("attached", run -> Format.millis(run.attachedMillis()))
                .figure("stall", run -> Format.millis(run.longestStallMillis()))
                .lines();
        lines.add("longest stall per run: " + Format.millis(longestStallMillis.median()) + " (median), "
                + Format.millis(stallMillisOf9In10) + " (p90), " + Format.millis(longestStallMillis.max()) + " (max)");
        return lines;
    }
}
