package dev.banyan.tree.planned;

import dev.banyan.tree.latency.Coordinate;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import java.util.Collection;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The members for which the {@link Planner} plans a tree. The roster is built from heartbeats alone, and {@code member-limit} bounds it.
 *
 * <p>Any member that receives heartbeats keeps a roster, even before it knows that it is the planner. Members learn of
 * a planner's failure at different times, so some send heartbeats to the next planner before that member has noticed
 * the failure.
 */
final class PlanRoster {
    /** One member as the planner knows it. */
    static final class Entry {
        final NodeId id;
        Member member;
        Coordinate coordinate;
        long lastHeartbeatNanos;
        /** The place last sent to the member. {@link #placedEpoch} is the epoch of its plan; 0 if none was sent. */
        Place place = Place.NONE;

        long placedEpoch;

        private Entry(Member member, Coordinate coordinate) {
            this.id = member.id();
            this.member = member;
            this.coordinate = coordinate;
        }
    }

    private final PlanState state;
    private final TreeMap<NodeId, Entry> entries = new TreeMap<>();

    PlanRoster(PlanState state) {
        this.state = state;
    }

    /** Returns the entries in ascending order of node ID. */
    Collection<Entry> entries() {
        return entries.values();
    }

    @Nullable
    Entry find(NodeId node) {
        return entries.get(node);
    }

    boolean contains(NodeId node) {
        return entries.containsKey(node);
    }

    /** Whether the roster has room for another member. One entry is reserved for the local node. */
    boolean hasRoom() {
        int others = entries.size() - (contains(state.self) ? 1 : 0);
        return others < state.settings.memberLimit() - 1;
    }

    /** Records a heartbeat. Returns whether a new plan is needed, because the member is new or has changed. */
    boolean recordHeartbeat(Member member, Coordinate coordinate) {
        Entry entry = entries.get(member.id());
        boolean isNewOrChanged = entry == null || !entry.member.equals(member);
        if (entry == null) {
            entry = new Entry(member, coordinate);
            entries.put(entry.id, entry);
        }
        entry.member = member;
        entry.coordinate = coordinate;
        entry.lastHeartbeatNanos = state.now;
        return isNewOrChanged;
    }

    /** Returns the highest-ranked member, which becomes the root. */
    Optional<Entry> highestRanked() {
        Entry best = null;
        for (Entry entry : entries.values()) {
            if (best == null || entry.member.rank().isBetterThan(best.member.rank())) {
                best = entry;
            }
        }
        return Optional.ofNullable(best);
    }

    /** Removes the given members. Returns whether any was in the roster. */
    boolean forget(Collection<NodeId> gone) {
        return entries.keySet().removeAll(gone);
    }

    /** Removes the other members whose heartbeats have timed out. Returns whether there were any. */
    boolean forgetSilent() {
        long timeout = PlannedSettings.HEARTBEAT_TIMEOUT.toNanos();
        return entries.values()
                .removeIf(entry -> state.now - entry.lastHeartbeatNanos >= timeout && !entry.id.equals(state.self));
    }
}
