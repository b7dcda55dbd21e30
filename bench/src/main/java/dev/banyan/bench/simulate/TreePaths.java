package dev.banyan.bench.simulate;

import dev.banyan.sim.SimGroup;
import dev.banyan.sim.SimNames;
import dev.banyan.sim.SimNode;
import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/** The paths of Banyan's tree. A parent passes no copy to a child that it still lists but that has left it. */
record TreePaths(SimGroup group) implements DataPaths {

    @Override
    public List<Copy> copies(int source) {
        List<Copy> copies = new ArrayList<>();
        BitSet reached = new BitSet();
        ArrayDeque<Integer> queue = new ArrayDeque<>(List.of(source));
        reached.set(source);
        while (!queue.isEmpty()) {
            Optional<SimNode> parent = group.node(queue.remove());
            if (parent.isEmpty()) {
                continue;
            }
            for (NodeId child : parent.get().attachment().children()) {
                int index = SimNames.index(child);
                if (!reached.get(index) && isParent(parent.get().id(), child)) {
                    reached.set(index);
                    queue.add(index);
                    copies.add(new Copy(SimNames.index(parent.get().id()), index));
                }
            }
        }
        return copies;
    }

    private boolean isParent(NodeId parent, NodeId child) {
        return group.node(child)
                .flatMap(node -> node.attachment().parent())
                .filter(parent::equals)
                .isPresent();
    }
}
