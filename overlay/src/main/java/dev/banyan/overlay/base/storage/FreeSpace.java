package dev.banyan.overlay.base.storage;

import java.io.File;
import java.util.OptionalLong;

/** How much a file system still takes, where it can tell. */
public final class FreeSpace {
    private FreeSpace() {}

    /**
     * Bytes that this user may still write to a directory.
     *
     * @return empty if nobody knows: some file systems count nothing (ramfs, some of FUSE), and some do not answer
     */
    public static OptionalLong of(File directory) {
        // Not by Files.getFileStore, which looks for a mount point and finds none in a chroot.
        if (directory.getTotalSpace() <= 0) {
            return OptionalLong.empty();
        }
        return OptionalLong.of(directory.getUsableSpace());
    }
}
