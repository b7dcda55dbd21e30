package dev.banyan.bench.live.fetch;

import dev.banyan.bench.harness.Shell;
import dev.banyan.bench.harness.Watcher;
import dev.banyan.bench.live.Summary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Runs a warm-up and the measured rounds, and collects Banyan's and the baseline's values. Not thread-safe. */
final class Rounds {
    private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(20);
    private static final int DECIMAL_PLACES = 3;

    /** One round; number 0 is the warm-up. */
    @FunctionalInterface
    interface Round {
        void run(int roundNumber) throws IOException;
    }

    private record Sample(String baselineName, double banyan, double baseline) {}

    private final Map<String, List<Sample>> samples = new LinkedHashMap<>();
    private final int measuredRoundCount;
    private final Watcher watcher;
    private int roundNumber;

    Rounds(int measuredRoundCount, Watcher watcher) {
        this.measuredRoundCount = measuredRoundCount;
        this.watcher = watcher;
    }

    void run(String name, Round round) throws IOException {
        for (roundNumber = 0; roundNumber <= measuredRoundCount; roundNumber++) {
            watcher.progress(
                    roundNumber,
                    measuredRoundCount + 1,
                    name + (roundNumber == 0 ? ", warm-up" : ", round " + roundNumber));
            round.run(roundNumber);
        }
    }

    void recordUnlessWarmUp(String metric, double banyan, String baselineName, double baseline) {
        if (roundNumber > 0) {
            samples.computeIfAbsent(metric, _ -> new ArrayList<>()).add(new Sample(baselineName, banyan, baseline));
        }
    }

    List<FetchReport.Row> rows() {
        List<FetchReport.Row> rows = new ArrayList<>();
        samples.forEach((metric, values) -> rows.add(new FetchReport.Row(
                metric,
                values.getFirst().baselineName(),
                Summary.of(values, Sample::banyan, DECIMAL_PLACES),
                Summary.of(values, Sample::baseline, DECIMAL_PLACES),
                Summary.of(values, sample -> sample.banyan() / sample.baseline(), DECIMAL_PLACES))));
        return rows;
    }

    /** Runs a command, and returns its wall-clock time in seconds. */
    static double timeCommand(Object... command) {
        long startNanos = System.nanoTime();
        Shell.run(COMMAND_TIMEOUT, Shell.words(command));
        return (System.nanoTime() - startNanos) / 1e9;
    }

    /** Checks that the copy equals the original, and then deletes the copy. */
    static void verifyAndDelete(Path original, Path copy) throws IOException {
        timeCommand("cmp", original, copy);
        Files.delete(copy);
    }
}
