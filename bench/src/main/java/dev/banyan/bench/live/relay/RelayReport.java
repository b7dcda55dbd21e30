package dev.banyan.bench.live.relay;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.banyan.bench.live.FigureTable;
import dev.banyan.bench.live.Machine;
import dev.banyan.bench.live.Summary;
import dev.banyan.server.cli.text.Format;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The results of {@code bench relay}.
 *
 * @param cpuToNio the highest median {@link Figures#cpuToNio} of Banyan's relay in any cell; null unless both Banyan's
 *     relay and the NIO relay ran
 * @param rounds the number of turns (measurements) of each contestant (relay implementation) in each cell
 * @param windowSeconds the measurement time of one turn
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record RelayReport(
        @Nullable Double cpuToNio, List<Cell> cells, int rounds, double windowSeconds, Machine machine) {
    private static final int DIGITS = 3;

    public RelayReport {
        cells = List.copyOf(cells);
    }

    /** One combination of message size and fan-out. The contestants are in the order of their turns. */
    public record Cell(int sizeBytes, int fanOut, Map<String, Figures> contestants) {
        public Cell {
            contestants = Collections.unmodifiableMap(new LinkedHashMap<>(contestants));
        }
    }

    /**
     * The {@linkplain RelayTurn figures} of one contestant in one cell.
     *
     * @param cpuToNio its CPU time per GB divided by that of the NIO relay in the same round; null unless that relay ran
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Figures(
            Summary cpuSecondsPerGb,
            Summary megabytesPerSecond,
            @Nullable Summary cpuToNio) {}

    /** @param turns the measurements, by cell and contestant name; each list has one per round */
    static RelayReport of(RelayOptions options, Map<RelayOptions.CellKey, Map<String, List<RelayTurn>>> turns) {
        List<Cell> cells = options.cells().stream()
                .map(key -> cell(key, turns.getOrDefault(key, Map.of())))
                .toList();
        return new RelayReport(
                worstCpuToNio(cells).orElse(null),
                cells,
                options.rounds(),
                options.measurementTime().toMillis() / 1e3,
                Machine.current());
    }

    private static Optional<Double> worstCpuToNio(List<Cell> cells) {
        return cells.stream()
                .map(cell -> cell.contestants().get(RelayOptions.BANYAN))
                .filter(figures -> figures != null && figures.cpuToNio() != null)
                .map(figures -> figures.cpuToNio().median())
                .max(Double::compare);
    }

    private static Cell cell(RelayOptions.CellKey key, Map<String, List<RelayTurn>> turns) {
        Map<String, Figures> contestants = new LinkedHashMap<>();
        turns.forEach((name, contestantTurns) ->
                contestants.put(name, figures(contestantTurns, turns.get(RelayOptions.NIO))));
        return new Cell(key.sizeBytes(), key.fanOut(), contestants);
    }

    private static Figures figures(List<RelayTurn> contestantTurns, @Nullable List<RelayTurn> nioTurns) {
        return new Figures(
                Summary.of(contestantTurns, RelayTurn::cpuSecondsPerGb, DIGITS),
                Summary.of(contestantTurns, RelayTurn::megabytesPerSecond, 0),
                nioTurns == null
                        ? null
                        : Summary.of(cpuRatios(contestantTurns, nioTurns)).rounded(DIGITS));
    }

    private static List<Double> cpuRatios(List<RelayTurn> contestantTurns, List<RelayTurn> nioTurns) {
        return IntStream.range(0, contestantTurns.size())
                .mapToObj(round -> contestantTurns.get(round).cpuSecondsPerGb()
                        / nioTurns.get(round).cpuSecondsPerGb())
                .toList();
    }

    /** Returns the report as text. */
    public List<String> lines() {
        record Row(Cell cell, String relay, Figures figures) {}
        List<Row> rows = new ArrayList<>();
        cells.forEach(cell -> cell.contestants().forEach((relay, figures) -> rows.add(new Row(cell, relay, figures))));
        List<String> lines = new FigureTable<>(rows)
                .figure("message", row -> row.cell().sizeBytes() + " bytes")
                .figure("fan-out", row -> row.cell().fanOut())
                .text("relay", Row::relay)
                .medianAndRange("CPU s/GB", 2, row -> row.figures().cpuSecondsPerGb())
                .median("MB/s", 0, row -> row.figures().megabytesPerSecond())
                .median("CPU to nio", 2, row -> row.figures().cpuToNio())
                .lines();
        if (cpuToNio != null) {
            lines.add("Banyan's relay uses " + Format.decimal(cpuToNio, 2)
                    + " times the CPU of the plain NIO relay in the worst combination");
        }
        return lines;
    }
}
