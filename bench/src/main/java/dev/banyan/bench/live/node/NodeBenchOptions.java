package dev.banyan.bench.live.node;

import dev.banyan.bench.live.Bounds;
import java.time.Duration;
import java.util.List;

/**
 * What {@code bench node} measures.
 *
 * @param contestants in the order of their turns
 * @param nodes members of each, every one a process, 1 to 32
 * @param settling time between the last start and the idle window
 * @param window in which idle members are watched; 100 ms or more
 * @param commands how often each command is run, 1 to 20
 */
public record NodeBenchOptions(
        List<Contestant> contestants, int nodes, Duration settling, Duration window, int commands) {
    private static final int NODES_MAX = 32;
    private static final int COMMANDS_MAX = 20;
    private static final Duration WINDOW_MIN = Duration.ofMillis(100);

    public NodeBenchOptions {
        contestants = List.copyOf(contestants);
        Bounds.requireBetween("--nodes", 1, NODES_MAX, nodes);
        Bounds.requireBetween("--commands", 1, COMMANDS_MAX, commands);
        if (window.compareTo(WINDOW_MIN) < 0) {
            throw new IllegalArgumentException("--idle must be at least 100ms, was " + window.toMillis() + "ms");
        }
        if (contestants.isEmpty() || contestants.stream().distinct().count() < contestants.size()) {
            throw new IllegalArgumentException("--contestants must name at least one system, without duplicates");
        }
    }
}
