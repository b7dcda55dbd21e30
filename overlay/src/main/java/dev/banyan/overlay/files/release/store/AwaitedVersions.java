package dev.banyan.overlay.files.release.store;

import dev.banyan.overlay.files.release.core.History;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The versions that have just been stored, or chosen by {@link Versions#take}, and are not yet current or pinned. Eviction spares both kinds.
 * Pruning spares a chosen version because its last use is recent. A stored version needs this list, because its time comes from the
 * file system's clock, which may differ from the node's. Shared by all nodes of the JVM; thread-safe.
 */
final class AwaitedVersions {
    /** By the directory of the version. Entries expire after {@link History#GRACE}. */
    private static final Map<Path, Entry> ENTRIES = new ConcurrentHashMap<>();

    private record Entry(long sinceNanos, boolean hasArrived) {
        boolean hasExpired() {
            return System.nanoTime() - sinceNanos > History.GRACE.toNanos();
        }
    }

    private AwaitedVersions() {}

    static void add(StoredVersion version) {
        put(version, hasArrived(version));
    }

    static void addArrived(StoredVersion version) {
        put(version, true);
    }

    private static void put(StoredVersion version, boolean hasArrived) {
        ENTRIES.values().removeIf(Entry::hasExpired);
        ENTRIES.put(version.directory(), new Entry(System.nanoTime(), hasArrived));
    }

    /** Call once the history or a pin protects the version. */
    static void remove(StoredVersion version) {
        ENTRIES.remove(version.directory());
    }

    static boolean contains(StoredVersion version) {
        return entry(version).isPresent();
    }

    static boolean hasArrived(StoredVersion version) {
        return entry(version).filter(Entry::hasArrived).isPresent();
    }

    private static Optional<Entry> entry(StoredVersion version) {
        return Optional.ofNullable(ENTRIES.get(version.directory())).filter(entry -> !entry.hasExpired());
    }
}
