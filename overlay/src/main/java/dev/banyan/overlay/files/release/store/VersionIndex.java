package dev.banyan.overlay.files.release.store;

import dev.banyan.overlay.base.storage.ContentIndex;
import dev.banyan.overlay.files.release.manifest.ManifestEntry;
import dev.banyan.overlay.files.release.manifest.ManifestReader;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds files in the stored versions for reuse: image blobs by digest, and large files by length. Built lazily. Blocking; thread-safe. */
final class VersionIndex {
    private static final Logger LOG = LoggerFactory.getLogger(VersionIndex.class);

    /** The longest time for which the index can lack a version that another process has added. */
    private static final long REFRESH_INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();

    private static final int FILES_PER_VERSION_MAX = 10_000;

    private record Key(Path directory, String manifestDigest) {}

    private record IndexedFile(Path path, long bytes, Optional<String> digest) {}

    private final Supplier<List<Versions>> versionsOfAllNames;
    private Map<Key, List<IndexedFile>> byVersion = Map.of();
    private Map<String, List<Path>> byDigest = Map.of();
    private long addedCountAtBuild = -1;
    private long builtNanos;

    VersionIndex(Supplier<List<Versions>> versionsOfAllNames) {
        this.versionsOfAllNames = versionsOfAllNames;
    }

    synchronized List<Path> withDigest(String hex) {
        refresh();
        return byDigest.getOrDefault(hex, List.of());
    }

    synchronized List<Path> withLength(Set<Long> lengths) {
        refresh();
        return byVersion.values().stream()
                .flatMap(List::stream)
                .filter(file -> lengths.contains(file.bytes()))
                .map(IndexedFile::path)
                .toList();
    }

    private void refresh() {
        long added = Versions.ADDED_COUNT.get();
        if (added == addedCountAtBuild && System.nanoTime() - builtNanos < REFRESH_INTERVAL_NANOS) {
            return;
        }
        Map<Key, List<IndexedFile>> next = new HashMap<>();
        for (Versions versions : versionsOfAllNames.get()) {
            try {
                for (StoredVersion version : versions.all()) {
                    Key key = new Key(version.directory(), version.metadata().version());
                    List<IndexedFile> known = byVersion.get(key);
                    next.put(key, known != null ? known : indexFiles(versions, version));
                }
            } catch (IOException e) {
                LOG.debug("cannot list the versions of {}", versions.target(), e);
            }
        }
        byVersion = next;
        byDigest = next.values().stream()
                .flatMap(List::stream)
                .filter(file -> file.digest().isPresent())
                .collect(Collectors.groupingBy(
                        file -> file.digest().orElseThrow(),
                        Collectors.mapping(IndexedFile::path, Collectors.toList())));
        addedCountAtBuild = added;
        builtNanos = System.nanoTime();
    }

    private static List<IndexedFile> indexFiles(Versions versions, StoredVersion version) {
        List<IndexedFile> files = new ArrayList<>();
        try (FileChannel manifest = version.openManifest(versions.opener())) {
            ManifestReader entries = Integrity.readEntries(version, manifest);
            while (entries.hasNext() && files.size() < FILES_PER_VERSION_MAX) {
                ManifestEntry entry = entries.next();
                // A file found by digest may be hard-linked. That is safe only for image blobs, because an application
                // may modify any other file.
                Optional<String> digest = versions.holdsImages() ? StoredImages.digestOf(entry) : Optional.empty();
                if (digest.isPresent() || entry.sizeBytes() >= ContentIndex.FILE_BYTES_MIN) {
                    files.add(new IndexedFile(version.sentLocation(entry), entry.sizeBytes(), digest));
                }
            }
        } catch (IOException e) {
            LOG.debug("cannot index {}", version.directory(), e);
        }
        return files;
    }
}
