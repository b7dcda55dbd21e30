package dev.banyan.overlay.files.patch;

import dev.banyan.overlay.base.platform.NameRules;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.engine.bulk.disk.SourceContent;
import dev.banyan.overlay.engine.bulk.disk.VersionedName;
import dev.banyan.overlay.files.release.store.StoredVersion;
import dev.banyan.overlay.files.release.store.Versions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds bases for patches: readable earlier versions that this node has sent, received or downloaded, best first. Blocking; any thread. */
record BaseFinder(Patches.Wiring wiring) {
    private static final Logger LOG = LoggerFactory.getLogger(BaseFinder.class);
    private static final int VERSIONS_MAX = 6;

    /** The versions of a name in the receive directory, then those of names that differ only in a version number. */
    List<Base> findReceived(String name) {
        return wiring.receiveDirectory()
                .get()
                .filter(_ -> NameRules.current().violation(name).isEmpty())
                .map(directory -> findAt(directory.resolve(name)))
                .orElse(List.of());
    }

    /** As {@link #findReceived}, in any directory. */
    static List<Base> findAt(Path target) {
        List<Base> found = new ArrayList<>();
        collect(target, true, found);
        VersionedName.siblings(target).forEach(sibling -> collect(sibling, false, found));
        return found;
    }

    /** Adds a file, or a directory's newest version; several versions if it has the same name as the new one. */
    private static void collect(Path path, boolean hasSameName, List<Base> found) {
        if (Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)) {
            fingerprintedBase(Base.fileOpener(path), hasSameName).ifPresent(found::add);
            return;
        }
        try {
            new Versions(path, FileOpener.SYSTEM)
                    .all().stream()
                            .sorted(Comparator.comparingInt(StoredVersion::number)
                                    .reversed())
                            .limit(hasSameName ? VERSIONS_MAX : 1)
                            .forEach(version -> fingerprintedBase(
                                            () -> version.openIgnoringTimes(FileOpener.SYSTEM), hasSameName)
                                    .ifPresent(found::add));
        } catch (IOException e) {
            LOG.debug("cannot list the versions of {}", path, e);
        }
    }

    private static Optional<Base> fingerprintedBase(Base.Opener opener, boolean hasSameName) {
        try (SourceContent content = opener.open()) {
            return Optional.of(new Base(Base.fingerprint(content), hasSameName, opener));
        } catch (IOException e) {
            LOG.debug("a version is unusable as a base", e);
            return Optional.empty();
        }
    }

    /** The cache entry of a key. Marks the entry as recently used, so that caching the new version does not evict it. */
    Optional<Base> findCached(String key) {
        return wiring.cache().get().flatMap(cache -> cache.find(key)).map(_ -> forCacheKey(key));
    }

    /** The base for a key's cache entry, which need not exist yet. Does not block. */
    Base forCacheKey(String key) {
        return new Base(
                key, false, Base.fileOpener(wiring.cache().get().orElseThrow().path(key)));
    }

    List<Base> findSent(String name) {
        return wiring.resources()
                .sentVersions
                .map(versions -> versions.findBases(name))
                .orElse(List.of());
    }

    /** The versions of a name that this node has received or sent. */
    List<Base> findReceivedOrSent(String name) {
        return Stream.concat(findReceived(name).stream(), findSent(name).stream())
                .toList();
    }
}
