package dev.banyan.overlay.engine.bulk.disk;

import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.base.platform.AtomicRenamer;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;

/**
 * Opens the files of a transfer, and their directory in order to sync it. Tests substitute an opener that simulates a
 * full disk.
 */
@FunctionalInterface
public interface FileOpener extends AtomicFile.Opener {
    FileOpener SYSTEM = FileChannel::open;

    /** Opens a file for reading. Fails if it is a symbolic link. */
    default FileChannel openNoFollow(Path file) throws IOException {
        return open(file, Set.<OpenOption>of(StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS));
    }

    /** Returns the strategy for renaming a file over another. */
    default AtomicRenamer renamer() {
        return AtomicRenamer.system();
    }
}
