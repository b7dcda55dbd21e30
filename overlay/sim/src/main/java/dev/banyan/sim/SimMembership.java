package dev.banyan.sim;

import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Stands in for the membership service of Pekko Cluster: lists the simulated cluster members, oldest first. In a large
 * cluster, each node is given only the oldest members and a few random others, so that the total cost of these lists is
 * linear in the cluster's size.
 */
final class SimMembership {
    private static final int OLDEST_CONTACTS = 16;
    private static final int RANDOM_CONTACTS = 16;

    private final List<NodeId> oldestFirst = new ArrayList<>();
    private final RandomGenerator random;
    private boolean changed;

    SimMembership(RandomGenerator random) {
        this.random = random;
    }

    void add(NodeId node) {
        oldestFirst.add(node);
        changed = true;
    }

    void remove(NodeId node) {
        changed |= oldestFirst.remove(node);
    }

    /** Returns whether a node has joined or left since the last call, and clears that flag. */
    boolean takeChanged() {
        boolean taken = changed;
        changed = false;
        return taken;
    }

    /** Returns all members of a small cluster; otherwise the oldest, a new random sample of the rest, and the node. */
    List<NodeId> contactsOf(NodeId node) {
        int size = oldestFirst.size();
        if (size <= OLDEST_CONTACTS + RANDOM_CONTACTS) {
            return List.copyOf(oldestFirst);
        }
        // Use an array: this runs periodically for every node, and a set would take a tenth of the run time.
        NodeId[] contacts = new NodeId[OLDEST_CONTACTS + RANDOM_CONTACTS + 1];
        int count = 0;
        while (count < OLDEST_CONTACTS) {
            contacts[count] = oldestFirst.get(count);
            count++;
        }
        for (int i = 0; i < RANDOM_CONTACTS; i++) {
            count = addIfNew(
                    contacts, count, oldestFirst.get(OLDEST_CONTACTS + random.nextInt(size - OLDEST_CONTACTS)));
        }
        count = addIfNew(contacts, count, node);
        return List.of(count == contacts.length ? contacts : Arrays.copyOf(contacts, count));
    }

    private static int addIfNew(NodeId[] contacts, int count, NodeId node) {
        for (int i = 0; i < count; i++) {
            if (contacts[i].equals(node)) {
                return count;
            }
        }
        contacts[count] = node;
        return count + 1;
    }
}
