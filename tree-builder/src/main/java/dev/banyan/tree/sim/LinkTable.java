package dev.banyan.tree.sim;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A hash table of one process's link ends, by ID. Uses open addressing with linear probing to avoid boxing the IDs. */
final class LinkTable {
    private @Nullable SimLinkEnd[] ends = new @Nullable SimLinkEnd[8];
    private int size;

    int openCount() {
        int count = 0;
        for (SimLinkEnd end : ends) {
            if (end != null && end.state == SimLinkEnd.State.OPEN) {
                count++;
            }
        }
        return count;
    }

    @Nullable
    SimLinkEnd get(long id) {
        int mask = ends.length - 1;
        for (int index = slot(id, mask); ; index = (index + 1) & mask) {
            SimLinkEnd end = ends[index];
            if (end == null || end.id == id) {
                return end;
            }
        }
    }

    void add(SimLinkEnd end) {
        if (size * 2 >= ends.length) {
            @Nullable SimLinkEnd[] old = ends;
            ends = new @Nullable SimLinkEnd[old.length * 2];
            for (SimLinkEnd other : old) {
                if (other != null) {
                    insert(other);
                }
            }
        }
        insert(end);
        size++;
    }

    void remove(SimLinkEnd end) {
        int mask = ends.length - 1;
        int index = slot(end.id, mask);
        while (ends[index] != end) {
            if (ends[index] == null) {
                return;
            }
            index = (index + 1) & mask;
        }
        ends[index] = null;
        size--;
        // Reinsert the following entries, because a probe would otherwise stop at the gap and miss them.
        for (int next = (index + 1) & mask; ; next = (next + 1) & mask) {
            SimLinkEnd moved = ends[next];
            if (moved == null) {
                return;
            }
            ends[next] = null;
            insert(moved);
        }
    }

    /** Returns a new list of all link ends, sorted by ID. */
    List<SimLinkEnd> sortedById() {
        List<SimLinkEnd> result = new ArrayList<>(size);
        for (SimLinkEnd end : ends) {
            if (end != null) {
                result.add(end);
            }
        }
        result.sort(Comparator.comparingLong(end -> end.id));
        return result;
    }

    private void insert(SimLinkEnd end) {
        int mask = ends.length - 1;
        int index = slot(end.id, mask);
        while (ends[index] != null) {
            index = (index + 1) & mask;
        }
        ends[index] = end;
    }

    private static int slot(long id, int mask) {
        return (int) ((id * 0x9E3779B97F4A7C15L) >>> 40) & mask;
    }
}
