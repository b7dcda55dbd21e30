package dev.banyan.bench.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.bench.chaos.history.Event;
import dev.banyan.bench.chaos.history.FaultKind;
import dev.banyan.bench.chaos.history.History;
import dev.banyan.bench.chaos.history.Incident;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RunStatisticsTest {
    private static Event<?> fault(long start, long end, FaultKind kind) {
        return new Event<>(start, end, "", new Incident.Fault(kind, List.of("a"), ""));
    }

    @Test
    void aDiagnosisListsTheFaultsByTheirStartAndQuotesEachLog(@TempDir Path logs) throws IOException {
        // The last byte is the first half of a character, as a kill can leave it.
        Files.writeString(
                logs.resolve("a.log"),
                "1 INFO up\n2 ERROR first\ncause\n3 ERROR second\n\u00c3",
                StandardCharsets.ISO_8859_1);
        Files.writeString(logs.resolve("b.log"), "1 INFO up\n");
        History history = new History(
                List.of("a", "b"), List.of(fault(2000, 3000, FaultKind.KILL), fault(1000, 9500, FaultKind.PARTITION)));

        assertThat(RunStatistics.diagnosis(history, logs))
                .containsExactly(
                        "",
                        "fault timeline:",
                        "      1.0 to     9.5 s           fault partition on a",
                        "      2.0 to     3.0 s           fault kill on a",
                        "",
                        "a; errors in its log: 2 ERROR first | cause | 3 ERROR second",
                        "b; end of its log: 1 INFO up");
    }

    @Test
    void theDiagnosisOfALongRunCountsTheFaultsThatItOmits(@TempDir Path logs) {
        History history = new History(List.of(), Collections.nCopies(100, fault(0, 1, FaultKind.PAUSE)));

        assertThat(RunStatistics.diagnosis(history, logs))
                .filteredOn(line -> line.contains("fault pause"))
                .hasSize(40);
        assertThat(RunStatistics.diagnosis(history, logs)).contains("  and 60 more");
    }
}
