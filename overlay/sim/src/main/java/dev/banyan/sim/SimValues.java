package dev.banyan.sim;

import dev.banyan.overlay.engine.state.core.Entry;
import dev.banyan.overlay.engine.state.core.StateMessage;
import dev.banyan.tree.protocol.NodeId;
import java.util.List;

/**
 * Observes the shared state of simulated members, and the responses to their queries. The <em>shared state</em> is a
 * set of tables that all members replicate. An {@link Entry} is the value of one member, its <em>owner</em>, in one
 * table. A <em>query</em> is a request that one member sends to other members, each of which responds once. The
 * observer is called synchronously, within the simulation event that causes a change.
 */
public interface SimValues {
    /** An observer that ignores all changes. */
    SimValues UNSEEN = new SimValues() {
        @Override
        public void changed(long nowNanos, NodeId member, Entry entry, boolean alive) {}

        @Override
        public void forgotten(long nowNanos, NodeId member, Entry entry) {}
    };

    /**
     * Called when the member receives a new entry, or when the entry's owner has left or rejoined.
     *
     * @param alive whether the owner is currently a member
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
