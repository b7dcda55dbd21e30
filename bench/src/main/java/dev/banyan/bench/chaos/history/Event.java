package dev.banyan.bench.chaos.history;

/**
 * A {@link Fact} with its time and node. Times are milliseconds since the start of the run, by the benchmark's clock, not a node's.
 *
 * @param start when the operation or fault began; for an observation, when the client began to read
 * @param end when it ended; not before {@code start}
 * @param node the node that was used or observed; empty for a phase of the run, and for a fault, which lists its nodes
 */
public record Event<F extends Fact>(long start, long end, String node, F fact) {
    /** Returns whether the event overlaps an interval, whose ends are inclusive. */
    public boolean overlaps(long from, long to) {
        return start <= to && end >= from;
    }
}
