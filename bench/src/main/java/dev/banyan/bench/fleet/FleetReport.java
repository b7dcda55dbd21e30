package dev.banyan.bench.fleet;

import com.fasterxml.jackson.annotation.JsonValue;
import dev.banyan.bench.live.Machine;
import dev.banyan.server.cli.text.Columns;
import dev.banyan.server.cli.text.Format;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The results of {@code bench fleet}. Times named {@code at} are seconds since the start of the run.
 *
 * @param socketPeak the highest number of sockets of any node except the seeds; null if none started
 * @param seedSocketPeak the highest number of sockets of any seed (a node through which the others join); null if none
 *     started
 * @param directory the working directory if it was kept; otherwise null
 */
public record FleetReport(
        Machine machine,
        Setup setup,
        List<Result> phases,
        @Nullable Peak socketPeak,
        @Nullable Peak seedSocketPeak,
        LogSummary logs,
        @Nullable String directory,
        List<Census> census,
        List<Cpu> cpu) {
    /**
     * The configuration of the run.
     *
     * @param namespaces whether the JVMs ran in two network namespaces, not on the loopback interface
     */
    public record Setup(FleetOptions.Nodes nodes, int jvms, boolean namespaces, long fileBytes) {}

    /** The outcome of a phase. */
    public enum Status {
        PASSED,
        FAILED,
        SKIPPED;

        @JsonValue
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * The result of one phase.
     *
     * @param at when the phase began
     * @param figures the measurements, which a failed phase may lack
     * @param findings the measurements as sentences
     * @param reason why the phase failed or was skipped; null if it passed
     */
    public record Result(
            Phase phase,
            Status status,
            double at,
            Map<String, Number> figures,
            List<String> findings,
            @Nullable String reason) {
        List<String> lines() {
            return Stream.concat(findings.stream(), Stream.ofNullable(reason)).toList();
        }
    }

    /** The most sockets that one node had open at one time. */
    public record Peak(String node, int sockets) {}

    /**
     * The fleet at one moment.
     *
     * @param largestTree the number of attached nodes that follow the most common root
     * @param sockets the sum over all nodes
     */
    public record Census(double at, int started, int attached, int largestTree, int sockets) {}

    /** The average number of CPU cores that all JVMs together used since the previous sample. */
    public record Cpu(double at, double cores) {}

    /** Returns the phases that failed. */
    public List<Result> failures() {
        return phases.stream()
                .filter(result -> result.status() == Status.FAILED)
                .toList();
    }

    /** Returns the report as text. */
    public List<String> lines() {
        FleetOptions.Nodes nodes = setup.nodes();
        int edges = nodes.edges() ? nodes.count() - nodes.seeds() : 0;
        List<String> lines = new ArrayList<>();
        lines.add((nodes.count() - edges) + " core and " + edges + " edge nodes in " + setup.jvms()
                + (nodes.standalone() ? " standalone processes" : " JVMs")
                + (nodes.tls() ? ", with TLS" : ", without TLS")
                + (setup.namespaces() ? ", in two network namespaces" : "") + ", on "
                + Format.count(machine.processors(), "CPU", "CPUs"));
        lines.add("");
        List<List<String>> rows = new ArrayList<>();
        for (Result result : phases) {
            List<String> text = result.lines();
            for (int i = 0; i < text.size(); i++) {
                rows.add(List.of(
                        i == 0 ? result.phase().toString() : "",
                        i == 0 ? result.status().toString() : "",
                        text.get(i)));
            }
        }
        lines.addAll(Columns.lines(Columns.left(3), rows));
        lines.add("");
        if (socketPeak != null && seedSocketPeak != null) {
            lines.add("most sockets at one time: " + socketPeak.sockets() + " at " + socketPeak.node()
                    + "; among the seeds, " + seedSocketPeak.sockets() + " at " + seedSocketPeak.node());
        }
        lines.add("logs: " + Format.count(logs.warnings(), "warning", "warnings") + ", "
                + Format.count(logs.errors(), "error", "errors")
                + (logs.firstError() == null ? "" : ", such as " + logs.firstError()));
        if (directory != null) {
            lines.add("kept " + directory);
        }
        return lines;
    }
}
