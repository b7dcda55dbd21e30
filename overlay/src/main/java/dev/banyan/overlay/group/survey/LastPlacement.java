package dev.banyan.overlay.group.survey;

import dev.banyan.overlay.OverlayEvent;
import java.util.Optional;

/** Why this node has its place in the tree, or has none: the event that tells. Any thread. */
public final class LastPlacement {
    private Optional<OverlayEvent> place = Optional.empty();
    private Optional<OverlayEvent> loss = Optional.empty();

    public synchronized void happened(OverlayEvent event) {
        if (event instanceof OverlayEvent.ParentChanged changed) {
            // Without a reason the lost parent is heard again: the place is what it was.
            place = changed.reason().isPresent() ? Optional.of(event) : place;
            loss = Optional.empty();
        } else if (event instanceof OverlayEvent.Orphaned) {
            loss = Optional.of(event);
        }
    }

    /** Empty before the node has its first place. */
    public synchronized Optional<OverlayEvent> event() {
        return loss.or(() -> place);
    }
}
