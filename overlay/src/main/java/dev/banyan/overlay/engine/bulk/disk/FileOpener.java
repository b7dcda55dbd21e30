package dev.banyan.overlay.engine.bulk.disk;

import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.base.platform.Replacement;
import java.nio.channels.FileChannel;

/**
 * Opens the files of a transfer, and their directory in order to sync it. Tests substitute an opener that simulates a
 * full disk.
 */
@FunctionalInterface
public interface FileOpener extends AtomicFile.Opener {
    FileOpener SYSTEM = FileChannel::open;

    /** Returns the strategy for renaming a file over another. */
    default Replacement replacement() {
        return Replacement.system();
    }
}
