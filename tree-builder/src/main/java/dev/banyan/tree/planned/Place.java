package dev.banyan.tree.planned;

import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A member's position in the planned tree.
 *
 * @param parent empty for the root, for a member that no parent has room for, and while no place is assigned
 * @param alternatives other possible parents, in this order: the grandparent, the backup parent that the plan chose in
 *     case the parent fails, and the siblings, nearest first
 */
record Place(Optional<NodeId> parent, List<NodeId> alternatives) {
    static final Place NONE = new Place(Optional.empty(), List.of());

    Place {
        alternatives = List.copyOf(alternatives);
    }

    /** Returns the parent followed by the alternatives. */
    List<NodeId> candidates() {
        List<NodeId> candidates = new ArrayList<>(parent.stream().toList());
        candidates.addAll(alternatives);
        return candidates;
    }

    /**
     * Whether both positions have the same parent and the same first alternative. The other alternatives matter less,
     * and change whenever a nearby member joins.
     */
    boolean isSimilarTo(Place other) {
        return parent.equals(other.parent)
                && alternatives.stream()
                        .findFirst()
                        .equals(other.alternatives.stream().findFirst());
    }
}
