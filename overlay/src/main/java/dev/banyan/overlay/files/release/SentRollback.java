package dev.banyan.overlay.files.release;

import dev.banyan.overlay.engine.bulk.coordinator.ResultEntry;
import dev.banyan.overlay.engine.bulk.coordinator.TransferOutcome;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.files.release.core.RollbackPlan;
import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A rollback that this node has sent, with the data needed to compute its outcome.
 *
 * @param includesSelf whether the sender is among the selected members
 */
public record SentRollback(RollbackPlan plan, NodeId self, boolean includesSelf) {
    /** Adds the sender's state to the others' results. Ignores failures of members that lack the directory. */
    public TransferOutcome combineResults(TransferOutcome others, MemberState own) {
        List<ResultEntry> entries = new ArrayList<>(others.entries());
        if (includesSelf) {
            entries.add(new ResultEntry(self, 0, own));
        }
        List<ResultEntry> counted = new ArrayList<>();
        for (ResultEntry entry : entries) {
            Optional<MemberState> state = plan.countedState(entry.node().name(), entry.state());
            state.ifPresent(known -> counted.add(new ResultEntry(entry.node(), entry.version(), known)));
        }
        return others.with(counted, !includesSelf || own.isSettled());
    }
}
