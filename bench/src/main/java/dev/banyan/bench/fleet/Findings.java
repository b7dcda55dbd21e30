package dev.banyan.bench.fleet;

import dev.banyan.bench.live.Summary;
import dev.banyan.server.cli.text.Format;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Collects the results of one phase of {@code bench fleet}. If the phase fails, the results so far are reported. */
final class Findings {
    private static final int DIGITS = 3;

    private final Map<String, Number> figures = new LinkedHashMap<>();
    private final List<String> lines = new ArrayList<>();

    /** Records a figure for the JSON report, and returns it. */
    double putFigure(String name, double value) {
        figures.put(name, Summary.round(value, DIGITS));
        return value;
    }

    /** Records a count for the JSON report, and returns it. */
    long putCount(String name, long value) {
        figures.put(name, value);
        return value;
    }

    /** Records a duration in seconds, and returns it as text. */
    String putSeconds(String name, double value) {
        return Format.seconds(putFigure(name, value));
    }

    /** Adds a line to the text report. */
    void addLine(String line) {
        lines.add(line);
    }

    FleetReport.Result result(Phase phase, FleetReport.Status status, double startedAt, @Nullable String reason) {
        return new FleetReport.Result(
                phase, status, Summary.round(startedAt, 1), new LinkedHashMap<>(figures), List.copyOf(lines), reason);
    }
}
