package dev.banyan.sim;

import dev.banyan.tree.sim.SimInvariant;
import dev.banyan.tree.sim.SimView;
import java.util.Optional;

/** Checks that no node holds more bytes of a transfer in memory than the transfer's window. */
record TransferBoundInvariant(SimGroup group) implements SimInvariant {

    @Override
    public Optional<String> violation(SimView view, int changedNode) {
        SimNode node = group.nodeAt(changedNode);
        return node == null ? Optional.empty() : node.transfers().windowViolation();
    }
}
