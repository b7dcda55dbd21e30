package dev.banyan.bench.distribute;

import dev.banyan.bench.live.FigureTable;
import dev.banyan.bench.live.Machine;
import dev.banyan.bench.live.Summary;
import dev.banyan.server.cli.text.Format;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * The results of {@code bench receive}.
 *
 * @param cpuToNio the CPU time of {@code banyan} divided by that of {@code nio} in the same round
 * @param banyan a node that receives the file, stores it and forwards it to one child
 * @param nio a plain relay on blocking channels that also hashes and writes the file
 */
public record ReceiveReport(
        Summary cpuToNio, Figures banyan, Figures nio, long fileBytes, int rounds, Machine machine) {
    private static final int DIGITS = 3;

    /**
     * The figures of one relay.
     *
     * @param cpuSecondsPerGb the CPU time of its process per GB received
     * @param seconds the time until its child had the whole file
     */
    public record Figures(Summary cpuSecondsPerGb, Summary seconds) {
        static Figures of(List<DistributeTurn> turns) {
            return new Figures(
                    Summary.of(turns, DistributeTurn::firstCpuSecondsPerGigabyte, DIGITS),
                    Summary.of(turns, DistributeTurn::secondsOfLast, DIGITS));
        }
    }

    /** Creates the report from two lists that each have one transfer per round. */
    static ReceiveReport of(ReceiveOptions options, List<DistributeTurn> banyan, List<DistributeTurn> nio) {
        List<Double> ratios = IntStream.range(0, banyan.size())
                .mapToObj(round -> banyan.get(round).firstCpuSecondsPerGigabyte()
                        / nio.get(round).firstCpuSecondsPerGigabyte())
                .toList();
        return new ReceiveReport(
                Summary.of(ratios).rounded(DIGITS),
                Figures.of(banyan),
                Figures.of(nio),
                options.sizeBytes(),
                options.rounds(),
                Machine.current());
    }

    /** Returns the report as text. */
    public List<String> lines() {
        List<String> lines = FigureTable.byName("", new TreeMap<>(Map.of("banyan", banyan, "nio", nio)))
                .medianAndRange("CPU s/GB", 2, Figures::cpuSecondsPerGb)
                .median("seconds", 2, Figures::seconds)
                .lines();
        lines.add("Banyan's relay uses " + Format.decimal(cpuToNio.median(), 2)
                + " times the CPU of the plain NIO relay (" + Format.bytes(fileBytes) + ", " + rounds + " rounds)");
        return lines;
    }
}
