package dev.banyan.bench.chaos.history;

/** The content of an {@link Event}: a client's operation, an observation on a node, or an incident such as a fault. */
public sealed interface Fact permits Operation, Observation, Incident {
    /** Returns one line for a report. */
    String text();
}
