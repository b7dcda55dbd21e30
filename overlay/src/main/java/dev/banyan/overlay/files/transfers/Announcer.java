package dev.banyan.overlay.files.transfers;

import dev.banyan.overlay.engine.bulk.coordinator.InlineContent;
import java.util.Optional;

/** Starts the transfers whose source is this node. Called on the group's event loop. */
@FunctionalInterface
public interface Announcer {
    /**
     * Announces a transfer, or fails it if this node's session (its current incarnation in the group) has ended.
     *
     * @param content the whole file, if it is small enough to be part of the announcement
     * @param limitBitsPerSecond the rate at which each member may send the file; 0 for no limit
     */
    void send(GroupTransfers.Sending send, Optional<InlineContent> content, long limitBitsPerSecond);
}
