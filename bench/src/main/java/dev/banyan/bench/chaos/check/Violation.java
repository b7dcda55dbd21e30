package dev.banyan.bench.chaos.check;

import java.util.List;

/**
 * A broken promise.
 *
 * @param history the events that contradict the promise, and the faults between them, in the order of their starts
 */
public record Violation(Promise promise, String summary, List<Step> history) {
    /**
     * An event. Times are seconds since the start of the run.
     *
     * @param node empty for a fault
     */
    public record Step(double start, double end, String node, String text) {}

    public Violation {
        history = List.copyOf(history);
    }
}
