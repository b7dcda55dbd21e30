package dev.banyan.tree.actor;

import dev.banyan.tree.protocol.Candidate;
import dev.banyan.tree.protocol.TreeEvent;
import java.util.List;

/** Receives the output of a {@link TreeBuilder}. Called on the actor's thread; must not block. */
public interface BuilderListener {
    /** Reports nearby members as candidate parents, nearest first. The list replaces the previous one. */
    void candidatesChanged(List<Candidate> nearestFirst);

    /** Reports an event of the builder that should be shown to the node's operator. */
    void eventOccurred(TreeEvent event);
}
