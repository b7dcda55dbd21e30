package dev.banyan.overlay.group.core;

import dev.banyan.overlay.engine.state.core.Entry;
import dev.banyan.overlay.engine.state.core.StateCore;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads the replicated member table, and keeps a {@link ContactSample} of it in constant memory and constant time per changed entry.
 * The sample is rebuilt from the whole table only if one of its members is removed, or if this node is or was behind
 * NAT and its site or connectivity changes.
 *
 * <p>A member behind NAT is a contact only for its own network. Such members have a separate sample, so that a branch office
 * that has lost its uplink can form a tree however large the group is.
 */
final class MemberTable {
    private final NodeId self;
    private final VanishedMembers vanished;
    private Member ownMember;
    private ContactSample sample;
    private ContactSample natSample;
    private boolean samplesStale;
    private boolean edgeSeen;
    private @Nullable StateCore state;

    MemberTable(Member ownMember) {
        this.self = ownMember.id();
        this.ownMember = ownMember;
        this.vanished = new VanishedMembers(self);
        this.sample = new ContactSample(self);
        this.natSample = new ContactSample(self);
    }

    /** Applies a change of this node's site or connectivity, and returns whether that may change the sample. */
    boolean selfChanged(Member updated) {
        boolean affectsSamples = updated.isBehindNat() || ownMember.isBehindNat();
        ownMember = updated;
        samplesStale |= affectsSamples;
        return affectsSamples;
    }

    /** Sets the state machine that holds the table. Until then, the table counts as empty. */
    void setStateCore(StateCore source) {
        state = source;
    }

    /** Applies a changed entry of another member, and returns whether the sample has changed. */
    boolean entryChanged(Entry entry, boolean alive, long nowNanos) {
        MemberEntry value = MemberEntry.of(entry).orElse(null);
        NodeId member = value == null ? null : value.id();
        edgeSeen |= member != null && member.isEdge();
        if (member != null && !alive) {
            vanished.add(member, nowNanos);
        } else {
            vanished.remove(entry.owner());
        }
        ContactSample targetSample = value != null && alive ? sampleFor(value) : null;
        if (member == null || targetSample == null) {
            return removeFromSamples(entry.owner());
        }
        boolean replaced = !member.equals(targetSample.get(entry.owner())) && removeFromSamples(entry.owner());
        return targetSample.offer(member) || replaced;
    }

    /** Returns the sample to which a member belongs; null for a member behind NAT in another network. */
    private @Nullable ContactSample sampleFor(MemberEntry member) {
        if (!member.connectivity().isBehindNat()) {
            return sample;
        }
        Site site = ownMember.siteOrNone();
        boolean isLocal = member.connectivity()
                        .publicAddress()
                        .equals(ownMember.connectivityOrDirect().publicAddress())
                || (!site.isNone() && site.sharesNetworkWith(member.site()));
        return isLocal ? natSample : null;
    }

    /** Removes another member whose entry the table has forgotten, and returns whether the sample has changed. */
    boolean entryForgotten(Entry entry) {
        return removeFromSamples(entry.owner());
    }

    private boolean removeFromSamples(String name) {
        ContactSample containingSample = natSample.get(name) == null ? sample : natSample;
        NodeId held = containingSample.get(name);
        if (held != null) {
            containingSample.remove(held);
            samplesStale = true;
        }
        return held != null;
    }

    /** Whether the table has ever listed another member that is an edge node. */
    boolean hasSeenEdge() {
        return edgeSeen;
    }

    /** The sampled live members that can be contacts, except those behind NAT; see {@link ContactSample#members}. */
    Collection<NodeId> sampledMembers() {
        rebuildSamplesIfStale();
        return sample.members();
    }

    /** The contacts behind NAT that may be on this node's network; possibly including this node. */
    List<NodeId> natContacts() {
        rebuildSamplesIfStale();
        return natSample.members().isEmpty() ? List.of() : natSample.contacts();
    }

    private void rebuildSamplesIfStale() {
        if (samplesStale && state != null) {
            sample = new ContactSample(self);
            natSample = new ContactSample(self);
            state.forEachMember(entry -> MemberEntry.of(entry)
                    .filter(_ -> !entry.owner().equals(self.name()))
                    .ifPresent(this::offer));
        }
        samplesStale = false;
    }

    private void offer(MemberEntry member) {
        ContactSample targetSample = sampleFor(member);
        if (targetSample != null) {
            targetSample.offer(member.id());
        }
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
            state.forEachMember(_ -> count[0]++);
        }
        return count[0];
    }

    /** The latest incarnation of a member, even if it is no longer alive. */
    Optional<NodeId> idOf(String name) {
        return Optional.ofNullable(state)
                .flatMap(table -> table.valueOf(name, StateCore.MEMBER_TABLE))
                .flatMap(value -> MemberEntry.decode(name, value))
                .map(MemberEntry::id);
    }

    /** See {@link StateCore#hasDeparted}. */
    boolean hasDeparted(NodeId member) {
        return state != null && state.hasDeparted(member);
    }

    VanishedMembers vanished() {
        return vanished;
    }
}
