package dev.banyan.overlay.files.release.receive;

import dev.banyan.overlay.base.platform.FileModes;
import dev.banyan.overlay.base.platform.NameRules;
import dev.banyan.overlay.base.platform.Permissions;
import dev.banyan.overlay.base.platform.RawNames;
import dev.banyan.overlay.base.storage.SpaceClaim;
import dev.banyan.overlay.files.release.manifest.ManifestEntry;
import dev.banyan.overlay.files.release.manifest.ManifestIndex;
import dev.banyan.overlay.files.release.manifest.ManifestNameCheck;
import dev.banyan.overlay.files.release.manifest.ManifestReader;
import dev.banyan.overlay.files.release.store.Versions;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;

/**
 * Creates all subdirectories of an incoming directory, without their files, and accessible only to this node's user.
 *
 * @param holder the version's directory, which encloses the incoming directory
 */
record DirectorySkeleton(Path holder, ManifestIndex index) {
    private static final int OWNER_ONLY = 0700;

    void create(SpaceClaim overhead) throws IOException {
        Path root = Versions.filesIn(holder);
        // Restrict access only with POSIX permissions. An ACL would not be undone when the final mode is applied.
        FileAttribute<?>[] attributes = Permissions.arePosix(root)
                ? Permissions.creationAttributes(root, Permissions.PRIVATE_DIRECTORY)
                : new FileAttribute<?>[0];
        create(holder, attributes);
        ManifestNameCheck.requireStorable(
                index.newReader(), NameRules.current(), (one, other) -> NameRules.areSameName(holder, one, other));
        ManifestReader entries = index.newReader();
        while (entries.hasNext()) {
            ManifestEntry entry = entries.next();
            if (entry.kind() == ManifestEntry.Kind.DIRECTORY) {
                create(entry.path().isEmpty() ? root : root.resolve(RawNames.toPath(entry.path())), attributes);
                overhead.deduct(entry.overheadBytes());
            }
        }
    }

    private static void create(Path directory, FileAttribute<?>... attributes) throws IOException {
        try {
            Files.createDirectory(directory, attributes);
        } catch (FileAlreadyExistsException e) {
            // This node created the directory before a restart, and may have applied its final mode, so reset the mode.
            if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
                throw e;
            }
            FileModes.set(directory, OWNER_ONLY);
        }
    }
}
