package dev.banyan.bench.live.fanout;

import dev.banyan.bench.distribute.BenchHosts;
import dev.banyan.bench.distribute.HostNetwork;
import dev.banyan.bench.live.BenchException;
import dev.banyan.bench.live.Watcher;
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
 * Lets several systems carry the same messages from one publisher to the same number of subscribers, in turn. A contestant whose turn fails starts
 * again with new processes at its next, unless it has failed twice in a row: a turn that fails may take minutes.
 */
public final class FanoutBench {
    private static final int FAILURES_IN_A_ROW_MAX = 2;

    private final FanoutOptions options;
    private final Watcher watcher;
    private final Map<Contestant, Crew> crews = new LinkedHashMap<>();
    private final Map<Contestant, List<@Nullable FanoutTurn>> turns = new LinkedHashMap<>();
    private final Map<Contestant, List<String>> failures = new LinkedHashMap<>();

    /** @param watcher told of the progress, on the thread of {@link #run} */
    public FanoutBench(FanoutOptions options, Watcher watcher) {
        this.options = options;
        this.watcher = watcher;
    }

    /**
     * Measures all.
     *
     * @throws BenchException if no turn of anybody succeeded
     */
    public FanoutReport run() {
        List<Contestant> present =
                options.contestants().stream().filter(this::takesPart).toList();
        present.forEach(contestant ->
                contestant.syncPolicy().ifPresent(policy -> watcher.note(contestant.label() + " stores " + policy)));
        Optional<HostNetwork> network = options.conditions()
                .linkRate()
                .map(rate -> new HostNetwork(options.subscribers() + 1, host -> rate, Duration.ZERO));
        BenchHosts hosts = network.isPresent() ? network.get() : BenchHosts.LOOPBACK;
        try {
            for (int round = 1; round <= options.rounds(); round++) {
                for (Contestant contestant : present) {
                    watcher.doing(
                            turns.values().stream().mapToInt(List::size).sum(),
                            options.rounds() * present.size(),
                            contestant.label() + ", round " + round);
                    List<@Nullable FanoutTurn> own = turns.computeIfAbsent(contestant, any -> new ArrayList<>());
                    boolean tried = !isGivenUp(own);
                    own.add(tried ? turn(contestant, hosts) : null);
                    if (tried && isGivenUp(own) && round < options.rounds()) {
                        watcher.note(contestant.label() + " failed " + FAILURES_IN_A_ROW_MAX
                                + " times in a row; skipping its remaining rounds");
                    }
                }
            }
        } finally {
            crews.values().forEach(Crew::close);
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

    /** Whether a contestant with those turns is not tried again. */
    static boolean isGivenUp(List<@Nullable FanoutTurn> turns) {
        int count = turns.size();
        return count >= FAILURES_IN_A_ROW_MAX
                && turns.subList(count - FAILURES_IN_A_ROW_MAX, count).stream().allMatch(Objects::isNull);
    }

    /** Tells what one lacks that cannot. */
    private boolean takesPart(Contestant contestant) {
        Optional<String> obstacle = contestant.obstacle();
        obstacle.ifPresent(what -> {
            watcher.note(contestant.label() + " is skipped: " + what);
            failures.put(contestant, new ArrayList<>(List.of("skipped: " + what)));
        });
        return obstacle.isEmpty();
    }

    private @Nullable FanoutTurn turn(Contestant contestant, BenchHosts hosts) {
        try {
            FanoutTurn turn = crews.computeIfAbsent(contestant, absent -> new Crew(absent, options, hosts))
                    .turn();
            if (options.conditions().restarts()) {
                stop(contestant);
            }
            return turn;
        } catch (BenchException e) {
            if (Thread.currentThread().isInterrupted()) {
                throw e;
            }
            watcher.note(contestant.label() + " failed: " + e.getMessage());
            failures.computeIfAbsent(contestant, any -> new ArrayList<>()).add(String.valueOf(e.getMessage()));
            stop(contestant);
            return null;
        }
    }

    private void stop(Contestant contestant) {
        Crew crew = crews.remove(contestant);
        if (crew != null) {
            crew.close();
        }
    }
}
