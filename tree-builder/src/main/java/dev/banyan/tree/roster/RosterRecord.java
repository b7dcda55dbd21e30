package dev.banyan.tree.roster;

import dev.banyan.tree.protocol.NodeId;
import java.util.Optional;

/**
 * A membership record. Of two records of one member, the one with the higher {@link #number} is newer.
 *
 * @param <C> the implementing type
 */
public interface RosterRecord<C extends RosterRecord<C>> {
    /** The member that the record describes. */
    NodeId node();

    /** The sequence number of the attachment. It starts at 1 again when the member restarts with a new ID. */
    long number();

    /** The member's parent; empty if the attachment has ended. */
    Optional<NodeId> parent();

    /** If the parent is empty, whether the member has exited or left, and so will never return under this ID. */
    boolean gone();

    /** Returns a record that ends this attachment without marking the member as gone. */
    C asEnded();
}
