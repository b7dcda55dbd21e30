package dev.banyan.overlay.group.events;

import dev.banyan.overlay.OverlayEvent;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;

/**
 * The newest events of a group. At the root every member that comes or goes is an event: these fill half of the journal at most once there
 * are others, so that a large group does not push out what happened to the node itself. Used under the lock of its owner.
 */
public final class Journal {
    private final int size;
    private final Deque<Line> own = new ArrayDeque<>();
    private final Deque<Line> ofMembers = new ArrayDeque<>();
    private long count;

    private record Line(long number, OverlayEvent event) {}

    /** @param size most events that are kept */
    public Journal(int size) {
        this.size = size;
    }

    public void add(OverlayEvent event) {
        boolean ofMember = event instanceof OverlayEvent.MemberAttached || event instanceof OverlayEvent.MemberDetached;
        (ofMember ? ofMembers : own).addLast(new Line(count++, event));
        if (own.size() + ofMembers.size() > size) {
            (ofMembers.size() > size / 2 ? ofMembers : own).removeFirst();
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
