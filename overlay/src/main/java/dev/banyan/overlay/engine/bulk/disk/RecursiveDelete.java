package dev.banyan.overlay.engine.bulk.disk;

import dev.banyan.overlay.base.platform.FileModes;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes directory trees without following symbolic links. The methods block, and any thread may call them. */
public final class RecursiveDelete {
    private static final Logger LOG = LoggerFactory.getLogger(RecursiveDelete.class);
    private static final int OWNER_ONLY = 0700;

    private RecursiveDelete() {}

    /** Deletes the file or directory tree if it exists. Entries that are deleted concurrently are not an error. */
    public static void delete(Path path) throws IOException {
        if (!Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        Files.walkFileTree(path, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path entered, BasicFileAttributes attributes) throws IOException {
                try {
                    grantOwnerAccess(entered);
                    return FileVisitResult.CONTINUE;
                } catch (NoSuchFileException e) {
                    return FileVisitResult.SKIP_SUBTREE;
                }
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                Files.deleteIfExists(file);
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
                // The directory's mode may deny its owner read access. Grant access, and delete it in a separate walk.
                if (failure instanceof AccessDeniedException && grantOwnerAccess(file)) {
                    delete(file);
                } else if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
                    throw failure;
                }
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult postVisitDirectory(Path emptied, @Nullable IOException failure) throws IOException {
                if (failure != null) {
                    throw failure;
                }
                Files.deleteIfExists(emptied);
                return FileVisitResult.CONTINUE;
            }
        });
    }

    /** Gives the owner full access, because a received directory may be read-only. Returns whether the mode changed. */
    private static boolean grantOwnerAccess(Path directory) throws IOException {
        int mode = FileModes.of(directory);
        if (mode == FileModes.NONE || (mode & OWNER_ONLY) == OWNER_ONLY) {
            return false;
        }
        FileModes.set(directory, OWNER_ONLY);
        return true;
    }

    /** Like {@link #delete}, for temporary files: a failure is only logged. */
    public static void deleteOrWarn(Path path) {
        try {
            delete(path);
        } catch (IOException e) {
            LOG.warn("cannot delete {}: {}; delete it manually", path, e.toString());
        }
    }
}
