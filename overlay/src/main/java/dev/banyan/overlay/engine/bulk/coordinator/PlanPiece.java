package dev.banyan.overlay.engine.bulk.coordinator;

import dev.banyan.overlay.engine.bulk.plan.StripePlan;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.tree.protocol.NodeId;

/**
 * A message that carries a part of a transfer's {@link StripePlan}. The plan states which members relay chunks to which
 * others. A newer plan of the transfer makes the message obsolete.
 */
public interface PlanPiece {
    TransferId id();

    long epoch();

    NodeId root();

    /** Returns the version of the plan: its sequence number ({@link #epoch}) and the tree root that made it. */
    default StripePlan.Version version() {
        return new StripePlan.Version(epoch(), root());
    }
}
