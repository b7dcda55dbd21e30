package dev.banyan.tree.sim;

import java.util.Optional;

/** A condition that must hold after every event. It must be cheap, because it is checked millions of times. */
@FunctionalInterface
public interface SimInvariant {
    /**
     * Checks the condition.
     *
     * @param changedNode the node that just handled an event, or was crashed, frozen or thawed
     * @return a description of the violation, with the offending values; empty if the condition holds
     */
    Optional<String> violation(Simulation simulation, int changedNode);
}
