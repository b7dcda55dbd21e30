package dev.banyan.bench.demo;

import dev.banyan.overlay.OverlayEvent;
import dev.banyan.overlay.TreeSnapshot;
import dev.banyan.server.cli.text.Format;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the parent and children of every demo node from its events, and counts the changes. Prints a line for each
 * repair, as when an orphan (a node that has lost its parent) finds a new parent. Thread-safe.
 */
final class TreeHistory {
    private final Screen screen;
    private final Map<String, String> cities = new TreeMap<>();
    private final Map<String, NodeState> states = new TreeMap<>();
    private final Map<String, Instant> killTimes = new TreeMap<>();
    private boolean countingRepairs;
    private int childrenMax;
    private long missedEvents;
    private long changes;
    private long lastChangeNanos = System.nanoTime();

    /** Guarded by the lock of the enclosing {@link TreeHistory}. */
    private static final class NodeState {
        private final TreeSet<String> children = new TreeSet<>();
        /** The children that an event has named. Events take precedence over snapshots, which may be older. */
        private final TreeSet<String> childrenInEvents = new TreeSet<>();

        private @Nullable String parent;
        /** Whether an event has set the parent. Snapshots then no longer change the parent. */
        private boolean parentFromEvent;

        /** The loss of the parent that has not been repaired yet; null if there is none. */
        private OverlayEvent.@Nullable Orphaned orphanedEvent;

        private int orphanedCount;
        private int reattachedCount;
        private Duration slowestRepair = Duration.ZERO;
    }

    TreeHistory(Iterable<Location> locations, Screen screen) {
        this.screen = screen;
        locations.forEach(location -> {
            cities.put(location.node(), location.label());
            states.put(location.node(), new NodeState());
        });
    }

    /** Resets the counts of orphans and re-attachments, and starts counting. */
    synchronized void startCounting() {
        countingRepairs = true;
        states.values().forEach(state -> {
            state.orphanedCount = 0;
            state.reattachedCount = 0;
            state.slowestRepair = Duration.ZERO;
        });
    }

    /** Records a kill. Later events of that node are ignored. */
    synchronized void markKilled(String node, Instant at) {
        killTimes.put(node, at);
    }

    /** Adds a snapshot, which supplies the state from before the demo subscribed to the node's events. */
    synchronized void addSnapshot(TreeSnapshot snapshot) {
        if (killTimes.containsKey(snapshot.self())) {
            return;
        }
        NodeState state = stateOf(snapshot.self());
        if (!state.parentFromEvent) {
            state.parent = snapshot.parent().orElse(null);
        }
        state.children.removeIf(child -> !state.childrenInEvents.contains(child));
        snapshot.children().stream()
                .map(TreeSnapshot.Child::name)
                .filter(child -> !state.childrenInEvents.contains(child))
                .forEach(state.children::add);
        childrenMax = Math.max(childrenMax, state.children.size());
    }

    /** Adds an event. The events of one node arrive in order. */
    synchronized void addEvent(String node, OverlayEvent event) {
        if (killTimes.containsKey(node)) {
            return;
        }
        NodeState state = stateOf(node);
        switch (event) {
            case OverlayEvent.ChildAttached attached -> {
                state.childrenInEvents.add(attached.child());
                state.children.add(attached.child());
                childrenMax = Math.max(childrenMax, state.children.size());
            }
            case OverlayEvent.ChildDetached detached -> {
                state.childrenInEvents.add(detached.child());
                state.children.remove(detached.child());
            }
            case OverlayEvent.Orphaned orphaned -> lostParent(state, orphaned);
            case OverlayEvent.ParentChanged changed -> parentChanged(node, state, changed);
            case OverlayEvent.Missed gap -> missedEvents += gap.count();
            default -> {}
        }
    }

    /** Records the failure of a node's event stream, which counts as a missed event unless the node was killed. */
    synchronized void streamFailed(String node) {
        missedEvents += killTimes.containsKey(node) ? 0 : 1;
    }

    private void lostParent(NodeState state, OverlayEvent.Orphaned orphaned) {
        if (state.orphanedEvent == null) {
            state.orphanedEvent = orphaned;
            state.orphanedCount += countingRepairs ? 1 : 0;
        }
        countChange();
    }

