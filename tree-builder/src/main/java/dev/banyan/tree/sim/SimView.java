package dev.banyan.tree.sim;

import java.util.Optional;

/** A read-only view of a running simulation, for invariants and for the scenario. */
public interface SimView {
    /** The virtual time, in nanoseconds since the start. */
    long nowNanos();

    /** One more than the largest index of any node that has ever been started. */
    int nodeCount();

    /** Whether the node has a process, even a frozen one. */
    boolean isAlive(int node);

    /** Whether the node's process is {@linkplain Simulation#freeze frozen}, that is, suspended as by SIGSTOP. */
    boolean isFrozen(int node);

    /** The node's process; empty if the node is not alive. */
    Optional<SimProcess> process(int node);

    /** Whether a partition separates the two nodes. */
    boolean isPartitioned(int a, int b);

    /** The number of links that the node's process regards as open. */
    int openLinkCount(int node);

    /** The total bytes in the send buffers of the node's links. */
    long bufferedBytes(int node);

    /** Counters of the run so far. */
    SimMetrics metrics();
}
