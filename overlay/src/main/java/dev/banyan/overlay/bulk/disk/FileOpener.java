package dev.banyan.overlay.bulk.disk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.util.Set;

/** Opens the files of a transfer, and the directory to sync it; tests hand in one whose disk is full. */
@FunctionalInterface
public interface FileOpener {
    /** Opens with the file system itself. */
    FileOpener SYSTEM = FileChannel::open;

    /**
     * Opens a file.
     *
     * @param attributes what the file has from its creation on, if this creates it
     * @throws IOException whatever the file system says
     */
    FileChannel open(Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes) throws IOException;
}
