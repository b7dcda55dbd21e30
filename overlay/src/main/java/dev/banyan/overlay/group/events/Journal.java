package dev.banyan.overlay.group.events;

import dev.banyan.overlay.OverlayEvent;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;

/**
 * A bounded log of a group's newest events. The root has an event for every member that attaches or detaches. A full log evicts
 * those events first while they occupy more than half of it, so that a large group cannot evict the node's own history. Not thread-safe.
 */
public final class Journal {
    private final int capacity;
    private final Deque<Line> own = new ArrayDeque<>();
    private final Deque<Line> ofMembers = new ArrayDeque<>();
    private long count;

    private record Line(long number, OverlayEvent event) {}

    public Journal(int capacity) {
        this.capacity = capacity;
    }

    public void add(OverlayEvent event) {
        boolean ofMember = event instanceof OverlayEvent.MemberAttached || event instanceof OverlayEvent.MemberDetached;
        (ofMember ? ofMembers : own).addLast(new Line(count++, event));
        if (own.size() + ofMembers.size() > capacity) {
            (ofMembers.size() > capacity / 2 ? ofMembers : own).removeFirst();
        }
    }

    /** Oldest first. */
    public List<OverlayEvent> events() {
        List<Line> lines = new ArrayList<>(own.size() + ofMembers.size());
        Stream.of(own, ofMembers).forEach(lines::addAll);
        lines.sort(Comparator.comparingLong(Line::number));
        return lines.stream().map(Line::event).toList();
    }
}
