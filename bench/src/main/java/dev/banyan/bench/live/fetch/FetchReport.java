package dev.banyan.bench.live.fetch;

import dev.banyan.bench.live.FigureTable;
import dev.banyan.bench.live.Machine;
import dev.banyan.bench.live.Summary;
import java.util.List;

/** The results of {@code bench fetch}. */
public record FetchReport(List<Row> results, long fileBytes, int layers, Machine machine) {
    /**
     * One comparison. Lower values are better.
     *
     * @param ratio Banyan's value divided by the baseline's in the same round
     */
    public record Row(String name, String baselineName, Summary banyan, Summary baseline, Summary ratio) {}

    /** Returns the report as text. */
    public List<String> lines() {
        return new FigureTable<>(results)
                .text("", Row::name)
                .median("banyan", 2, Row::banyan)
                .median("baseline", 2, Row::baseline)
                .medianAndRange("ratio", 2, Row::ratio)
                .figure("compared with", Row::baselineName)
                .lines();
    }
}
