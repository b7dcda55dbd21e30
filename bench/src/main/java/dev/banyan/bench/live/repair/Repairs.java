package dev.banyan.bench.live.repair;

import dev.banyan.overlay.OverlayEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * A node's recovery times, from its journal. A time is 0 if the journal has no such event after the fault.
 *
 * @param noticedMillis from the fault until the node detected the loss of its parent
 * @param attachedMillis from the fault until the node had a new parent
 */
record Repairs(double noticedMillis, double attachedMillis) {
    /** Uses the first loss of a parent, and the first repair, after the fault. */
    static Repairs since(Instant fault, List<OverlayEvent> journal) {
        return new Repairs(
                millisUntilFirst(fault, journal, event -> event instanceof OverlayEvent.Orphaned),
                millisUntilFirst(
                        fault,
                        journal,
                        event -> event instanceof OverlayEvent.ParentChanged change && change.repair()));
    }

    private static double millisUntilFirst(Instant fault, List<OverlayEvent> journal, Predicate<OverlayEvent> wanted) {
        return journal.stream()
                .filter(event -> !event.at().isBefore(fault) && wanted.test(event))
                .findFirst()
                .map(event -> Duration.between(fault, event.at()).toNanos() / (double) TimeUnit.MILLISECONDS.toNanos(1))
                .orElse(0.0);
    }
}
