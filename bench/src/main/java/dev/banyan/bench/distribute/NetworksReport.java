package dev.banyan.bench.distribute;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.banyan.bench.distribute.NetworksOptions.Tool;
import dev.banyan.bench.live.FigureTable;
import dev.banyan.bench.live.Machine;
import dev.banyan.bench.live.Summary;
import dev.banyan.server.cli.text.Format;
import dev.banyan.sim.NetworkShape;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The results of {@code bench distribute networks}.
 *
 * @param concurrent whether the tools ran at the same time
 * @param summary the figures across all networks, by tool label
 */
public record NetworksReport(
        boolean concurrent, List<Network> networks, Map<String, Overall> summary, Machine machine) {
    /**
     * One network.
     *
     * @param hosts one entry per host, starting with the source
     * @param loss the probability that a packet is lost
     * @param boundSeconds the theoretical lower bound on the transfer time
     * @param results the transfers, by tool label
     */
    public record Network(
            String name,
            List<Link> hosts,
            double loss,
            long fileBytes,
            double boundSeconds,
            Map<String, Result> results) {
        static Network of(NetworkShape shape, Map<String, Result> results) {
            List<Link> hosts = shape.hosts().stream()
                    .map(host -> new Link(
                            host.rates().uplinkBitsPerSecond(),
                            host.rates().downlinkBitsPerSecond(),
                            host.delay().toNanos() / 1e6))
                    .toList();
            return new Network(
                    shape.name(), hosts, shape.loss(), shape.fileBytes(), round(shape.lowerBoundSeconds()), results);
        }
    }

    /** A host's access link at the start of the transfer. */
    public record Link(long uplinkBitsPerSecond, long downlinkBitsPerSecond, double delayMillis) {}

    /**
     * One transfer.
     *
     * @param seconds until every {@link NetworkShape#awaited} recipient had the file, or the transfer was stopped
     * @param over whether the transfer was stopped at its time limit
     * @param ratioToBound {@code seconds} divided by {@link Network#boundSeconds}
     * @param sourceCopies the IP bytes that the source sent, divided by the file size; sending the file once gives
     *     about 1.04
     * @param duplicateShare the share of the received payload that the recipients already had; null if unknown
     * @param hosts one entry per host, starting with the source
     * @param cpuBusyShare the share of the whole machine's CPU time that was in use, 0 to 1
     * @param routerStallMillis the longest time for which the emulated network forwarded nothing; about 1 if the router always had a CPU
     * @param routerOverrunPackets packets that the emulated network lost unintentionally
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Result(
            double seconds,
            boolean over,
            double ratioToBound,
            double sourceCopies,
            @Nullable Double duplicateShare,
            List<HostResult> hosts,
            double cpuBusyShare,
            long routerStallMillis,
            long routerOverrunPackets) {
        /** A longer stall can trigger TCP's retransmission timeout. */
        private static final long STALL_MILLIS_MAX = 200;

        /** Returns whether the emulation itself may have delayed the transfer. */
        public boolean unreliable() {
            return routerStallMillis > STALL_MILLIS_MAX || routerOverrunPackets > 0;
        }
    }

    /**
     * One host in a transfer. Its sent and received copies are its IP bytes divided by the file size.
     *
     * @param seconds until the host had the file; null for the source, and for a host that did not finish
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record HostResult(@Nullable Double seconds, double sentCopies, double receivedCopies) {}

    /**
     * One tool's figures across all networks. For a stopped transfer, the time until it was stopped is used.
     *
     * @param overCount the number of stopped transfers
     * @param worstRatioTo for each tool listed after this one, the largest ratio of this tool's time to that tool's; empty unless
     *     this tool is a build of Banyan
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Overall(
            Summary ratioToBound,
            long overCount,
            @Nullable Double duplicateShareMax,
            Map<String, Double> worstRatioTo) {}

    static NetworksReport of(List<Tool> tools, boolean concurrent, List<Network> networks) {
        Map<String, Overall> summary = new LinkedHashMap<>();
        for (Tool tool : tools) {
            List<Result> own = results(networks, tool);
            Map<String, Double> worst = new LinkedHashMap<>();
            for (Tool other : tools) {
                if (!tool.isThirdParty() && other.compareTo(tool) > 0) {
                    List<Result> theirs = results(networks, other);
                    for (int i = 0; i < own.size(); i++) {
                        worst.merge(
                                other.label(),
                                round(own.get(i).seconds() / theirs.get(i).seconds()),
                                Math::max);
                    }
                }
            }
            summary.put(
                    tool.label(),
                    new Overall(
                            Summary.of(own, Result::ratioToBound, 3),
                            own.stream().filter(Result::over).count(),
                            own.stream()
                                    .flatMap(result -> Stream.ofNullable(result.duplicateShare()))
                                    .max(Double::compare)
                                    .orElse(null),
                            worst));
        }
        return new NetworksReport(concurrent, List.copyOf(networks), summary, Machine.current());
    }

    private static List<Result> results(List<Network> networks, Tool tool) {
        return networks.stream()
                .map(network -> Objects.requireNonNull(network.results().get(tool.label())))
                .toList();
    }

    static double round(double value) {
        return Summary.round(value, 3);
    }

    /** Returns the report as text. */
    public List<String> lines() {
        record Row(String name, double boundSeconds, Result result) {
            String formatFigure(double value, int digits) {
                return (result.over ? "over " : "") + Format.decimal(value, digits);
            }
        }
        List<Row> rows = new ArrayList<>();
        networks.forEach(network -> network.results.forEach(
                (tool, result) -> rows.add(new Row(network.name + ", " + tool, network.boundSeconds, result))));
        List<String> lines = new FigureTable<>(rows)
                .text("", Row::name)
                .decimal("bound s", 1, Row::boundSeconds)
                .figure("last s", row -> row.formatFigure(row.result.seconds, 1))
                .figure("to bound", row -> row.formatFigure(row.result.ratioToBound, 2))
                .figure("source copies", row -> row.formatFigure(row.result.sourceCopies, 2))
                .figure("duplicates", row -> percent(row.result.duplicateShare))
                .figure("CPU busy", row -> percent(row.result.cpuBusyShare))
                .lines();
        summary.forEach((tool, overall) -> lines.add(tool + ": " + text(overall)));
        rows.stream()
                .filter(row -> row.result.unreliable())
                .forEach(row -> lines.add(row.name + " is unreliable: the emulated network stalled for up to "
                        + row.result.routerStallMillis + " ms and missed " + row.result.routerOverrunPackets
                        + " packets"));
        return lines;
    }

    private static String text(Overall overall) {
        List<String> parts = new ArrayList<>();
        parts.add("median " + Format.decimal(overall.ratioToBound().median(), 2) + " and worst "
                + Format.decimal(overall.ratioToBound().max(), 2) + " times the bound"
                + (overall.overCount() == 0 ? "" : ", or more (" + overall.overCount() + " stopped)"));
        if (overall.overCount() == 0) {
            overall.worstRatioTo()
                    .forEach((other, ratio) -> parts.add("at most " + Format.decimal(ratio, 2) + " times " + other));
        }
        Optional.ofNullable(overall.duplicateShareMax())
                .ifPresent(share -> parts.add("at most " + percent(share) + " duplicates"));
        return String.join("; ", parts);
    }

    private static String percent(@Nullable Double share) {
        return share == null ? "-" : Format.decimal(100 * share, 1) + " %";
    }
}
