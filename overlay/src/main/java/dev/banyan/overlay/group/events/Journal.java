package dev.banyan.overlay.group.events;

import dev.banyan.overlay.OverlayEvent;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;

/**
 * A bounded log of a group's newest events. The root logs a member event whenever a member attaches or detaches. A full
 * log evicts member events first while they occupy more than half of it, so that in a large group they do not displace
 * the node's own history. Not thread-safe.
 */
public final class Journal {
    private final int capacity;
    private final Deque<NumberedEvent> ownEvents = new ArrayDeque<>();
    private final Deque<NumberedEvent> memberEvents = new ArrayDeque<>();
    private long nextNumber;

    private record NumberedEvent(long number, OverlayEvent event) {}

    public Journal(int capacity) {
        this.capacity = capacity;
    }

    public void add(OverlayEvent event) {
        boolean isMemberEvent =
                event instanceof OverlayEvent.MemberAttached || event instanceof OverlayEvent.MemberDetached;
        (isMemberEvent ? memberEvents : ownEvents).addLast(new NumberedEvent(nextNumber++, event));
        if (ownEvents.size() + memberEvents.size() > capacity) {
            (memberEvents.size() > capacity / 2 ? memberEvents : ownEvents).removeFirst();
        }
    }

    /** Oldest first. */
    public List<OverlayEvent> events() {
        List<NumberedEvent> merged = new ArrayList<>(ownEvents.size() + memberEvents.size());
        Stream.of(ownEvents, memberEvents).forEach(merged::addAll);
        merged.sort(Comparator.comparingLong(NumberedEvent::number));
        return merged.stream().map(NumberedEvent::event).toList();
    }
}
