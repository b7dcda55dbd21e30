package dev.banyan.sim;

import dev.banyan.tree.sim.SimInvariant;
import dev.banyan.tree.sim.SimProcess;
import dev.banyan.tree.sim.SimView;
import java.util.Optional;

/**
 * Checks live streams: a subscriber receives no duplicates, and is notified of any messages that it misses. A node
 * reads only the bytes that are still in its logs, and its logs stay within its memory limit. Also reports the
 * incorrect receipts that {@link ReceiptLedger} finds.
 */
final class DeliveryInvariant implements SimInvariant {
    @Override
    public Optional<String> violation(SimView view, int changedNode) {
        Optional<SimProcess> process = view.process(changedNode);
        return process.isPresent() && process.get() instanceof SimNode node ? node.streamViolation() : Optional.empty();
    }
}
