package dev.banyan.overlay.group;

import java.util.concurrent.CompletableFuture;

/** Provides what a node needs to rejoin a group, in a new {@link GroupSession}, after an internal error. */
public interface SessionSource {
    /**
     * Returns the node's identity and services for the next session. The incarnation is new, so that other members
     * discard the previous one. It is recorded on disk by another thread, so this method does not block.
     *
     * @return fails if no new incarnation can be recorded now. Once it is cancelled, no incarnation begins that
     *     would supersede that of a later join.
     */
    CompletableFuture<GroupHost> nextHost();
}
