package dev.banyan.tree.roster;

import dev.banyan.tree.protocol.NodeId;
import java.util.Optional;

/**
 * One fact of a roster: this member, at its n-th link to a parent, is under that parent, or is so no more. Birth and death membership records as in
 * Overcast (Jannotti et al. 2000); the larger number is the newer fact.
 *
 * @param <C> the kind itself
 */
public interface RosterRecord<C extends RosterRecord<C>> {
    /** Whom it is about. */
    NodeId node();

    /** Grows with each parent that the member has had in this life; from 1. */
    long number();

    /** Empty: the link of that number has ended. */
    Optional<NodeId> parent();

    /** With an empty parent: the member will not come back in this life. */
    boolean gone();

    /** The same link as ended; the member may come back. */
    C ended();
}
