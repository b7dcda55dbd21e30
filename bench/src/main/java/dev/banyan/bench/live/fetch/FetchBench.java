package dev.banyan.bench.live.fetch;

import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.harness.Installation;
import dev.banyan.bench.harness.Watcher;
import dev.banyan.bench.live.Machine;
import java.io.IOException;
import java.util.stream.Collectors;

/** Runs the cases of {@code bench fetch}, each with its own nodes. */
public final class FetchBench {
    private FetchBench() {}

    /**
     * Measures the cases whose programs are installed, and reports the skipped cases to the watcher.
     *
     * @throws BenchException if a command fails, a copy differs from its original, or no case can run
     */
    public static FetchReport run(FetchBenchOptions options, Watcher watcher) {
        Rounds rounds = new Rounds(options.rounds(), watcher);
        try {
            Installation installation = Installation.current();
            for (FetchBenchOptions.Case benchCase : options.cases()) {
                if (benchCase.missingPrograms().isEmpty()) {
                    measure(benchCase, options, installation, rounds);
                } else {
                    watcher.note("skipping the case '" + benchCase + "': install "
                            + String.join(", ", benchCase.missingPrograms()));
                }
            }
        } catch (IOException e) {
            throw new BenchException("the benchmark failed: " + e, e);
        }
        if (rounds.rows().isEmpty()) {
            throw new BenchException("no case can run; install "
                    + options.cases().stream()
                            .flatMap(benchCase -> benchCase.missingPrograms().stream())
                            .distinct()
                            .collect(Collectors.joining(", ")));
        }
        return new FetchReport(rounds.rows(), options.sizeBytes(), options.layers(), Machine.current());
    }

    private static void measure(
            FetchBenchOptions.Case benchCase, FetchBenchOptions options, Installation installation, Rounds rounds)
            throws IOException {
        try (Testbed testbed = new Testbed(installation)) {
            switch (benchCase) {
                case GET -> new GetCases(testbed, rounds, options.sizeBytes()).measureUnlimited();
                case RANGES -> new GetCases(testbed, rounds, options.sizeBytes() / 2).measureRateLimited();
                case SEND -> new SendCase(testbed, rounds, options.sizeBytes()).run(false);
                case IMAGE -> new ImageCase(testbed, rounds, options.layers()).run();
            }
        }
        if (benchCase == FetchBenchOptions.Case.SEND) {
            try (Testbed testbed = new Testbed(installation)) {
                new SendCase(testbed, rounds, options.sizeBytes()).run(true);
            }
        }
    }
}
