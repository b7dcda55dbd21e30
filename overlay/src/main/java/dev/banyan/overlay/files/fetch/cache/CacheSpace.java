package dev.banyan.overlay.files.fetch.cache;

import dev.banyan.overlay.base.storage.ContentIndex;
import dev.banyan.overlay.base.storage.DiskBudget;
import dev.banyan.overlay.base.storage.NoSpaceException;
import dev.banyan.overlay.base.storage.SpaceClaim;
import dev.banyan.overlay.base.storage.StorageArea;
import dev.banyan.overlay.base.storage.StorageKind;
import dev.banyan.overlay.base.storage.StoredItem;
import dev.banyan.overlay.engine.bulk.coordinator.Bundle;
import dev.banyan.overlay.engine.bulk.disk.Digests;
import dev.banyan.overlay.files.fetch.cache.ContentCache.StoredFile;
import dev.banyan.overlay.files.fetch.origin.core.CacheKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Keeps the cache within its size limit by evicting the least recently used content that is not pinned. Also claims disk space for
 * incoming content from the node's {@link DiskBudget}. Thread-safe.
 */
public final class CacheSpace implements StorageArea {
    /** An entry's metadata files are allowed this much, plus the content's length / {@link #METADATA_DIVISOR}. */
    private static final long METADATA_BYTES = 64 * 1024;

    private static final int METADATA_DIVISOR = 256;
    /** Metadata without content is deleted only at this age, because a running download writes the metadata first. */
    private static final Duration ORPHAN_AGE = Duration.ofHours(1);

    /** Disk space for this many segments stays free, because the client may be writing its output file to the same disk. */
    private static final int SPARE_SEGMENTS = 8;

    /** Content up to this size can be admitted without a directory listing, whose cost grows with the entry count. */
    private static final long SMALL_BYTES = Bundle.BYTES_MAX;

    /** How long {@link #spareBytes} is trusted after a listing. Commands and other nodes can change the directory. */
    private static final Duration LISTING_TTL = Duration.ofSeconds(5);

    private static final int PUSHED_KEYS_MAX = 4096;

    /** A user of the cache, which can veto evictions and is told of them. Each group's downloads are one user. Neither method blocks. */
    public interface User {
        boolean isInUse(Path file);

        void evicted(String key);
    }

    private final ContentCache cache;
    private final DiskBudget budget;
    private final Set<User> users = ConcurrentHashMap.newKeySet();
    private final long bytesMax;
    /** Lengths of incoming content, by entry name. */
    private final Map<String, Long> reservations = new ConcurrentHashMap<>();

    /** The keys of recently cached blobs of pushed images, by digest, so that image downloads can hard-link them. */
    private final Map<String, String> pushedKeys = new ConcurrentHashMap<>();

    /** The room under the size limit at the last listing, minus later reservations. Guarded by {@code this}. */
    private long spareBytes;

    private long listedNanos;

    CacheSpace(ContentCache cache, long bytesMax, DiskBudget budget) {
        this.budget = budget;
        this.cache = cache;
        this.bytesMax = bytesMax;
    }

    /** Registers a user, which is asked before each eviction and notified afterwards. */
    public void add(User user) {
        users.add(user);
    }

    public void remove(User user) {
        users.remove(user);
    }

    /** Returns the part of the size limit that is not pinned. Does not block. */
    public long unpinnedLimitBytes() {
        return Math.max(0, bytesMax - cache.pins().bytes());
    }

    /** Whether the length is within the size limit if the key is pinned, or else within {@link #unpinnedLimitBytes}. Does not block. */
    public boolean fitsLimit(String key, long bytes) {
        return bytes <= (cache.pins().isPinned(cache.path(key)) ? bytesMax : unpinnedLimitBytes());
    }

    /** Whether content of this length is within the size limit. */
    public boolean fitsLimit(long bytes) {
        return bytes <= bytesMax;
    }

