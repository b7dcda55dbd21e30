package dev.banyan.bench.live.fetch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.banyan.bench.harness.Watcher;
import dev.banyan.bench.live.Summary;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class FetchBenchTest implements Watcher {
    @Override
    public void progress(int done, int total, String what) {}

    @Override
    public void note(String line) {}

    @Test
    void ratiosPairTheValuesOfOneRoundAndOmitTheWarmUp() throws IOException {
        Rounds rounds = new Rounds(3, this);
        rounds.run("case", round -> rounds.recordUnlessWarmUp("case", round * round, "baseline", round));
        assertThat(rounds.rows()).extracting(FetchReport.Row::ratio).containsExactly(new Summary(2, 1, 3, 3));
    }

    @Test
    @Tag("benchmark")
    void measuresGetWithRealProcesses() {
        assumeTrue(FetchBenchOptions.Case.GET.missingPrograms().isEmpty());
        FetchReport report =
                FetchBench.run(new FetchBenchOptions(List.of(FetchBenchOptions.Case.GET), 9 << 20, 1, 1), this);
        assertThat(report.results())
                .hasSize(3)
                .allSatisfy(row -> assertThat(row.baseline().median()).isPositive());
    }

    @ParameterizedTest
    @Tag("benchmark")
    @EnumSource(names = "GET", mode = EnumSource.Mode.EXCLUDE)
    void measuresTheOtherCasesWithRealProcesses(FetchBenchOptions.Case one) {
        assumeTrue(one.missingPrograms().isEmpty());

        assertThat(FetchBench.run(new FetchBenchOptions(List.of(one), 9 << 20, 2, 1), this)
                        .results())
                .hasSizeGreaterThan(1)
                .allSatisfy(row -> assertThat(row.baseline().median()).isPositive());
    }
}
