package dev.banyan.overlay.bulk.disk;

import java.nio.file.Path;

/** Is notified before received content is committed. Blocking; a thread of the disk pool. */
@FunctionalInterface
public interface CommitListener {
    /** Nobody hears of it. */
    CommitListener UNHEARD = (target, what, wasThere) -> {};

    /**
     * It gets its name now, unless this fails or the process dies.
     *
     * @param target the name
     * @param what gets it: the file itself, or the top of the directory, wherever that is by now
     * @param wasThere whether it was here before it was sent, perhaps under the very name
     * @throws StoreException if it must not have the name; the message says why
     */
    void about(Path target, Path what, boolean wasThere) throws StoreException;
}
