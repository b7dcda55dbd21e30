package dev.banyan.bench.chaos.workload;

import dev.banyan.bench.chaos.history.Feature;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * A client of a chaos run that repeats one kind of operation. Unless marked thread-safe, its methods are called by one
 * thread at a time. They record the errors that nodes return in the history, and throw {@link IOException} only if the
 * harness cannot access its own files.
 */
abstract class Workload {
    final WorkloadContext context;

    /** The average pause between two steps. */
    final Duration pause;

    /** After the faults, steps continue, for a limited time, until an operation of each feature here has succeeded. */
    final List<Feature> features;

    Workload(WorkloadContext context, Duration pause, Feature... features) {
        this.context = context;
        this.pause = pause;
        this.features = List.of(features);
    }

    /** Performs one operation. It is called repeatedly during the faults, and then as {@link #features} describes. */
    abstract void step() throws IOException;

    /** Records the nodes' current state. It is called repeatedly after the faults, until the nodes have converged. */
    void observe() throws IOException {}

    /** Performs the last operations, which must work on all members. It is called once, after convergence. */
    void finish() throws IOException {}
}
