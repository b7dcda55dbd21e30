package dev.banyan.overlay.group.core;

import dev.banyan.overlay.state.core.Entry;
import dev.banyan.overlay.state.core.StateCore;
import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the contact rules need of the member table, in constant memory and constant time per entry. The table is read in full only to replace a
 * contact that has departed.
 */
final class MemberTable {
    private final NodeId self;
    private final VanishedMembers vanished;
    private ContactSample sample;
    private boolean sampleHasGap;
    private boolean edgeSeen;
    private @Nullable StateCore state;

    MemberTable(NodeId self) {
        this.self = self;
        this.vanished = new VanishedMembers(self);
        this.sample = new ContactSample(self);
    }

    /** The table is empty until this is called. */
    void readFrom(StateCore source) {
        state = source;
    }

    /** Takes a changed entry of another member, and returns whether the sample has changed. */
    boolean changed(Entry entry, boolean alive, long nowNanos) {
        NodeId member = MemberEntry.idOf(entry).orElse(null);
        edgeSeen |= member != null && member.isEdge();
        if (member != null && !alive) {
            vanished.add(member, nowNanos);
        } else {
            vanished.remove(entry.owner());
        }
        if (member == null || !alive) {
            return drop(entry.owner());
        }
        boolean replaced = !member.equals(sample.get(entry.owner())) && drop(entry.owner());
        return sample.offer(member) || replaced;
    }

    /** Takes a forgotten entry of another member, and returns whether the sample has changed. */
    boolean forgotten(Entry entry) {
        return drop(entry.owner());
    }

    private boolean drop(String name) {
        NodeId held = sample.get(name);
        if (held != null) {
            sample.remove(held);
            sampleHasGap = true;
        }
        return held != null;
    }

    /** Whether the table has ever listed another member that is an edge node. */
    boolean hasSeenEdge() {
        return edgeSeen;
    }

    /** The live members that can be contacts; see {@link ContactSample#held}. */
    Collection<NodeId> candidates() {
        if (sampleHasGap) {
            sampleHasGap = false;
            sample = new ContactSample(self);
            others().forEach(sample::offer);
        }
        return sample.held();
    }

    /** All live members except this node. Reads the whole table. */
    List<NodeId> others() {
        List<NodeId> others = new ArrayList<>();
        if (state != null) {
            state.forEachMember(entry -> {
                if (!entry.owner().equals(self.name())) {
                    MemberEntry.idOf(entry).ifPresent(others::add);
                }
            });
        }
        return others;
    }

    /** The number of live members. Reads the whole table, but decodes no entry. */
    int size() {
        int[] count = {0};
        if (state != null) {
            state.forEachMember(entry -> count[0]++);
        }
        return count[0];
    }

    /** See {@link StateCore#hasDeparted}. */
    boolean hasDeparted(NodeId member) {
        return state != null && state.hasDeparted(member);
    }

    VanishedMembers vanished() {
        return vanished;
    }
}
