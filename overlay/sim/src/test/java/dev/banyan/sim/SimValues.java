package dev.banyan.sim;

import dev.banyan.overlay.engine.state.core.Entry;
import dev.banyan.overlay.engine.state.core.StateMessage;
import dev.banyan.tree.protocol.NodeId;
import java.util.List;

/**
 * Observes the shared state of simulated members, and the responses to their queries. It is called synchronously,
 * within the simulation event that causes a change.
 */
public interface SimValues {
    /** An observer that ignores all changes. */
    SimValues IGNORED = new SimValues() {
        @Override
        public void changed(long nowNanos, NodeId member, Entry entry, boolean alive) {}

        @Override
        public void forgotten(long nowNanos, NodeId member, Entry entry) {}
    };

    /**
     * Called when {@code member} learns that an entry has changed, or that the entry's owner has left or rejoined.
     * {@code alive} tells whether the owner is in the group.
     */
    void changed(long nowNanos, NodeId member, Entry entry, boolean alive);

    /** Called when the member has discarded the entry of an owner that has left. */
    void forgotten(long nowNanos, NodeId member, Entry entry);

    /**
     * Called when responses to the member's query have arrived. Each simulated member responds by echoing the query.
     *
     * @param last whether no further responses will follow
     */
    default void answered(long nowNanos, NodeId member, List<StateMessage.Answer> answers, boolean last) {}
}
