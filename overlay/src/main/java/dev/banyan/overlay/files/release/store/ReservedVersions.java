package dev.banyan.overlay.files.release.store;

import dev.banyan.overlay.files.release.core.VersionHistory;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Protects versions from deletion until they become current or pinned: those just stored, and those returned by {@link Versions#findAndReserve}.
 * Eviction skips all of them. Pruning spares any recently used version anyway, and {@code findAndReserve} counts as a
 * use. Pruning therefore consults this class only for versions just stored, whose time of last use comes from the file
 * system's clock, which may differ from the node's. Shared by all nodes of the JVM; thread-safe.
 */
final class ReservedVersions {
    /** The reservations, by version directory. They expire after {@link VersionHistory#PRUNING_GRACE}. */
    private static final Map<Path, Entry> RESERVATIONS = new ConcurrentHashMap<>();

    private record Entry(long sinceNanos, boolean isJustStored) {
        boolean hasExpired() {
            return System.nanoTime() - sinceNanos > VersionHistory.PRUNING_GRACE.toNanos();
        }
    }

    private ReservedVersions() {}

    static void add(StoredVersion version) {
        put(version, isJustStored(version));
    }

    static void addJustStored(StoredVersion version) {
        put(version, true);
    }

    private static void put(StoredVersion version, boolean isJustStored) {
        RESERVATIONS.values().removeIf(Entry::hasExpired);
        RESERVATIONS.put(version.directory(), new Entry(System.nanoTime(), isJustStored));
    }

    /** Call once the history or a pin protects the version. */
    static void remove(StoredVersion version) {
        RESERVATIONS.remove(version.directory());
    }

    static boolean contains(StoredVersion version) {
        return entry(version).isPresent();
    }

    static boolean isJustStored(StoredVersion version) {
        return entry(version).filter(Entry::isJustStored).isPresent();
    }

    private static Optional<Entry> entry(StoredVersion version) {
        return Optional.ofNullable(RESERVATIONS.get(version.directory())).filter(entry -> !entry.hasExpired());
    }
}