    private void countChange() {
        changes++;
        lastChangeNanos = System.nanoTime();
    }

    private void parentChanged(String node, NodeState state, OverlayEvent.ParentChanged changed) {
        countChange();
        state.parent = changed.to().orElse(null);
        state.parentFromEvent = true;
        OverlayEvent.Orphaned orphanedEvent = state.orphanedEvent;
        state.orphanedEvent = null;
        if (orphanedEvent == null && !changed.repair()) {
            return;
        }
        Optional<String> formerParent =
                orphanedEvent == null ? changed.from() : Optional.of(orphanedEvent.lostParent());
        Duration repairTime = formerParent
                .flatMap(parent -> Optional.ofNullable(killTimes.get(parent)))
                .map(death -> nonNegative(Duration.between(death, changed.at())))
                .orElse(changed.detached());
        if (countingRepairs) {
            state.reattachedCount++;
            state.slowestRepair = state.slowestRepair.compareTo(repairTime) < 0 ? repairTime : state.slowestRepair;
        }
        screen.print(Screen.Tone.GOOD, repairMessage(node, formerParent, changed, repairTime));
    }

    private String repairMessage(
            String node, Optional<String> formerParent, OverlayEvent.ParentChanged changed, Duration repairTime) {
        String loss = cityOf(node) + " lost its parent"
                + formerParent.map(parent -> " " + cityOf(parent)).orElse("");
        if (changed.to().isPresent() && changed.to().equals(changed.from())) {
            return loss + "; the connection recovered";
        }
        String gain = changed.to()
                .map(parent -> "re-attached to " + cityOf(parent)
                        + (repairTime.isZero() ? " without interruption" : " after " + Format.millis(repairTime)))
                .orElse("is now the root");
        return loss + "; " + gain;
    }

    private static Duration nonNegative(Duration duration) {
        return duration.isNegative() ? Duration.ZERO : duration;
    }

    private String cityOf(String node) {
        return cities.getOrDefault(node, node);
    }

    private NodeState stateOf(String node) {
        NodeState state = states.get(node);
        if (state == null) {
            throw new IllegalArgumentException("no such node: " + node);
        }
        return state;
    }

    /** Most children that any node had at once. */
    synchronized int childrenMax() {
        return childrenMax;
    }

    /** Losses of a parent at living nodes, since {@link #startCounting}. */
    synchronized int parentLosses() {
        return living().mapToInt(state -> state.orphanedCount).sum();
    }

    /** Repairs (re-attachments after the loss of a parent) at living nodes, since {@link #startCounting}. */
    synchronized int reattachments() {
        return living().mapToInt(state -> state.reattachedCount).sum();
    }

    /** The duration of the longest repair that {@link #reattachments} counts. */
    synchronized Duration slowestReattachment() {
        return living().map(state -> state.slowestRepair)
                .max(Duration::compareTo)
                .orElse(Duration.ZERO);
    }

    /** Events dropped because this JVM was slow, plus failed event streams. If positive, other counts may be low. */
    synchronized long missedEvents() {
        return missedEvents;
    }

    /** The number of times that any node has lost or changed its parent. */
    synchronized long changes() {
        return changes;
    }

    synchronized Duration timeSinceLastChange() {
        return Duration.ofNanos(System.nanoTime() - lastChangeNanos);
    }

    /**
     * Returns whether both the snapshot and the recorded events show that the node has a living parent or is the root.
     * Unless events were missed, they must also name the same parent.
     */
    synchronized boolean confirmsAttached(TreeSnapshot snapshot) {
        NodeState state = stateOf(snapshot.self());
        return state.orphanedEvent == null
                && snapshot.attached()
                && snapshot.parent().filter(killTimes::containsKey).isEmpty()
                && (missedEvents > 0 || snapshot.parent().equals(Optional.ofNullable(state.parent)));
    }

    private Stream<NodeState> living() {
        return states.entrySet().stream()
                .filter(entry -> !killTimes.containsKey(entry.getKey()))
                .map(Map.Entry::getValue);
    }
}
