package dev.banyan.bench.distribute;

import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.harness.BenchHosts;
import dev.banyan.bench.harness.Harness;
import dev.banyan.bench.harness.RandomFile;
import dev.banyan.bench.harness.Watcher;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Measures the CPU time of a process that receives, stores and forwards a file. A chain of three Banyan nodes alternates with a
 * chain of plain sockets, and all rounds use the same processes.
 */
public record ReceiveBench(ReceiveOptions options, Watcher watcher) {
    /** The recipients in a chain: the measured relay and its child. */
    private static final int RECIPIENTS = 2;

    /** Warm-up ends after this many consecutive turns with negligible JIT compilation; high, as turns are short. */
    private static final int SETTLED_TURNS = 10;

    /** Measures both chains, or throws a {@link BenchException}. */
    public ReceiveReport run() {
        try (Harness harness = new Harness()) {
            Path file = harness.scratch().resolve("file");
            RandomFile.write(file, options.sizeBytes());
            Crew<?> banyan = startCrew(Contestant.BANYAN, harness);
            Crew<?> nio = startCrew(Contestant.HASHING_CHAIN, harness);
            warmUp("banyan", banyan, file);
            warmUp("nio", nio, file);
            List<DistributeTurn> banyanTurns = new ArrayList<>();
            List<DistributeTurn> nioTurns = new ArrayList<>();
            for (int round = 0; round < options.rounds(); round++) {
                progress(round, "round " + (round + 1));
                banyanTurns.add(banyan.measureTurn(file, options.sizeBytes()));
                nioTurns.add(nio.measureTurn(file, options.sizeBytes()));
            }
            return ReceiveReport.of(options, banyanTurns, nioTurns);
        }
    }

    private Crew<?> startCrew(Contestant contestant, Harness harness) {
        progress(0, contestant.label() + ": starting " + (RECIPIENTS + 1) + " processes");
        Crew.Testbed testbed = new Crew.Testbed(BenchHosts.LOOPBACK, harness);
        return contestant == Contestant.BANYAN
                ? new GroupCrew(contestant, testbed, true).start(RECIPIENTS)
                : contestant.start(testbed, RECIPIENTS);
    }

    private void warmUp(String name, Crew<?> crew, Path file) {
        crew.warmUp(
                file,
                options.sizeBytes(),
                options.warmUpsMax(),
                SETTLED_TURNS,
                run -> progress(0, name + ", warm-up " + run));
    }

    private void progress(int done, String what) {
        watcher.progress(done, options.rounds(), what);
    }
}
