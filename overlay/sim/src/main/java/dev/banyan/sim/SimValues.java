package dev.banyan.sim;

import dev.banyan.overlay.state.core.Entry;
import dev.banyan.overlay.state.core.StateMessage;
import dev.banyan.tree.protocol.NodeId;
import java.util.List;

/** Hears what simulated members know of the values that they share; called within the event that causes it. */
public interface SimValues {
    /** Looks at none of them. */
    SimValues UNSEEN = new SimValues() {
        @Override
        public void changed(long nowNanos, NodeId member, Entry entry, boolean alive) {}

        @Override
        public void forgotten(long nowNanos, NodeId member, Entry entry) {}
    };

    /** An entry is new to the member, or its owner has left or come back. */
    void changed(long nowNanos, NodeId member, Entry entry, boolean alive);

    /** The member has forgotten the entry of an owner that has left. */
    void forgotten(long nowNanos, NodeId member, Entry entry);

    /** Others have answered a question of the member; each simulated one answers with the question. */
    default void answered(long nowNanos, NodeId member, List<StateMessage.Answer> answers, boolean last) {}
}
