package dev.banyan.overlay.bulk.coordinator;

import dev.banyan.overlay.bulk.transfer.TransferId;
import dev.banyan.tree.protocol.TreeProtocol;
import java.util.List;
import java.util.function.Consumer;

/**
 * How this node leaves the group: it stays until the sources know how their transfers ended here, or the time for that is over. What it has
 * to say of members goes on at once meanwhile.
 */
final class GracefulLeave {
    private final KnownTransfers transfers;
    private final long timeoutNanos;
    private final Consumer<CoordinatorEffect> effects;
    private boolean begun;
    private long untilNanos = TreeProtocol.NEVER;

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
            untilNanos = nowNanos + timeoutNanos;
        }
    }

    /** Lets the node go if nothing is to be waited for any more. */
    void update(long nowNanos) {
        if (untilNanos == TreeProtocol.NEVER) {
            return;
        }
        List<TransferId> unanswered = transfers.all().stream()
                .filter(share -> share.results.awaitsAnswer())
                .map(share -> share.header.id())
                .toList();
        if (unanswered.isEmpty() || nowNanos >= untilNanos) {
            untilNanos = TreeProtocol.NEVER;
            effects.accept(new CoordinatorEffect.MayLeave(unanswered));
        }
    }

    /** When the time is over, or {@link TreeProtocol#NEVER}. */
    long nextWakeNanos() {
        return untilNanos;
    }
}
