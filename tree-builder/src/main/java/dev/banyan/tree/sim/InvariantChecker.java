package dev.banyan.tree.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Checks the invariants of a simulation, reports violations, and hashes all events so that runs can be compared. */
final class InvariantChecker {
    private static final int EVENT_TEXT_MAX = 300;

    private final long seed;
    private final Simulation simulation;
    private final List<SimInvariant> invariants = new ArrayList<>();
    private String rerunCommand;
    private long traceHash;
    private Object currentEvent = "nothing yet";

    InvariantChecker(long seed, Simulation simulation) {
        this.seed = seed;
        this.simulation = simulation;
        this.rerunCommand = "the same scenario with seed " + seed;
    }

    void add(SimInvariant invariant) {
        invariants.add(invariant);
    }

    void setRerunCommand(String command) {
        rerunCommand = command;
    }

    long traceHash() {
        return traceHash;
    }

    /** Records the event that a process is about to handle, and adds it to the trace hash. */
    void begin(long nowNanos, int node, SimEvent event) {
        currentEvent = event;
        addToTrace(nowNanos, node, TraceHash.code(event));
    }

    /** Records the current scenario action or injected fault, so that a violation can name it. */
    void begin(Object action) {
        currentEvent = action;
    }

    void addToTrace(long nowNanos, int node, int code) {
        traceHash = TraceHash.mix(traceHash ^ nowNanos, node, code);
    }

    void check(int node) {
        for (int i = 0; i < invariants.size(); i++) {
            Optional<String> broken = invariants.get(i).violation(simulation, node);
            if (broken.isPresent()) {
                throw violation(node, broken.get(), null);
            }
        }
    }

    SimViolation violation(int node, String what, @Nullable Throwable cause) {
        String event = String.valueOf(currentEvent);
        String shown = event.length() > EVENT_TEXT_MAX ? event.substring(0, EVENT_TEXT_MAX) + "..." : event;
        return new SimViolation(what, seed, simulation.nowNanos(), node, shown, rerunCommand, cause);
    }
}
