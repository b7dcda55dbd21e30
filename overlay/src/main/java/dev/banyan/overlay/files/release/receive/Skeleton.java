package dev.banyan.overlay.files.release.receive;

import dev.banyan.overlay.base.platform.FileModes;
import dev.banyan.overlay.base.platform.NameRules;
import dev.banyan.overlay.base.platform.Permissions;
import dev.banyan.overlay.base.platform.RawNames;
import dev.banyan.overlay.files.release.manifest.ManifestEntry;
import dev.banyan.overlay.files.release.manifest.ManifestIndex;
import dev.banyan.overlay.files.release.manifest.ManifestNames;
import dev.banyan.overlay.files.release.manifest.ManifestReader;
import dev.banyan.overlay.files.release.store.Versions;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;

/** Creates the empty subdirectories of an incoming directory, accessible only to this node's user. */
record Skeleton(Path holder, ManifestIndex index) {
    private static final int OWNER_ONLY = 0700;

    void make() throws IOException {
        Path root = Versions.filesIn(holder);
        // Only POSIX permissions: an ACL would remain, because no mode replaces it later.
        FileAttribute<?>[] attributes = Permissions.arePosix(root)
                ? Permissions.atCreation(root, Permissions.PRIVATE_DIRECTORY)
                : new FileAttribute<?>[0];
        make(holder, attributes);
        ManifestNames.require(
                index.read(), NameRules.current(), (one, other) -> NameRules.areConfused(holder, one, other));
        ManifestReader entries = index.read();
        while (entries.hasNext()) {
            ManifestEntry entry = entries.next();
            if (entry.kind() == ManifestEntry.Kind.DIRECTORY) {
                make(entry.path().isEmpty() ? root : root.resolve(RawNames.toPath(entry.path())), attributes);
            }
        }
    }

    private static void make(Path directory, FileAttribute<?>... attributes) throws IOException {
        try {
            Files.createDirectory(directory, attributes);
        } catch (FileAlreadyExistsException e) {
            // This node created it before a restart, and may have applied its final mode.
            if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
                throw e;
            }
            FileModes.set(directory, OWNER_ONLY);
        }
    }
}
