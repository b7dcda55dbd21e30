package dev.banyan.overlay.engine.bulk.coordinator;

import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.tree.protocol.TreeProtocol;
import java.util.List;
import java.util.function.Consumer;

/** Delays this node's departure until the sources have acknowledged its final results, or a timeout expires. */
final class GracefulLeave {
    private final KnownTransfers transfers;
    private final long timeoutNanos;
    private final Consumer<CoordinatorEffect> effects;
    private boolean begun;
    private long deadlineNanos = TreeProtocol.NEVER;

    GracefulLeave(KnownTransfers transfers, CoordinatorSettings settings, Consumer<CoordinatorEffect> effects) {
        this.transfers = transfers;
        this.timeoutNanos = settings.leaveTimeout().toNanos();
        this.effects = effects;
    }

    boolean hasBegun() {
        return begun;
    }

    void begin(long nowNanos) {
        if (!begun) {
            begun = true;
            deadlineNanos = nowNanos + timeoutNanos;
        }
    }

    /** Lets the node leave once all its results are acknowledged or the timeout has expired. */
    void update(long nowNanos) {
        if (deadlineNanos == TreeProtocol.NEVER) {
            return;
        }
        List<TransferId> unacknowledged = transfers.allForUpdate().stream()
                .filter(transfer -> transfer.results.awaitsLeaveAcknowledgement())
                .map(transfer -> transfer.header.id())
                .toList();
        if (unacknowledged.isEmpty() || nowNanos >= deadlineNanos) {
            deadlineNanos = TreeProtocol.NEVER;
            effects.accept(new CoordinatorEffect.ReadyToLeave(unacknowledged));
        }
    }

    long nextWakeNanos() {
        return deadlineNanos;
    }
}
