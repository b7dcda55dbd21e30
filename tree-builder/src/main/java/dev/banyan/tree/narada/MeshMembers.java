package dev.banyan.tree.narada;

import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * {@link Narada}'s table of the live members. It keeps tombstones of those that died or left, so that stale gossip does not revive them.
 * The setting {@code member-limit} bounds the live members. A tombstone for an unknown member is stored only while the table has
 * fewer than twice that many entries.
 */
final class MeshMembers {
    /** The retention time of a tombstone. It must exceed the time that stale gossip needs to cross the mesh. */
    private static final Duration TOMBSTONE_RETENTION = Duration.ofMinutes(2);

    private final MeshState state;
    private final TreeMap<NodeId, KnownMember> known = new TreeMap<>();
    private final KnownMember self;
    private int livingCount;
    private boolean limitReported;

    private KnownMember[] listed = new KnownMember[0];
    private int digest;
    private boolean listStale = true;

    MeshMembers(MeshState state) {
        this.state = state;
        self = new KnownMember(state.self, NaradaSettings.RTT_SAMPLES);
        self.routeCost = 0;
        admit(self);
    }

    KnownMember self() {
        return self;
    }

    /** Returns the number of known live members, including this member. */
    int livingCount() {
        return livingCount;
    }

    boolean isFull() {
        return livingCount >= state.settings.memberLimit();
    }

    @Nullable
    KnownMember find(NodeId id) {
        return known.get(id);
    }

    /** Returns all entries, including tombstones, in ascending order of their IDs. */
    Iterable<KnownMember> all() {
        return known.values();
    }

    /** Returns the live and {@linkplain #isLingering lingering} members in ascending order. Do not modify the array. */
    KnownMember[] listed() {
        if (listStale) {
            rebuildList();
        }
        return listed;
    }

    /** Returns a hash of {@link #listed}, with which members detect that their lists differ. */
    int digest() {
        listed();
        return digest;
    }

    /** Returns the member's entry, creating it if necessary. At {@code member-limit}, a new entry is not stored. */
    KnownMember getOrAdd(NodeId id) {
        KnownMember member = known.get(id);
        if (member == null) {
            member = new KnownMember(id, NaradaSettings.RTT_SAMPLES);
            if (isFull()) {
                reportLimit(id, state.settings.memberLimit());
            } else {
                admit(member);
            }
        }
        return member;
    }

    /** Records a message from the member, and returns its entry. A dead member is revived if there is room. */
    KnownMember heardFrom(NodeId id) {
        KnownMember member = getOrAdd(id);
        if (member.status == KnownMember.Status.DEAD) {
            revive(member);
        }
        if (member.isLiving()) {
            markAlive(member);
        }
        return member;
    }

    /**
     * Returns the entry of a member that requests or accepts a link. If it is a tombstone, discards any old link to the
     * member, and revives the member if there is room.
     */
    KnownMember getOrRevive(NodeId id) {
        KnownMember member = getOrAdd(id);
        if (member.isGone()) {
            state.neighbours.remove(id);
            revive(member);
        }
        return member;
    }

    /** Applies a gossiped sequence number. A number above the last known one shows that the member is alive. */
    void onGossip(KnownMember member, long sequence) {
        if (sequence <= member.sequence || member == self || member.status == KnownMember.Status.OUTSIDE) {
            return;
        }
        member.sequence = sequence;
        if (member.isGone()) {
            revive(member);
        }
        if (member.isLiving()) {
            markAlive(member);
        }
    }

    /** Applies a report that a member died or left, unless a newer sequence number of the member is known. */
    void onGone(MeshMessage.Gone report) {
        KnownMember member = known.get(report.member());
        if (member == self) {
            // Adopt the reported sequence number, so that the next refresh exceeds it and refutes the report.
            // Sequence numbers are clock times in milliseconds, so cap the number at the current time.
            self.sequence = Math.max(self.sequence, Math.min(report.sequence(), state.now / 1_000_000));
            state.refreshSoon();
        } else if (member == null) {
            if (known.size() < 2 * state.settings.memberLimit()) {
                member = new KnownMember(report.member(), NaradaSettings.RTT_SAMPLES);
                known.put(member.id, member);
                addTombstone(member, report.sequence(), report.left());
            }
        } else if (member.isLiving() && report.sequence() >= member.sequence) {
            addTombstone(member, report.sequence(), report.left());
        }
    }

    /** Declares the member dead as of its last known sequence number. */
    void declareDead(KnownMember member) {
        if (member.isLiving()) {
            addTombstone(member, member.sequence, false);
        }
    }

    /** Removes the tombstones that are older than {@link #TOMBSTONE_RETENTION}, except those of neighbours. */
    void expireTombstones() {
        long retentionNanos = TOMBSTONE_RETENTION.toNanos();
        known.values()
                .removeIf(member -> member.isGone()
                        && state.now - member.goneNanos > retentionNanos
                        && !state.neighbours.containsKey(member.id));
    }

    /**
     * Whether the member left less than {@link NaradaSettings#LEAVE_LINGER} ago. Routes may still use such a member.
     */
    boolean isLingering(KnownMember member) {
        return member.status == KnownMember.Status.LEFT
                && state.now - member.goneNanos < NaradaSettings.LEAVE_LINGER.toNanos();
    }

    void invalidateList() {
        listStale = true;
    }

    /** Emits an event that the member limit was exceeded. Further events are suppressed until there is room again. */
    void reportLimit(NodeId refused, int limit) {
        if (!limitReported) {
            limitReported = true;
            state.emit(new TreeEvent.GroupOutgrewBuilder(refused, limit));
        }
    }

    /** Re-enables the member limit event. Called when a peer accepts a link, which shows that the group has room. */
    void resetLimitReported() {
        limitReported = false;
    }

    private void admit(KnownMember member) {
        member.status = KnownMember.Status.LIVING;
        member.lastAliveNanos = state.now;
        known.put(member.id, member);
        livingCount++;
        membershipChanged();
    }

    private void markAlive(KnownMember member) {
        member.lastAliveNanos = state.now;
        member.suspectedSinceNanos = MeshState.NEVER;
    }

    private void revive(KnownMember member) {
        if (!isFull()) {
            admit(member);
        } else {
            reportLimit(member.id, state.settings.memberLimit());
        }
    }

    private void addTombstone(KnownMember member, long sequence, boolean left) {
        if (member.isLiving()) {
            livingCount--;
            limitReported = false;
        }
        member.status = left ? KnownMember.Status.LEFT : KnownMember.Status.DEAD;
        member.sequence = Math.max(member.sequence, sequence);
        member.goneNanos = state.now;
        member.goneAnnouncements = 0;
        member.suspectedSinceNanos = MeshState.NEVER;
        Neighbour neighbour = state.neighbours.get(member.id);
        if (neighbour != null && left) {
            neighbour.leaving = true;
        } else if (neighbour != null) {
            state.neighbours.remove(member.id);
        }
        membershipChanged();
    }

    private void membershipChanged() {
        listStale = true;
        state.routesStale = true;
        state.offersDue = true;
        state.refreshSoon();
    }

    private void rebuildList() {
        List<KnownMember> list = new ArrayList<>(known.size());
        int hash = 1;
        for (KnownMember member : known.values()) {
            if (member.isLiving() || isLingering(member)) {
                member.listIndex = list.size();
                list.add(member);
                hash = 31 * hash + member.id.digest();
            }
        }
        listed = list.toArray(KnownMember[]::new);
        digest = hash;
        listStale = false;
    }
}
