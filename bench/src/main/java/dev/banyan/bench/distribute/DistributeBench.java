package dev.banyan.bench.distribute;

import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.harness.BenchHosts;
import dev.banyan.bench.harness.Harness;
import dev.banyan.bench.harness.HostNetwork;
import dev.banyan.bench.harness.Installation;
import dev.banyan.bench.harness.RandomFile;
import dev.banyan.bench.harness.Watcher;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Measures how long each contestant takes to send a file of random bytes from one host to all others. */
public final class DistributeBench {
    /** Warm-up ends after this many transfers with little JIT compilation. One is enough, as it takes seconds. */
    private static final int SETTLED_TURNS = 1;

    private final DistributeOptions options;
    private final Watcher watcher;
    private final Map<Contestant, Installation> installations = new EnumMap<>(Contestant.class);

    public DistributeBench(DistributeOptions options, Watcher watcher) {
        this.options = options;
        this.watcher = watcher;
        options.baseline().ifPresent(directory -> installations.put(Contestant.BASELINE, Installation.in(directory)));
        if (options.contestants().contains(Contestant.INSTALLED)) {
            installations.put(Contestant.INSTALLED, Installation.current());
        }
    }

    /** Measures all contestants, or throws a {@link BenchException}. */
    public DistributeReport run() {
        Map<Contestant, List<DistributeTurn>> turns = new LinkedHashMap<>();
        Map<Contestant, List<DistributeTurn>> freshTurns = new LinkedHashMap<>();
        Map<Contestant, List<KillTurn>> killTurns = new LinkedHashMap<>();
        try (HostNetwork network = new HostNetwork(
                        options.sites() > 1 ? options.sites() : options.members() + 1,
                        options::rateOf,
                        options.delay());
                Harness harness = new Harness()) {
            Path file = harness.scratch().resolve("file");
            RandomFile.write(file, options.sizeBytes());
            BenchHosts hosts = options.sites() > 1 ? new SiteHosts(network, options.sites()) : network;
            for (Contestant contestant : options.contestants()) {
                Crew<?> crew = startCrew(contestant, hosts, harness);
                List<DistributeTurn> fresh = new ArrayList<>();
                for (int run = 0;
                        (contestant.isEmbedded() || contestant.isStandalone()) && run < options.runs();
                        run++) {
                    if (run > 0) {
                        crew.end();
                        crew = startCrew(contestant, hosts, harness);
                    }
                    watcher.progress(
                            runsBefore(contestant), totalRuns(), contestant.label() + ", fresh nodes " + (run + 1));
                    fresh.add(crew.measureTurn(file, options.sizeBytes()));
                }
                freshTurns.put(contestant, contestant.isStandalone() ? List.of() : fresh);
                turns.put(
                        contestant,
                        contestant.isStandalone() || (contestant.isEmbedded() && options.warmUpsMax() == 0)
                                ? fresh
                                : measureWarmTurns(contestant, crew, file));
                if (crew instanceof GroupCrew group && contestant.supportsKills() && options.killed() > 0) {
                    killTurns.put(contestant, measureKillTurns(group, turns.get(contestant), file));
                }
                crew.end();
            }
        }
        return DistributeReport.of(options, freshTurns, turns, killTurns);
    }

    /** Starts the contestant's processes, one per host. */
    private Crew<?> startCrew(Contestant contestant, BenchHosts hosts, Harness harness) {
        watcher.progress(
                runsBefore(contestant),
                totalRuns(),
                contestant.label() + ": starting " + (options.members() + 1) + " processes");
        return contestant.start(new Crew.Testbed(hosts, harness, installations), options.members());
    }

    private int runsBefore(Contestant contestant) {
        return options.contestants().indexOf(contestant) * options.runs();
    }

    private int totalRuns() {
        return options.contestants().size() * options.runs();
    }

    private List<DistributeTurn> measureWarmTurns(Contestant contestant, Crew<?> crew, Path file) {
        int before = runsBefore(contestant);
        int totalRuns = totalRuns();
        warmUp(crew, file, before, contestant.label());
        List<DistributeTurn> turns = new ArrayList<>();
        for (int run = 0; run < options.runs(); run++) {
            watcher.progress(before + run, totalRuns, contestant.label());
            turns.add(crew.measureTurn(file, options.sizeBytes()));
        }
        return turns;
    }

    private void warmUp(Crew<?> crew, Path file, int runsDone, String label) {
        crew.warmUp(
                file,
                options.sizeBytes(),
                options.warmUpsMax(),
                SETTLED_TURNS,
                run -> watcher.progress(runsDone, totalRuns(), label + ", warm-up " + run));
    }

    /**
     * Kills different recipients halfway through each run, to hit both relaying nodes and leaves. Restarted nodes are
     * warmed up before the next run: with 16 recipients, three cold JVMs added as much time as the kills did.
     */
    private List<KillTurn> measureKillTurns(GroupCrew crew, List<DistributeTurn> undisturbed, Path file) {
        double seconds = DistributeReport.medianRun(undisturbed, DistributeTurn::secondsOfLast)
                .secondsOfLast();
        Duration killDelay = Duration.ofNanos((long) (seconds / 2 * 1e9));
        List<KillTurn> turns = new ArrayList<>();
        for (int run = 0; run < options.runs(); run++) {
            int runsDone = runsBefore(crew.contestant) + options.runs();
            String label = crew.contestant.label() + " with " + options.killed() + " killed";
            if (run > 0) {
                warmUp(crew, file, runsDone, label);
            }
            watcher.progress(runsDone, totalRuns(), label);
            int first = run * options.killed();
            List<Integer> killed = IntStream.range(first, first + options.killed())
                    .mapToObj(i -> 1 + i % options.members())
                    .toList();
            turns.add(crew.measureTurnWithKills(file, killed, killDelay));
        }
        return turns;
    }
}
