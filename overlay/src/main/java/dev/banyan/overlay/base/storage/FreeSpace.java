package dev.banyan.overlay.base.storage;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;

/** Measures the free space of file systems. Blocking. */
public final class FreeSpace {
    private FreeSpace() {}

    /**
     * Returns the number of bytes that this user may still write to a directory.
     *
     * @return empty if the file system does not report its size, as ramfs and some FUSE file systems do not
     */
    public static OptionalLong of(File directory) {
        // Files.getFileStore would fail in a chroot, where it finds no mount point.
        return directory.getTotalSpace() <= 0 ? OptionalLong.empty() : OptionalLong.of(directory.getUsableSpace());
    }

    /** Returns the absolute path if it exists, and otherwise its nearest existing ancestor. */
    public static Path nearestExisting(Path path) {
        Path existing = path.toAbsolutePath();
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        return existing;
    }
}
