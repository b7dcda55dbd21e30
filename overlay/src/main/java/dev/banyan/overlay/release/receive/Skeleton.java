package dev.banyan.overlay.release.receive;

import dev.banyan.overlay.release.manifest.ManifestEntry;
import dev.banyan.overlay.release.manifest.ManifestIndex;
import dev.banyan.overlay.release.manifest.ManifestReader;
import dev.banyan.overlay.release.manifest.RawNames;
import dev.banyan.overlay.release.store.Versions;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/** Creates the empty subdirectories of an incoming directory, accessible only to this node's user. */
record Skeleton(Path holder, ManifestIndex index) {
    private static final Set<PosixFilePermission> OWNER_ONLY = PosixFilePermissions.fromString("rwx------");

    void make() throws IOException {
        Path root = Versions.filesIn(holder);
        boolean isPosix = root.getFileSystem().supportedFileAttributeViews().contains("posix");
        FileAttribute<?>[] attributes = isPosix
                ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(OWNER_ONLY)}
                : new FileAttribute<?>[0];
        make(holder, isPosix, attributes);
        ManifestReader entries = index.read();
        while (entries.hasNext()) {
            ManifestEntry entry = entries.next();
            if (entry.kind() == ManifestEntry.Kind.DIRECTORY) {
                make(entry.path().isEmpty() ? root : root.resolve(RawNames.toPath(entry.path())), isPosix, attributes);
            }
        }
    }

    private static void make(Path directory, boolean isPosix, FileAttribute<?>... attributes) throws IOException {
        try {
            Files.createDirectory(directory, attributes);
        } catch (FileAlreadyExistsException e) {
            // From an earlier life of this node, which may have been about to finish.
            if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
                throw e;
            }
            if (isPosix) {
                Files.setPosixFilePermissions(directory, OWNER_ONLY);
            }
        }
    }
}
