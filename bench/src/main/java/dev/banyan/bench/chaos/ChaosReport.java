package dev.banyan.bench.chaos;

import dev.banyan.bench.chaos.check.Verdict;
import dev.banyan.bench.chaos.check.Violation;
import dev.banyan.bench.fleet.LogSummary;
import dev.banyan.bench.live.FigureTable;
import dev.banyan.server.cli.text.Format;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The result of a chaos run, which injects faults and checks the system's promises (guarantees).
 *
 * @param seconds for how long faults were injected
 * @param operations the number of commands and requests of all workloads
 * @param violations for each violated promise, up to three examples; {@code promises} has the full counts
 * @param upgraded the number of nodes that were upgraded; null if the run had no upgrade
 * @param convergedSeconds from the end of faults and workloads until the nodes converged; null if they did not
 * @param directory where the logs and the history were kept; null if they were not
 */
public record ChaosReport(
        long seed,
        int nodes,
        long seconds,
        long operations,
        List<Violation> violations,
        List<Verdict.Tally> promises,
        List<Workload> workloads,
        List<Fault> faults,
        @Nullable Integer upgraded,
        List<Usage> usage,
        @Nullable Double convergedSeconds,
        LogSummary logs,
        @Nullable String directory) {
    /** The operations of one feature. Latencies omit failures and batches of several messages. */
    public record Workload(String name, long operations, long succeeded, long medianMillis, long maxMillis) {}

    /**
     * One kind of fault.
     *
     * @param notRun why it was never injected; null if it was
     */
    public record Fault(String name, long count, @Nullable String notRun) {}

    /** The median use of a resource, in each sixth of the run, by a node that is never restarted. */
    public record Usage(String node, String resource, List<Long> medians) {}

    /** Returns the report as text, with the lines of {@code diagnosis} between the violations and the verdict. */
    public List<String> lines(List<String> diagnosis) {
        List<String> lines = new ArrayList<>();
        lines.add("seed " + seed + ": " + nodes + " nodes, " + seconds + " s of faults, "
                + Format.count(operations, "operation", "operations"));
        lines.add("");
        lines.addAll(new FigureTable<>(workloads)
                .text("workload", Workload::name)
                .figure("operations", Workload::operations)
                .figure("succeeded", Workload::succeeded)
                .figure("median", each -> Format.seconds(each.medianMillis() / 1e3))
                .figure("slowest", each -> Format.seconds(each.maxMillis() / 1e3))
                .lines());
        lines.add("");
        lines.add(faults.stream()
                .filter(fault -> fault.notRun() == null)
                .map(fault -> fault.count() + " " + fault.name())
                .collect(Collectors.collectingAndThen(
                        Collectors.joining(", "), list -> "faults: " + (list.isEmpty() ? "none" : list))));
        faults.stream()
                .filter(fault -> fault.notRun() != null)
                .forEach(fault -> lines.add("not run: " + fault.name() + ": " + fault.notRun()));
        if (upgraded != null) {
            lines.add("upgraded " + upgraded + " of " + nodes + " nodes");
        }
        usage.forEach(
                each -> lines.add(each.node() + " " + each.resource() + " by sixth of the run: " + each.medians()));
        lines.add(
                convergedSeconds == null
                        ? "the nodes did not converge"
                        : "converged " + Format.seconds(convergedSeconds)
                                + " after the faults and workloads had ended");
        lines.add("logs: " + Format.count(logs.warnings(), "warning", "warnings") + ", "
                + Format.count(logs.errors(), "error", "errors"));
        if (directory != null) {
            lines.add("kept " + directory);
        }
        violations.forEach(violation -> describe(violation, lines));
        lines.addAll(diagnosis);
        lines.add("");
        lines.add(verdict());
        return lines;
    }

    private static void describe(Violation violation, List<String> lines) {
        lines.add("");
        lines.add("VIOLATION of " + violation.promise() + " ("
                + violation.promise().text() + ")");
        lines.add(violation.summary());
        violation.history().forEach(step -> lines.add(step.line()));
    }

    /** Returns one line that says whether the promises held. */
    public String verdict() {
        if (!violations.isEmpty()) {
            return promises.stream()
                    .filter(promise -> promise.violations() > 0)
                    .map(promise -> promise.id() + " (" + promise.violations() + " of " + promise.checks() + " checks)")
                    .collect(Collectors.joining(", ", "violated: ", ""));
        }
        List<String> untested = Stream.concat(
                        promises.stream()
                                .filter(promise -> promise.checks() == 0)
                                .map(promise -> promise.id().toString()),
                        faults.stream().filter(fault -> fault.notRun() != null).map(Fault::name))
                .toList();
        return "no violation in "
                + promises.stream().mapToLong(Verdict.Tally::checks).sum() + " checks"
                + (untested.isEmpty() ? "" : "; this run did not test " + String.join(", ", untested));
    }
}
