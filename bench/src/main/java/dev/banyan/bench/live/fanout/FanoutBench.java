package dev.banyan.bench.live.fanout;

import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.harness.BenchHosts;
import dev.banyan.bench.harness.HostNetwork;
import dev.banyan.bench.harness.Watcher;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Measures each contestant (system) once per round, with one publisher and the same number of subscribers. One such
 * measurement is a turn. After a failed turn, the contestant's processes (its crew) are restarted. After two failures
 * in a row it is skipped, because a failing turn can take minutes.
 */
public final class FanoutBench {
    private static final int FAILURES_IN_A_ROW_MAX = 2;

    private final FanoutOptions options;
    private final Watcher watcher;
    private final Map<Contestant, FanoutCrew> crews = new LinkedHashMap<>();
    private final Map<Contestant, List<@Nullable FanoutTurn>> turns = new LinkedHashMap<>();
    private final Map<Contestant, List<String>> failures = new LinkedHashMap<>();

    public FanoutBench(FanoutOptions options, Watcher watcher) {
        this.options = options;
        this.watcher = watcher;
    }

    /**
     * Measures all contestants.
     *
     * @throws BenchException if every turn failed
     */
    public FanoutReport run() {
        List<Contestant> available =
                options.contestants().stream().filter(this::checkAvailable).toList();
        available.forEach(contestant ->
                contestant.syncPolicy().ifPresent(policy -> watcher.note(contestant.label() + " stores " + policy)));
        Optional<HostNetwork> network =
                options.linkRate().map(rate -> new HostNetwork(options.subscribers() + 1, _ -> rate, Duration.ZERO));
        BenchHosts hosts = network.isPresent() ? network.get() : BenchHosts.LOOPBACK;
        try {
            for (int round = 1; round <= options.rounds(); round++) {
                for (Contestant contestant : available) {
                    watcher.progress(
                            turns.values().stream().mapToInt(List::size).sum(),
                            options.rounds() * available.size(),
                            contestant.label() + ", round " + round);
                    List<@Nullable FanoutTurn> contestantTurns =
                            turns.computeIfAbsent(contestant, _ -> new ArrayList<>());
                    boolean tried = !isGivenUp(contestantTurns);
                    contestantTurns.add(tried ? measureTurn(contestant, hosts) : null);
                    if (tried && isGivenUp(contestantTurns) && round < options.rounds()) {
                        watcher.note(contestant.label() + " failed " + FAILURES_IN_A_ROW_MAX
                                + " times in a row; skipping its remaining rounds");
                    }
                }
            }
        } finally {
            crews.values().forEach(FanoutCrew::close);
            network.ifPresent(HostNetwork::close);
        }
        if (turns.values().stream().flatMap(List::stream).allMatch(turn -> turn == null)) {
            throw new BenchException("all systems failed: "
                    + failures.entrySet().stream()
                            .map(each -> each.getKey().label() + ": " + String.join("; ", each.getValue()))
                            .collect(Collectors.joining("; ")));
        }
        return FanoutReport.of(options, turns, failures);
    }

    /** Whether the last {@link #FAILURES_IN_A_ROW_MAX} turns are all null, that is, failed or skipped. */
    static boolean isGivenUp(List<@Nullable FanoutTurn> turns) {
        int count = turns.size();
        return count >= FAILURES_IN_A_ROW_MAX
                && turns.subList(count - FAILURES_IN_A_ROW_MAX, count).stream().allMatch(Objects::isNull);
    }

    /** Returns whether a contestant can run, and otherwise reports why not. */
    private boolean checkAvailable(Contestant contestant) {
        Optional<String> unavailableReason = contestant.unavailableReason();
        unavailableReason.ifPresent(reason -> {
            watcher.note(contestant.label() + " is skipped: " + reason);
            failures.put(contestant, new ArrayList<>(List.of("skipped: " + reason)));
        });
        return unavailableReason.isEmpty();
    }

    private @Nullable FanoutTurn measureTurn(Contestant contestant, BenchHosts hosts) {
        try {
            FanoutTurn turn = crews.computeIfAbsent(contestant, key -> new FanoutCrew(key, options, hosts))
                    .turn();
            if (options.restart()) {
                closeCrew(contestant);
            }
            return turn;
        } catch (BenchException e) {
            if (Thread.currentThread().isInterrupted()) {
                throw e;
            }
            watcher.note(contestant.label() + " failed: " + e.getMessage());
            failures.computeIfAbsent(contestant, _ -> new ArrayList<>()).add(String.valueOf(e.getMessage()));
            closeCrew(contestant);
            return null;
        }
    }

    private void closeCrew(Contestant contestant) {
        FanoutCrew crew = crews.remove(contestant);
        if (crew != null) {
            crew.close();
        }
    }
}
