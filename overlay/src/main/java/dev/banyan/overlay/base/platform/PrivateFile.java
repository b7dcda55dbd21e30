package dev.banyan.overlay.base.platform;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens what only this node's user may read and write: an unfinished copy may be one of a private file, and so may the digests of its
 * chunks. File systems without modes of their own are left as they are: there the finished file has no other readers either.
 */
public final class PrivateFile {
    private static final Logger LOG = LoggerFactory.getLogger(PrivateFile.class);
    private static final Set<OpenOption> OPTIONS = Set.of(
            StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
    private static final Set<PosixFilePermission> OWNER_ONLY =
            Set.of(PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE);

    private PrivateFile() {}

    /**
     * Opens the file, or creates it. One that was there may still have readers: {@link #closeToOthers}.
     *
     * @throws IOException whatever the file system says; it is no link and no directory
     */
    public static FileChannel open(Path path, AtomicFile.Opener opener) throws IOException {
        PosixFileAttributeView posix = modeOf(path);
        if (posix == null) {
            return opener.open(path, OPTIONS);
        }
        FileAttribute<?> ownerOnly = PosixFilePermissions.asFileAttribute(OWNER_ONLY);
        try {
            return opener.open(path, OPTIONS, ownerOnly);
        } catch (AccessDeniedException e) {
            // A copy of a read-only file is read-only before it gets its name: who died in between has left one that is
            // to be written again.
            if (!Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)) {
                throw e;
            }
            posix.setPermissions(OWNER_ONLY);
            return opener.open(path, OPTIONS, ownerOnly);
        }
    }

    /**
     * Takes the file from all other readers, before more is written to it: earlier versions of Banyan left unfinished copies that all could
     * read, and a copy that only lacked its name has the mode of its original. Whoever calls this has the file locked.
     */
    public static void closeToOthers(Path path) {
        // Never by a view that does not follow links: it opens and closes the file, and a process loses its lock with
        // that.
        PosixFileAttributeView posix = modeOf(path);
        try {
            if (posix != null && isOpenToOthers(path)) {
                posix.setPermissions(OWNER_ONLY);
            }
        } catch (IOException e) {
            LOG.warn(
                    "cannot restrict the permissions of {}, so other users may be able to read it during the transfer: {}",
                    path,
                    e.toString());
        }
    }

    /** Whether the file has another mode than one that was created here. */
    public static boolean isOpenToOthers(Path path) throws IOException {
        PosixFileAttributeView posix = modeOf(path);
        return posix != null && !OWNER_ONLY.equals(posix.readAttributes().permissions());
    }

    private static @Nullable PosixFileAttributeView modeOf(Path path) {
        return Files.getFileAttributeView(path, PosixFileAttributeView.class);
    }
}
