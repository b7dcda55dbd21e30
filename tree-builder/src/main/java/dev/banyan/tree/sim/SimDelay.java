package dev.banyan.tree.sim;

/** The network delay between two nodes. It must be pure and fast, because it is called for every message. */
@FunctionalInterface
public interface SimDelay {
    /** Returns the one-way delay in nanoseconds; 0 or more. */
    long oneWayNanos(int from, int to);
}
