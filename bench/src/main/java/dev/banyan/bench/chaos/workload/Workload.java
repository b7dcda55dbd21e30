package dev.banyan.bench.chaos.workload;

import dev.banyan.bench.chaos.history.Feature;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * A client that repeats one kind of operation. Its methods are called by one thread at a time. They record the failures
 * of nodes in the history, and throw {@link IOException} only if the run's own files fail.
 */
interface Workload {
    /** Returns the features of its operations. */
    List<Feature> features();

    /** Returns the average pause between two steps. */
    Duration pause();

    /** Performs one operation. It is called repeatedly while faults occur. */
    void step() throws IOException;

    /** Records what the nodes have now. It is called repeatedly after the faults, until they have converged. */
    default void observe() throws IOException {}

    /** Performs a last operation, which must succeed on all members. It is called once, after convergence. */
    default void finish() throws IOException {}
}
