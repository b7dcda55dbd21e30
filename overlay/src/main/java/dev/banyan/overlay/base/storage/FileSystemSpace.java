package dev.banyan.overlay.base.storage;

import dev.banyan.overlay.base.platform.UnixAttributes;
import java.nio.file.Path;
import java.util.OptionalLong;

/**
 * The size and free space of the file system that contains a path. The path need not exist.
 *
 * @param id equal for the paths of one file system
 * @param freeBytes available to the node's user; empty if the file system does not report it
 */
record FileSystemSpace(Object id, long sizeBytes, OptionalLong freeBytes) {
    /** Blocking. */
    static FileSystemSpace of(Path path) {
        Path existing = FreeSpace.nearestExisting(path);
        return new FileSystemSpace(idOf(existing), existing.toFile().getTotalSpace(), FreeSpace.of(existing.toFile()));
    }

    /** Blocking. */
    static Object idOf(Path path) {
        return UnixAttributes.device(FreeSpace.nearestExisting(path));
    }
}
