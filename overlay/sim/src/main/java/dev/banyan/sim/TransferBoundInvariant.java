package dev.banyan.sim;

import dev.banyan.tree.sim.SimInvariant;
import dev.banyan.tree.sim.SimView;
import java.util.Optional;

/** Checks that no node holds more bytes of a transfer in memory than the transfer's window. */
final class TransferBoundInvariant implements SimInvariant {
    private final SimGroup group;

    TransferBoundInvariant(SimGroup group) {
        this.group = group;
    }

    @Override
    public Optional<String> violation(SimView view, int changedNode) {
        SimNode node = group.nodeAt(changedNode);
        return node == null ? Optional.empty() : node.transfers().windowViolation();
    }
}
