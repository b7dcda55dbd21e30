package dev.banyan.overlay.fetch.cache;

import dev.banyan.overlay.bulk.coordinator.Bundle;
import dev.banyan.overlay.bulk.disk.FreeSpace;
import dev.banyan.overlay.fetch.cache.ContentCache.StoredFile;
import dev.banyan.overlay.fetch.origin.core.CacheKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Keeps the cache within its size limit and the free space of its disk, by evicting the least recently used content. Any thread. */
public final class CacheSpace {
    /** Free space for the resume file, the digests and the label, beside a share of the content's length. */
    private static final long METADATA_BYTES = 64 * 1024;

    private static final int METADATA_SHARE = 256;
    /** Metadata is written before its content, so only old metadata without content is left over from a failed download. */
    private static final Duration ORPHAN_AGE = Duration.ofHours(1);

    /** Segments leave this much of the disk free, because their client may be writing its output file to it. */
    private static final int SPARE_SEGMENTS = 8;

    /** Small content is admitted without listing the directory, whose cost grows with the number of entries. */
    private static final long SMALL_BYTES = Bundle.BYTES_MAX;

    /** How long the room that a listing found is relied on. Other programs also use the disk. */
    private static final Duration LISTING_VALID = Duration.ofSeconds(5);

    private final ContentCache store;
    private final long bytesMax;
    /** Lengths of incoming content, by entry name. */
    private final Map<String, Long> reservations = new ConcurrentHashMap<>();

    /** The room that the last listing left, minus what was reserved since. Guarded by this. */
    private long spareBytes;

    private long listedNanos;

    CacheSpace(ContentCache store, long bytesMax) {
        this.store = store;
        this.bytesMax = bytesMax;
    }

    /** Returns the size limit of all content. */
    public long limitBytes() {
        return bytesMax;
    }

    /** Whether content of this length is within the size limit. */
    public boolean accepts(long bytes) {
        return bytes <= bytesMax;
    }

    /**
     * Reserves room for content until {@link #release}. Nothing is evicted if that would not be enough. Blocking.
     *
     * @param isBusy whether a file is being written or read
     * @param evicted told the key of each evicted entry that has a label
     * @return why the content does not fit; empty if it does
     */
    public Optional<String> reserve(String key, long bytes, Predicate<Path> isBusy, Consumer<String> evicted) {
        try {
            store.prepare();
        } catch (IOException e) {
            return Optional.of(
                    "the cache directory " + store.directory() + " cannot be created (banyan.origin.directory): " + e);
        }
        if (!Files.isWritable(store.directory())) {
            return Optional.of(
                    "the cache directory " + store.directory() + " is not writable (banyan.origin.directory)");
        }
        synchronized (this) {
            if (bytes <= SMALL_BYTES
                    && bytes + METADATA_BYTES <= spareBytes
                    && System.nanoTime() - listedNanos < LISTING_VALID.toNanos()) {
                spareBytes -= bytes + METADATA_BYTES;
                reservations.put(ContentCache.nameOf(store.path(key)), bytes);
                return Optional.empty();
            }
            return reserve(key, bytes, FreeSpace.of(store.directory().toFile()), isBusy, evicted);
        }
    }

    /** As the other, with this many bytes free on the disk. */
    Optional<String> reserve(
            String key, long bytes, OptionalLong freeBytes, Predicate<Path> isBusy, Consumer<String> evicted) {
        if (!accepts(bytes)) {
            return Optional.of(
                    "its " + bytes + " bytes exceed the cache limit of " + bytesMax + " bytes (banyan.origin.limit)");
        }
        String name = ContentCache.nameOf(store.path(key));
        // Content that is released while the directory is read counts with its whole length.
        Map<String, Long> reserved = new HashMap<>(reservations);
        reserved.put(name, bytes);
        List<StoredFile> files = contentFiles(reserved);
        long reservedBytes =
                reserved.values().stream().mapToLong(Long::longValue).sum();
        long writtenBytes = sum(files, file -> reserved.containsKey(ContentCache.nameOf(file.path())));
        long overLimit = sum(files, file -> true) - writtenBytes + reservedBytes - bytesMax;
        long neededOnDisk = reservedBytes - writtenBytes + bytes / METADATA_SHARE + METADATA_BYTES;
        neededOnDisk += CacheKeys.isSegment(key) ? SPARE_SEGMENTS * bytes : 0;
        long overDisk = freeBytes.isPresent() ? neededOnDisk - freeBytes.getAsLong() : 0;

        List<StoredFile> victims = new ArrayList<>();
        long freed = 0;
        for (StoredFile file : files) {
            boolean isReserved = reserved.containsKey(ContentCache.nameOf(file.path()));
            if (freed < Math.max(overLimit, overDisk) && !isReserved && !isBusy.test(file.path())) {
                victims.add(file);
                freed += file.bytes();
            }
        }
        if (freed >= Math.max(overLimit, overDisk)) {
            freed = evict(victims, evicted);
        }
        spareBytes = freed - Math.max(overLimit, overDisk);
        listedNanos = System.nanoTime();
        if (freed < overLimit) {
            return Optional.of("the cache has no room for " + bytes
                    + " bytes in addition to the content in use; raise banyan.origin.limit");
        }
        if (freed < overDisk) {
            return Optional.of("the disk of " + store.directory() + " has no room for " + bytes
                    + " bytes; free some space, or move banyan.origin.directory");
        }
        reservations.put(name, bytes);
        return Optional.empty();
    }

    /** The files that hold content. Removes the metadata that failed downloads have left. */
    private List<StoredFile> contentFiles(Map<String, Long> reserved) {
        Map<Boolean, List<StoredFile>> byMetadata =
                store.storedFiles().stream().collect(Collectors.partitioningBy(StoredFile::isMetadata));
        List<StoredFile> content = byMetadata.getOrDefault(false, List.of());
        Set<String> names =
                content.stream().map(file -> ContentCache.nameOf(file.path())).collect(Collectors.toSet());
        Instant old = Instant.now().minus(ORPHAN_AGE);
        for (StoredFile file : byMetadata.getOrDefault(true, List.of())) {
            String name = ContentCache.nameOf(file.path());
            if (!names.contains(name)
                    && !reserved.containsKey(name)
                    && file.used().toInstant().isBefore(old)) {
                store.remove(file.path());
            }
        }
        return content;
    }

    private static long sum(List<StoredFile> files, Predicate<StoredFile> counts) {
        return files.stream().filter(counts).mapToLong(StoredFile::bytes).sum();
    }

    private long evict(List<StoredFile> victims, Consumer<String> evicted) {
        long freed = 0;
        for (StoredFile file : victims) {
            Optional<CacheLabels.Label> label = CacheLabels.read(file.path());
            if (store.remove(file.path())) {
                freed += file.bytes();
                label.ifPresent(known -> evicted.accept(known.key()));
            }
        }
        return freed;
    }

    /** Ends a reservation; the content then counts with its size on disk. Never blocks. */
    public void release(String key) {
        reservations.remove(ContentCache.nameOf(store.path(key)));
    }
}
