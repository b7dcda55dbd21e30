package dev.banyan.sim;

import java.util.Optional;

/** Defines which simulated nodes can open connections to which. Nodes are identified by their indices. */
public interface SimReachability {
    /** Every node reaches every other. */
    SimReachability FULL = (_, _) -> true;

    /** Whether a connection attempt arrives. An attempt that does not arrive is dropped silently. */
    boolean canDial(int from, int to);

    /** The public address from which {@code to} sees the connections of {@code from}; empty if no NAT router translates them. */
    default Optional<String> natAddress(int from, int to) {
        return Optional.empty();
    }
}
