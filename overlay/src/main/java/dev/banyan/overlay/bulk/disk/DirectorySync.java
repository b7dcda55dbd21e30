package dev.banyan.overlay.bulk.disk;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the names in a directory durable. Not every file system can: shared folders of virtual machines, some network drives, and directories
 * that this user may not read. The files there are whole all the same, so that is a line in the log, once for each directory. Any thread.
 */
public final class DirectorySync {
    private static final Logger LOG = LoggerFactory.getLogger(DirectorySync.class);
    private static final Set<StandardOpenOption> READ = Set.of(StandardOpenOption.READ);

    /** Directories that are remembered; when there are more, each is logged anew. */
    private static final int DIRECTORIES_MAX = 1000;

    private static final Set<Path> CANNOT = ConcurrentHashMap.newKeySet();

    private DirectorySync() {}

    /** As far as it goes; on whatever thread may block. */
    public static void sync(Path directory, FileOpener opener) {
        if (File.separatorChar != '/') {
            return; // Windows opens no directories; its rename is journalled by the file system.
        }
        try (FileChannel handle = opener.open(directory, READ)) {
            handle.force(true);
        } catch (IOException e) {
            if (CANNOT.size() >= DIRECTORIES_MAX) {
                CANNOT.clear();
            }
            if (CANNOT.add(directory)) {
                LOG.warn(
                        "cannot fsync the directory {} ({}); received files are complete, but may be lost if power fails"
                                + " shortly after a transfer",
                        directory,
                        e.toString());
            }
        }
    }
}