    /**
     * Reserves room for content until {@link #release}. Evicts other content only if that frees enough room. Blocking.
     *
     * @param description describes the content in a refusal
     * @return why the content does not fit; empty if it does
     */
    public Optional<String> reserve(String key, String description, long bytes) {
        try {
            cache.createDirectory();
        } catch (IOException e) {
            return Optional.of(
                    "the cache directory " + cache.directory() + " cannot be created (banyan.origin.directory): " + e);
        }
        if (!Files.isWritable(cache.directory())) {
            return Optional.of(
                    "the cache directory " + cache.directory() + " is not writable (banyan.origin.directory)");
        }
        if (!fitsLimit(bytes)) {
            return Optional.of(
                    "its " + bytes + " bytes exceed the cache limit of " + bytesMax + " bytes (banyan.origin.limit)");
        }
        if (key.startsWith(CacheKeys.PUSHED_PREFIX)) {
            pushedKeys.keySet().removeIf(_ -> pushedKeys.size() >= PUSHED_KEYS_MAX);
            pushedKeys.put(CacheKeys.withoutImage(key), key);
        }
        Optional<String> refusal = reserveWithinLimit(ContentCache.entryNameOf(cache.path(key)), bytes)
                .or(() -> claimDiskSpace(key, description, bytes));
        refusal.ifPresent(_ -> release(key));
        return refusal;
    }

    /** Makes room within the size limit for content to be imported, and returns whether it fits. Reserves nothing. */
    synchronized boolean makeRoom(String key, long bytes) {
        String entryName = ContentCache.entryNameOf(cache.path(key));
        return fitsLimit(bytes)
                && !reservations.containsKey(entryName)
                && reserveWithinLimit(entryName, bytes).isEmpty()
                && reservations.remove(entryName) != null;
    }

    /** Evicts content as needed, and records the reservation. Returns the reason if there is no room. */
    private synchronized Optional<String> reserveWithinLimit(String entryName, long bytes) {
        if (bytes <= SMALL_BYTES
                && bytes + METADATA_BYTES <= spareBytes
                && System.nanoTime() - listedNanos < LISTING_TTL.toNanos()) {
            spareBytes -= bytes + METADATA_BYTES;
            reservations.put(entryName, bytes);
            return Optional.empty();
        }
        // Take a snapshot, so that a reservation that ends during the listing still counts in full.
        Map<String, Long> reserved = new HashMap<>(reservations);
        reserved.put(entryName, bytes);
        List<StoredFile> others = listContentAndRemoveOrphans(reserved).stream()
                .filter(file -> !reserved.containsKey(ContentCache.entryNameOf(file.path())))
                .toList();
        long excess = others.stream().mapToLong(StoredFile::bytes).sum()
                + reserved.values().stream().mapToLong(Long::longValue).sum()
                - bytesMax;
        List<StoredFile> victims = new ArrayList<>();
        long freed = 0;
        for (StoredFile file : others) {
            if (freed < excess && !isExemptFromEviction(file.path())) {
                victims.add(file);
                freed += file.bytes();
            }
        }
        if (freed >= excess) {
            freed = victims.stream()
                    .filter(file -> evict(file.path()))
                    .mapToLong(StoredFile::bytes)
                    .sum();
        }
        spareBytes = freed - excess;
        listedNanos = System.nanoTime();
        if (freed < excess) {
            return Optional.of("the cache has no room for " + bytes
                    + " bytes in addition to the content in use"
                    + (cache.pins().bytes() > 0
                            ? " and " + cache.pins().bytes() + " pinned bytes (see 'banyan pin list')"
                            : "")
                    + "; raise banyan.origin.limit");
        }
        reservations.put(entryName, bytes);
        return Optional.empty();
    }

