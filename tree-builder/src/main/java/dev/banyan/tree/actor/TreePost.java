package dev.banyan.tree.actor;

/** Carries tree messages between nodes. Delivers at most once, and in order for each pair of nodes. Thread-safe. */
@FunctionalInterface
public interface TreePost {
    /** Sends the message to the {@link TreeBuilder} of the same group on the node {@link TreeMail#to}. */
    void send(TreeMail mail);
}
