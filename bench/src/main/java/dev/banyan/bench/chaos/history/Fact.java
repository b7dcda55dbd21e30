package dev.banyan.bench.chaos.history;

/** Something that a run did or saw. */
public sealed interface Fact permits Operation, Observation, Incident {
    /** Returns one line for a report. */
    String text();
}
