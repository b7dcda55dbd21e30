package dev.banyan.overlay.group.survey;

import dev.banyan.overlay.OverlayEvent;
import java.util.Optional;

/** Keeps the latest event that explains why this node has its position in the tree, or has none. Thread-safe. */
public final class LastPlacement {
    private Optional<OverlayEvent> placement = Optional.empty();
    private Optional<OverlayEvent> parentLoss = Optional.empty();

    public synchronized void onEvent(OverlayEvent event) {
        if (event instanceof OverlayEvent.ParentChanged changed) {
            // An event without a reason means that the lost parent has recovered, so the earlier reason still holds.
            placement = changed.reason().isPresent() ? Optional.of(event) : placement;
            parentLoss = Optional.empty();
        } else if (event instanceof OverlayEvent.Orphaned) {
            parentLoss = Optional.of(event);
        }
    }

    /** Returns the parent's loss if the node is orphaned, else the last parent change with a reason; empty if none. */
    public synchronized Optional<OverlayEvent> event() {
        return parentLoss.or(() -> placement);
    }
}
