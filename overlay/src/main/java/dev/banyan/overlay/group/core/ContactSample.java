package dev.banyan.overlay.group.core;

import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Selects contacts from any number of members in constant memory: the oldest members, which are the same on every node,
 * and others chosen by a hash of their name and this node's name. The result does not depend on the order of the calls
 * of {@link #offer}, and a member that joins a group of N changes the result with a probability of about 32 / N.
 */
final class ContactSample {
    static final int OLDEST_COUNT = 16;
    /** The number of contacts besides the oldest. This node counts as one, unless it is among the oldest or not dialable. */
    static final int OTHERS_COUNT = 16;

    /** The order of contacts, which defines "oldest": core nodes before edge nodes, then by lowest incarnation. */
    static final Comparator<NodeId> BY_AGE = (a, b) -> {
        int byRole = Boolean.compare(a.isEdge(), b.isEdge());
        int byAge = byRole != 0 ? byRole : Long.compare(a.incarnation(), b.incarnation());
        return byAge != 0 ? byAge : a.compareTo(b);
    };

    private final NodeId self;
    private final TreeSet<NodeId> oldest = new TreeSet<>(BY_AGE);
    /** The first members in hash order; enough to supply {@link #OTHERS_COUNT} contacts even if the set also contains all the oldest. */
    private final TreeSet<NodeId> byHash;
    /** The union of {@link #oldest} and {@link #byHash}, by name. */
    private final Map<String, NodeId> membersByName = new LinkedHashMap<>();

    ContactSample(NodeId self) {
        this.self = self;
        this.byHash = new TreeSet<>(byHash(self));
    }

    /** An order of members that looks random, differs from node to node, and is the same in every process. */
    static Comparator<NodeId> byHash(NodeId self) {
        long salt = (long) self.name().hashCode() << Integer.SIZE;
        return (a, b) -> {
            int byHash = Long.compare(
                    mix(salt + a.name().hashCode()), mix(salt + b.name().hashCode()));
            return byHash != 0 ? byHash : a.compareTo(b);
        };
    }

    /** The finalizer of MurmurHash3. */
    private static long mix(long value) {
        long mixed = (value ^ (value >>> 33)) * 0xff51afd7ed558ccdL;
        mixed = (mixed ^ (mixed >>> 33)) * 0xc4ceb9fe1a85ec53L;
        return mixed ^ (mixed >>> 33);
    }

    /** Considers a member, and returns whether the sample has changed. Keeps only a member's latest incarnation. */
    boolean offer(NodeId member) {
        NodeId before = membersByName.get(member.name());
        if (!member.isDialable()
                || member.equals(self)
                || (before != null && before.incarnation() >= member.incarnation())) {
            return false;
        }
        if (before != null) {
            remove(before);
        }
        boolean isAmongOldest = addIfAmongBest(oldest, OLDEST_COUNT, member);
        boolean isSampled = addIfAmongBest(byHash, OLDEST_COUNT + OTHERS_COUNT, member);
        return isAmongOldest || isSampled || before != null;
    }

    private boolean addIfAmongBest(NavigableSet<NodeId> best, int limit, NodeId member) {
        if (best.size() == limit) {
            NodeId worst = best.last();
            if (best.comparator().compare(member, worst) > 0) {
                return false;
            }
            best.remove(worst);
            if (!oldest.contains(worst) && !byHash.contains(worst)) {
                membersByName.remove(worst.name());
            }
        }
        best.add(member);
        membersByName.put(member.name(), member);
        return true;
    }

    /** Removes a member. No other takes its place, because the sample does not remember those that it has rejected. */
    void remove(NodeId member) {
        oldest.remove(member);
        byHash.remove(member);
        membersByName.remove(member.name());
    }

    @Nullable
    NodeId get(String name) {
        return membersByName.get(name);
    }

    /** A view of all members in the sample, which may be more than {@link #contacts} returns. */
    Collection<NodeId> members() {
        return membersByName.values();
    }

    /** Returns the contacts in the order {@link #BY_AGE}, with this node if it is dialable. */
    List<NodeId> contacts() {
        TreeSet<NodeId> contacts = new TreeSet<>(oldest);
        if (self.isDialable()) {
            contacts.add(self);
            if (contacts.size() > OLDEST_COUNT && !contacts.last().equals(self)) {
                contacts.pollLast();
            }
        }
        for (NodeId member : byHash) {
            if (contacts.size() < OLDEST_COUNT + OTHERS_COUNT) {
                contacts.add(member);
            }
        }
        return new ArrayList<>(contacts);
    }
}
