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
 * Opens files that only the node's user may read and write. Partly received files and their chunk digests need this,
 * because the original file may be private. On a file system without modes, permissions are left unchanged. All methods
 * block.
 */
public final class PrivateFile {
    private static final Logger LOG = LoggerFactory.getLogger(PrivateFile.class);
    private static final Set<OpenOption> OPTIONS = Set.of(
            StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
    private static final Set<PosixFilePermission> OWNER_ONLY =
            Set.of(PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE);

    private PrivateFile() {}

    /** Opens or creates a file, without following links. An existing file may still need {@link #restrictToOwner}. */
    public static FileChannel open(Path path, AtomicFile.Opener opener) throws IOException {
        PosixFileAttributeView posix = posixView(path);
        if (posix == null) {
            return opener.open(path, OPTIONS);
        }
        FileAttribute<?> ownerOnly = PosixFilePermissions.asFileAttribute(OWNER_ONLY);
        try {
            return opener.open(path, OPTIONS, ownerOnly);
        } catch (AccessDeniedException e) {
            // A copy of a read-only file becomes read-only before its final rename. After a crash between those steps,
            // it must be made writable again.
            if (!Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)) {
                throw e;
            }
            posix.setPermissions(OWNER_ONLY);
            return opener.open(path, OPTIONS, ownerOnly);
        }
    }

    /**
     * Restricts an existing file to its owner before more is written to it. A partial copy may already have its final mode, or
     * come from an older Banyan that left it readable by all. The caller holds the file's lock.
     */
    public static void restrictToOwner(Path path) {
        // A view with NOFOLLOW_LINKS would open and close the file, which releases this process's lock.
        PosixFileAttributeView posix = posixView(path);
        try {
            if (posix != null && hasModeOtherThan600(path)) {
                posix.setPermissions(OWNER_ONLY);
            }
        } catch (IOException e) {
            LOG.warn(
                    "cannot restrict the permissions of {}, so other users may be able to read it during the transfer: {}",
                    path,
                    e.toString());
        }
    }

    public static boolean hasModeOtherThan600(Path path) throws IOException {
        PosixFileAttributeView posix = posixView(path);
        return posix != null && !OWNER_ONLY.equals(posix.readAttributes().permissions());
    }

    private static @Nullable PosixFileAttributeView posixView(Path path) {
        return Files.getFileAttributeView(path, PosixFileAttributeView.class);
    }
}
