package dev.banyan.overlay.engine.bulk.coordinator;

import dev.banyan.overlay.engine.bulk.plan.StripePlan;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.tree.protocol.NodeId;

/** A message that carries a part of a transfer's {@link StripePlan}, and that a newer plan makes obsolete. */
public interface PlanPiece {
    TransferId id();

    long epoch();

    NodeId root();

    default StripePlan.Version version() {
        return new StripePlan.Version(epoch(), root());
    }
}
