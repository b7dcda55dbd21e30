package dev.banyan.bench.chaos.fault;

import dev.banyan.bench.chaos.history.FaultKind;
import java.time.Duration;
import java.util.List;

/**
 * A fault that is yet to be injected.
 *
 * @param delay the time from the repair of the preceding fault in the same sequence to the injection of this one
 * @param nodes the indexes of the affected nodes; for a partition, those on one side
 * @param mayRestart whether none of the nodes is steady or spared, so that a full disk may include a restart
 * @param seed the seed for the random choices during the injection, such as a loss rate
 */
public record PlannedFault(
        FaultKind kind, Duration delay, Duration length, List<Integer> nodes, boolean mayRestart, long seed) {}
