package dev.banyan.overlay.topic.store;

import dev.banyan.overlay.base.storage.DiskBudget;
import dev.banyan.overlay.base.storage.FreeSpace;
import java.nio.file.Path;

/**
 * The file systems of a topic store and its backups, as the node's {@link DiskBudget} sees them. Blocks; any thread.
 */
interface StoreVolume {
    /** The space on one file system. The reserve is the space that must be left free. */
    record Space(long sizeBytes, long freeBytes, long reserveBytes) {
        /** For a file system that does not report its space. */
        static final Space UNLIMITED = new Space(Long.MAX_VALUE / 2, Long.MAX_VALUE / 2, 0);

        /** The free space beyond the reserve; negative if less than the reserve is free. */
        long spareBytes() {
            return freeBytes - reserveBytes;
        }
    }

    Space spaceOf(Path directory);

    /** Makes the {@link DiskBudget} evict content. Returns whether {@code spareBytes} are then free beyond the reserve. */
    default boolean reclaim(Path directory, long spareBytes) {
        return false;
    }

    static StoreVolume of(DiskBudget budget) {
        return new StoreVolume() {
            @Override
            public Space spaceOf(Path directory) {
                long size = directory.toFile().getTotalSpace();
                return FreeSpace.of(directory.toFile()).stream()
                        .mapToObj(
                                free -> new Space(size, free, budget.settings().reserveOf(size)))
                        .findAny()
                        .orElse(Space.UNLIMITED);
            }

            @Override
            public boolean reclaim(Path directory, long spareBytes) {
                return budget.restoreReserve(directory, spareBytes);
            }
        };
    }
}
