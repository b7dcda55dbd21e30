package dev.banyan.bench.chaos;

import dev.banyan.bench.chaos.history.FaultKind;
import dev.banyan.bench.live.BenchException;
import dev.banyan.bench.live.Bounds;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The options of a run.
 *
 * @param steady the number of nodes that are never restarted, and whose resources are recorded
 * @param seconds for how long faults are injected
 * @param settleSeconds how long the nodes may take to converge
 * @param faults the kinds to inject
 * @param faultsRequired whether the run is refused if the machine cannot provide one of them
 */
public record ChaosOptions(
        long seed,
        int nodes,
        int steady,
        long seconds,
        long settleSeconds,
        Set<FaultKind> faults,
        boolean faultsRequired) {
    private static final int NODES_MIN = 4;
    private static final int NODES_MAX = 32;
    /** In a shorter time, not every workload can make progress. */
    private static final Duration DURATION_MIN = Duration.ofSeconds(30);
    /** The history is held in memory. */
    private static final Duration DURATION_MAX = Duration.ofHours(6);

    /** @throws IllegalArgumentException if an option is out of range */
    public ChaosOptions {
        Bounds.requireBetween("--nodes", NODES_MIN, NODES_MAX, nodes);
        Bounds.requireBetween("--steady", 0, nodes - 1, steady);
        Bounds.requireBetween("--duration, in seconds,", DURATION_MIN.toSeconds(), DURATION_MAX.toSeconds(), seconds);
        Bounds.requireBetween("--settle, in seconds,", 1, DURATION_MAX.toSeconds(), settleSeconds);
        faults = Set.copyOf(faults);
    }

    /**
     * Refuses a run that would pass without a fault that the user has asked for.
     *
     * @param unavailable the faults that the machine cannot provide, with the reasons
     * @throws BenchException if one of them is required
     */
    void requireFaults(Map<FaultKind, String> unavailable) {
        if (faultsRequired && !unavailable.isEmpty()) {
            Map.Entry<FaultKind, String> first =
                    unavailable.entrySet().iterator().next();
            throw new BenchException("the fault " + first.getKey() + " cannot run: " + first.getValue()
                    + "; correct that, or remove "
                    + unavailable.keySet().stream().map(FaultKind::toString).collect(Collectors.joining(", "))
                    + " from --faults");
        }
    }

    public Duration duration() {
        return Duration.ofSeconds(seconds);
    }

    /** Whether the nodes list the publishers and stores of the topics. Odd seeds do, so that successive runs cover both kinds of topic. */
    boolean restrictsTopics() {
        return seed % 2 != 0;
    }
}
