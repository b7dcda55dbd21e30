package dev.banyan.overlay.engine.bulk.disk;

import java.nio.file.Path;

/** A callback that runs on the disk pool before received content is committed, that is, given its final path. It may block. */
@FunctionalInterface
public interface CommitListener {
    CommitListener NONE = (_, _, _) -> {};

    /**
     * Called just before the commit, which may still fail or be interrupted by a crash.
     *
     * @param target the path that the content will have
     * @param current the path at which the content is now
     * @param alreadyStored whether this node already had the content before the transfer, possibly at {@code target} itself
     * @throws StoreException to reject the commit; the message gives the reason
     */
    void beforeCommit(Path target, Path current, boolean alreadyStored) throws StoreException;
}