    /** Claims disk space, or returns why it cannot. The transfer that writes the content takes the claim over. */
    private Optional<String> claimDiskSpace(String key, String description, long bytes) {
        Path path = cache.path(key);
        long writtenBytes = bytes <= SMALL_BYTES
                ? 0
                : cache.files().stream()
                        .filter(file -> ContentCache.entryNameOf(file).equals(ContentCache.entryNameOf(path)))
                        .mapToLong(file -> file.toFile().length())
                        .max()
                        .orElse(0);
        long neededBytes = Math.max(0, bytes - writtenBytes) + bytes / METADATA_DIVISOR + METADATA_BYTES;
        try {
            SpaceClaim claim = budget.claim(path, description);
            if (CacheKeys.isSegment(key)) {
                // This only tests that the spare space exists; the resize below releases it again.
                claim.resize(neededBytes + SPARE_SEGMENTS * bytes);
            }
            claim.resize(neededBytes);
            return Optional.empty();
        } catch (NoSpaceException e) {
            return Optional.of((CacheKeys.isSegment(key) ? "no room for " + (1 + SPARE_SEGMENTS) + " segments: " : "")
                    + e.getMessage());
        }
    }

    /** Lists the files that hold content, and deletes the metadata that failed downloads have left. */
    private List<StoredFile> listContentAndRemoveOrphans(Map<String, Long> reserved) {
        Map<Boolean, List<StoredFile>> byMetadata =
                cache.storedFiles().stream().collect(Collectors.partitioningBy(StoredFile::isMetadata));
        List<StoredFile> content = byMetadata.getOrDefault(false, List.of());
        Set<String> names = content.stream()
                .map(file -> ContentCache.entryNameOf(file.path()))
                .collect(Collectors.toSet());
        Instant orphanCutoff = Instant.now().minus(ORPHAN_AGE);
        for (StoredFile file : byMetadata.getOrDefault(true, List.of())) {
            String entryName = ContentCache.entryNameOf(file.path());
            if (!names.contains(entryName)
                    && !reserved.containsKey(entryName)
                    && file.used().toInstant().isBefore(orphanCutoff)) {
                cache.remove(file.path());
            }
        }
        return content;
    }

    private boolean isExemptFromEviction(Path file) {
        return reservations.containsKey(ContentCache.entryNameOf(file))
                || cache.pins().isPinned(file)
                || users.stream().anyMatch(user -> user.isInUse(file));
    }

    private boolean evict(Path file) {
        Optional<CacheLabels.Label> label = CacheLabels.read(file);
        boolean isGone = !isExemptFromEviction(file) && cache.remove(file);
        label.filter(_ -> isGone).ifPresent(known -> users.forEach(user -> user.evicted(known.key())));
        return isGone;
    }

    @Override
    public List<StoredItem> items() {
        Map<String, List<StoredFile>> entries = cache.storedFiles().stream()
                .collect(Collectors.groupingBy(file -> ContentCache.entryNameOf(file.path())));
        return entries.values().stream().map(this::item).toList();
    }

    private StoredItem item(List<StoredFile> entry) {
        List<StoredFile> files = entry.stream()
                .sorted(Comparator.comparing(StoredFile::isMetadata))
                .toList();
        List<Path> paths = files.stream().map(StoredFile::path).toList();
        StoredItem.Removal removal = () -> paths.stream().allMatch(this::evict);
        return new StoredItem(
                StorageKind.CACHE,
                "",
                paths,
                files.getFirst().used().toInstant(),
                isExemptFromEviction(paths.getFirst()) ? Optional.empty() : Optional.of(removal));
    }

    @Override
    public List<Path> withDigest(String hex) {
        return List.of(
                cache.path(Digests.KEY_PREFIX + hex),
                cache.path(pushedKeys.getOrDefault(Digests.KEY_PREFIX + hex, Digests.KEY_PREFIX + hex)));
    }

    @Override
    public List<Path> withLength(Set<Long> lengths) {
        return ContentIndex.list(cache.directory(), ContentIndex.DIRECTORY_ENTRIES_MAX).stream()
                .filter(file -> !String.valueOf(file.getFileName()).startsWith(".")
                        && lengths.contains(file.toFile().length()))
                .toList();
    }

    /** Ends a reservation; the content then counts with its size on disk. Never blocks. */
    public void release(String key) {
        reservations.remove(ContentCache.entryNameOf(cache.path(key)));
        budget.release(cache.path(key));
    }
}
