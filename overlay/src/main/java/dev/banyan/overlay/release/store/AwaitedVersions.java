package dev.banyan.overlay.release.store;

import dev.banyan.overlay.release.core.History;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The versions that have just been stored or chosen, and are not yet current or pinned. Their time of use does not protect them: eviction ignores it, and
 * the node's clock can jump or differ from that of the file system. Shared by all nodes of the JVM; thread-safe.
 */
final class AwaitedVersions {
    /** When each version was chosen, by its directory. Entries expire after {@link History#GRACE}. */
    private static final Map<Path, Long> SINCE_NANOS = new ConcurrentHashMap<>();

    private AwaitedVersions() {}

    static void add(StoredVersion version) {
        SINCE_NANOS.values().removeIf(AwaitedVersions::hasExpired);
        SINCE_NANOS.put(version.directory(), System.nanoTime());
    }

    /** The history or a pin protects the version from now on. */
    static void remove(StoredVersion version) {
        SINCE_NANOS.remove(version.directory());
    }

    static boolean contains(StoredVersion version) {
        Long since = SINCE_NANOS.get(version.directory());
        return since != null && !hasExpired(since);
    }

    private static boolean hasExpired(long sinceNanos) {
        return System.nanoTime() - sinceNanos > History.GRACE.toNanos();
    }
}
