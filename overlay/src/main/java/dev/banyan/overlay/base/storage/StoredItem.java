package dev.banyan.overlay.base.storage;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Files whose disk usage is counted together, and which are removed together.
 *
 * @param name the name that users know; empty if reports show only the item's kind
 * @param paths files and directory trees, all on one file system; at least one
 * @param lastUse the time of the last use; the least recently used item of a kind is evicted first
 * @param removal deletes the item; empty if the item is protected, which means that it must not be removed now
 */
public record StoredItem(StorageKind kind, String name, List<Path> paths, Instant lastUse, Optional<Removal> removal) {
    /** Deletes an item. Blocking. */
    @FunctionalInterface
    public interface Removal {
        /** Returns false, and deletes nothing, if the item has become protected since it was listed. */
        boolean run() throws IOException;
    }

    /** Returns a protected item, which has no removal. */
    public static StoredItem protectedItem(StorageKind kind, String name, List<Path> paths) {
        return new StoredItem(kind, name, paths, Instant.EPOCH, Optional.empty());
    }

    /** The first of the paths. */
    public Path path() {
        return paths.getFirst();
    }

    boolean isEvictable() {
        return kind.isEvictable() && removal.isPresent();
    }
}
