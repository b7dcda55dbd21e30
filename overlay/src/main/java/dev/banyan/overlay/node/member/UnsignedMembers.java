package dev.banyan.overlay.node.member;

import dev.banyan.overlay.base.BoundedMap;
import dev.banyan.overlay.engine.state.Tables;
import dev.banyan.overlay.engine.state.core.Entry;
import dev.banyan.overlay.engine.state.core.StateCore;
import dev.banyan.tree.config.Names;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Finds the members whose entries in the member table reach this node without a signature. Thread-safe. */
final class UnsignedMembers {
    private static final int REJECTED_MAX = 64;

    /** The members that are missing from the member table because their entries were unsigned, oldest first. */
    private final Set<String> rejectedOwners = BoundedMap.newSet(REJECTED_MAX);

    /** Returns a name that a neighbour has claimed, in a form that is safe to log. */
    static String printableName(String owner) {
        return Names.NODE.matcher(owner).matches() ? owner : "a node with an invalid name";
    }

    synchronized void recordRejected(Entry entry) {
        if (!entry.table().equals(StateCore.MEMBER_TABLE)) {
            return;
        }
        rejectedOwners.remove(entry.owner());
        if (entry.value().isPresent() && Names.NODE.matcher(entry.owner()).matches()) {
            rejectedOwners.add(entry.owner());
        }
    }

    /**
     * Returns the sorted names of the other members and {@link #rejectedOwners} that have no signed entry. Forgets the
     * rejected owners that now have one.
     */
    synchronized List<String> find(Collection<String> members, String self, Tables tables) {
        Set<String> unsigned = new TreeSet<>(members);
        unsigned.addAll(rejectedOwners);
        unsigned.remove(self);
        tables.forEach(StateCore.MEMBER_TABLE, (entry, _) -> {
            if (entry.seal().isPresent()) {
                unsigned.remove(entry.owner());
                rejectedOwners.remove(entry.owner());
            }
        });
        return List.copyOf(unsigned);
    }
}
