package dev.banyan.overlay.base.storage;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Grants the disk space for all content that a node writes. Writers <em>claim</em> space before they use it. To keep
 * the reserve free on each file system, and the total size within the limit, the budget evicts unprotected items in the
 * order of {@link StorageKind}. Blocking unless stated otherwise; thread-safe.
 */
public final class DiskBudget {
    private static final Logger LOG = LoggerFactory.getLogger(DiskBudget.class);

    /** A {@link NoSpaceException} names this many of the largest {@link StorageUsage} entries. */
    private static final int REPORTED_ENTRIES_MAX = 2;

    /** An eviction frees an extra 1/16 of the reserve, so that not every small download needs an eviction. */
    private static final int RESERVE_HEADROOM_DIVISOR = 16;

    /** Likewise, an eviction to stay within the limit frees an extra 1/256 of the limit. */
    private static final int LIMIT_HEADROOM_DIVISOR = 256;

    /** For this long after the content was measured, claims that fit below the limit are granted without measuring it again. */
    private static final long MEASUREMENT_VALID_NANOS = Duration.ofSeconds(5).toNanos();

    private static final int DELAYED_SPACE_POLLS_MAX = 200;
    private static final long DELAYED_SPACE_POLL_NANOS = Duration.ofMillis(10).toNanos();

    private final StorageSettings settings;
    private final List<StorageArea> areas = new CopyOnWriteArrayList<>();
    private final ContentIndex index = new ContentIndex(areas);

    /** The open claims, by file. Their number is bounded by the number of transfers and downloads. */
    private final Map<Path, SpaceClaim> claims = new ConcurrentHashMap<>();

    /** Held while content is counted or evicted, which takes long. Must be acquired before the budget's own monitor. */
    private final Object evictionLock = new Object();

    /** The room below the limit at the last measurement, less the bytes granted since. Guarded by this object. */
    private long bytesLeftBelowLimit;

    private long measuredAtNanos;

    /** Guarded by {@link #evictionLock}. */
    private boolean hasMeasuredContent;

    public DiskBudget(StorageSettings settings) {
        this.settings = settings;
    }

    /** Returns a budget that has no reserve and no limit, and so refuses content only if it exceeds the free space. */
    public static DiskBudget withoutLimits() {
        return new DiskBudget(StorageSettings.NONE);
    }

    public StorageSettings settings() {
        return settings;
    }

    /** Registers the area that holds a feature's data, for the life of the node. Does not block. */
    public void addArea(StorageArea area) {
        areas.add(area);
    }

    /** Returns the index of the content of all areas. */
    public ContentIndex index() {
        return index;
    }

    /**
     * Returns the existing claim for a file or directory, or else a new one of 0 bytes. The caller closes it.
     *
     * @param name describes the content in error messages
     */
    public SpaceClaim claim(Path file, String name) {
        return Optional.ofNullable(claims.get(file)).orElseGet(() -> new SpaceClaim(this, file, name));
    }

    /** Claims space without evicting anything. Returns empty if the content does not fit. */
    public Optional<SpaceClaim> claimIfFree(Path file, long bytes) {
        SpaceClaim claim = claim(file, "");
        try {
            grant(claim, bytes, false);
            return Optional.of(claim);
        } catch (NoSpaceException e) {
            return Optional.empty();
        }
    }

    /** Closes the claim for a file, if it has one. Does not block. */
    public void release(Path file) {
        claims.remove(file);
    }

    void release(SpaceClaim claim) {
        claims.remove(claim.file, claim);
    }

    /** The free space at a directory less the reserve and all claims; may be negative, and is huge if unknown. */
    public long spareBytes(Path directory) {
        return spareBytes(FileSystemSpace.of(directory), _ -> true);
    }

    private long spareBytes(FileSystemSpace space, Predicate<SpaceClaim> countedClaims) {
        if (space.freeBytes().isEmpty()) {
            return Long.MAX_VALUE / 2;
        }
        return space.freeBytes().getAsLong()
                - settings.reserveOf(space.sizeBytes())
                - claimedBytes(countedClaims.and(claim -> claim.fileSystem.equals(space.id())));
    }

    private long claimedBytes(Predicate<SpaceClaim> countedClaims) {
        return claims.values().stream()
                .filter(countedClaims)
                .mapToLong(SpaceClaim::remainingBytes)
                .sum();
    }

    private static Predicate<SpaceClaim> otherThan(SpaceClaim own) {
        return claim -> !claim.file.equals(own.file);
    }

    void grant(SpaceClaim claim, long bytes, boolean mayEvict) throws NoSpaceException {
        if (tryGrant(claim, bytes)) {
            return;
        }
        synchronized (evictionLock) {
            // Record the claim first, so that other writers do not take the space that is freed for this claim.
            long before = claims.containsKey(claim.file) ? claim.remainingBytes() : 0;
            recordClaim(claim, bytes);
            try {
                // Check the limit first, so that nothing is evicted for content that the limit refuses.
                enforceLimit(claim, bytes, mayEvict);
                makeRoomOnDisk(claim, bytes, otherThan(claim), mayEvict);
            } catch (NoSpaceException e) {
                recordClaim(claim, before);
                throw e;
            }
        }
    }

    /** The fast path: grants the claim only if that needs neither an eviction nor a new measurement of the content. */
    private synchronized boolean tryGrant(SpaceClaim claim, long bytes) {
        long moreBytes = bytes - (claims.containsKey(claim.file) ? claim.remainingBytes() : 0);
        boolean isKnownToFitLimit = settings.limitBytes() == 0
                || (moreBytes <= bytesLeftBelowLimit && System.nanoTime() - measuredAtNanos < MEASUREMENT_VALID_NANOS);
        if (moreBytes > 0
                && !(isKnownToFitLimit && bytes <= spareBytes(FileSystemSpace.of(claim.directory), otherThan(claim)))) {
            return false;
        }
        bytesLeftBelowLimit -= Math.max(0, moreBytes);
        recordClaim(claim, bytes);
        return true;
    }

    private synchronized void recordClaim(SpaceClaim claim, long bytes) {
        claim.setRemainingBytes(bytes);
        if (bytes > 0) {
            claims.put(claim.file, claim);
        } else {
            release(claim);
        }
    }

    /** Evicts if another program has taken so much space that a claim's next bytes would breach the reserve. Throws if that is not enough. */
    void protectReserve(SpaceClaim claim, long bytes) throws NoSpaceException {
        if (spareBytes(FileSystemSpace.of(claim.directory), _ -> false) < bytes) {
            synchronized (evictionLock) {
                makeRoomOnDisk(claim, bytes, _ -> false, true);
            }
        }
    }

    private void makeRoomOnDisk(SpaceClaim claim, long bytes, Predicate<SpaceClaim> countedClaims, boolean mayEvict)
            throws NoSpaceException {
        FileSystemSpace before = FileSystemSpace.of(claim.directory);
        long spareBefore = spareBytes(before, countedClaims);
        if (spareBefore >= bytes) {
            return;
        }
        if (!mayEvict) {
            throw new NoSpaceException("the disk is nearly full");
        }
        Eviction eviction = new Eviction(itemsOn(before.id()).filter(StoredItem::isEvictable));
        LongSupplier expectedSpareBytes = () -> {
            long measured = spareBytes(FileSystemSpace.of(claim.directory), countedClaims);
            return Math.max(
                    measured, Math.min(measured + eviction.delayedBytes(), spareBefore + eviction.freedBytes()));
        };
        if (expectedSpareBytes.getAsLong() + eviction.freeableBytes() >= bytes) {
            long wanted = bytes + settings.reserveOf(before.sizeBytes()) / RESERVE_HEADROOM_DIVISOR;
            evict(eviction, () -> expectedSpareBytes.getAsLong() < wanted, "to make room for " + claim.contentName);
            awaitDelayedSpace(() -> spareBytes(FileSystemSpace.of(claim.directory), countedClaims)
                    < Math.min(bytes, expectedSpareBytes.getAsLong()));
        }
        if (expectedSpareBytes.getAsLong() < bytes) {
            throw diskFullError(claim, bytes, countedClaims);
        }
    }

    /** Waits up to 2 s for the space of evicted cache entries, which is free only once transfers close their files. */
    private static void awaitDelayedSpace(BooleanSupplier isPending) {
        for (int poll = 0; poll < DELAYED_SPACE_POLLS_MAX && isPending.getAsBoolean(); poll++) {
            LockSupport.parkNanos(DELAYED_SPACE_POLL_NANOS);
        }
    }

    /** Throws if the content would not fit even after an eviction. Evicts nothing and claims nothing. */
    public void checkFits(Path directory, String name, long bytes) throws NoSpaceException {
        long missing = bytes - spareBytes(directory);
        if (bytes > 0
                && missing > 0
                && new Eviction(itemsOn(FileSystemSpace.idOf(directory)).filter(StoredItem::isEvictable))
                                .freeableBytes()
                        < missing) {
            throw diskFullError(new SpaceClaim(this, directory.resolve("."), name), bytes, _ -> true);
        }
        if (bytes > 0 && settings.limitBytes() > 0) {
            List<StoredItem> content = contentItems();
            long keptBytes = StorageUsage.entriesOf(content).stream()
                    .mapToLong(entry -> entry.bytes() - entry.evictableBytes())
                    .sum();
            if (keptBytes + bytes > settings.limitBytes()) {
                throw overLimitError(name, bytes, content);
            }
        }
    }

    /** A claim grows as its content arrives. The message is short, because a member's transfer result carries at most 200 characters. */
    private NoSpaceException diskFullError(SpaceClaim claim, long bytes, Predicate<SpaceClaim> countedClaims) {
        FileSystemSpace space = FileSystemSpace.of(claim.directory);
        long reserveBytes = settings.reserveOf(space.sizeBytes());
        return new NoSpaceException(
                "disk full: " + claim.contentName + " needs at least " + formatSize(bytes) + ", but "
                        + formatSize(Math.max(0, spareBytes(space, countedClaims))) + " are available"
                        + (reserveBytes == 0 ? "" : " (reserve " + formatSize(reserveBytes) + ")")
                        + usage(itemsOn(space.id()).toList()));
    }

    private NoSpaceException overLimitError(String name, long bytes, List<StoredItem> content) {
        return new NoSpaceException("disk full: " + name + " needs " + formatSize(bytes)
                + ", but banyan.storage.limit is " + formatSize(settings.limitBytes()) + usage(content));
    }

    /** Evicts the unprotected versions, images and partial copies, because inodes or a quota may have run out despite free space. */
    void evictAfterFailedWrite(SpaceClaim claim) {
        synchronized (evictionLock) {
            Set<StorageKind> kinds = Set.of(StorageKind.VERSION, StorageKind.IMAGE, StorageKind.PARTIAL);
            evict(
                    new Eviction(itemsOn(claim.fileSystem).filter(item -> kinds.contains(item.kind()))),
                    () -> true,
                    "after a write of " + claim.contentName + " failed");
        }
    }

    private void enforceLimit(SpaceClaim claim, long bytes, boolean mayEvict) throws NoSpaceException {
        if (settings.limitBytes() == 0) {
            return;
        }
        // Read the claims before measuring the content, so that bytes written in between count twice rather than not
        // at all.
        long claimed = claimedBytes(otherThan(claim));
        List<StoredItem> content = contentItems();
        if (!evictBeyondLimit(content, claimed + bytes, mayEvict, false)) {
            throw overLimitError(claim.contentName, bytes, mayEvict ? content : List.of());
        }
    }

    private List<StoredItem> contentItems() {
        return items().filter(item -> item.kind().isContent()).toList();
    }

    /**
     * Evicts if permitted and necessary, and returns whether the content plus {@code moreBytes} is then within the
     * limit. If eviction cannot achieve that, evicts only if {@code evenIfInsufficient}.
     */
    private boolean evictBeyondLimit(
            List<StoredItem> content, long moreBytes, boolean mayEvict, boolean evenIfInsufficient) {
        ItemSizes sizes = new ItemSizes(content);
        long excess = content.stream().mapToLong(sizes::bytes).sum() + moreBytes - settings.limitBytes();
        Eviction eviction = new Eviction(content.stream().filter(item -> excess > 0 && mayEvict && item.isEvictable()));
        if (evenIfInsufficient || eviction.freeableBytes() >= excess) {
            long wanted = excess + settings.limitBytes() / LIMIT_HEADROOM_DIVISOR;
            evict(eviction, () -> eviction.freedBytes() < wanted, "to stay within banyan.storage.limit");
        }
        hasMeasuredContent = true;
        synchronized (this) {
            bytesLeftBelowLimit = eviction.freedBytes() - excess;
            measuredAtNanos = System.nanoTime();
        }
        return eviction.freedBytes() >= excess;
    }

    private static void evict(Eviction eviction, BooleanSupplier isNeeded, String purpose) {
        eviction.removeWhile(isNeeded, false);
        PruneReport report = eviction.report(false);
        if (report.count() > 0) {
            LOG.info(
                    "evicted {} {}: {} items of kind {}",
                    formatSize(report.freedBytes()),
                    purpose,
                    report.count(),
                    report.removed().stream()
                            .map(PruneReport.Item::kind)
                            .distinct()
                            .collect(Collectors.joining(", ")));
        }
    }

    /** Evicts items until a directory's file system has its reserve again, and returns whether that succeeded. */
    public boolean restoreReserve(Path directory) {
        return restoreReserve(directory, 0);
    }

    /** As {@link #restoreReserve(Path)}, with room for {@code moreBytes} of data that does not count against the limit. */
    public boolean restoreReserve(Path directory, long moreBytes) {
        BooleanSupplier isBreached = () -> spareBytes(FileSystemSpace.of(directory), _ -> false) < moreBytes;
        if (isBreached.getAsBoolean()) {
            synchronized (evictionLock) {
                FileSystemSpace space = FileSystemSpace.of(directory);
                long missing = moreBytes - spareBytes(space, _ -> false);
                Eviction eviction = new Eviction(itemsOn(space.id()).filter(StoredItem::isEvictable));
                evict(eviction, () -> eviction.freedBytes() < missing, "to restore the reserve of " + directory);
            }
        }
        return !isBreached.getAsBoolean();
    }

    /** Evicts down to the limit, which may have been lowered since the node last ran. Does nothing once the limit has been enforced. */
    public void restoreLimit() {
        synchronized (evictionLock) {
            if (settings.limitBytes() > 0 && !hasMeasuredContent) {
                evictBeyondLimit(contentItems(), claimedBytes(_ -> true), true, true);
            }
        }
    }

    /** Removes all unprotected items of some kinds. */
    public PruneReport prune(Set<StorageKind> kinds, boolean dryRun) {
        synchronized (evictionLock) {
            Eviction eviction = new Eviction(items().filter(item -> kinds.contains(item.kind())));
            eviction.removeWhile(() -> true, dryRun);
            return eviction.report(dryRun);
        }
    }

    /**
     * Measures all items.
     *
     * @param directories the directories that the node writes to
     */
    public StorageUsage usage(Collection<Path> directories) {
        Map<Object, StorageUsage.Disk> disks = new LinkedHashMap<>();
        for (Path directory : directories) {
            FileSystemSpace space = FileSystemSpace.of(directory);
            space.freeBytes()
                    .ifPresent(free -> disks.putIfAbsent(
                            space.id(),
                            new StorageUsage.Disk(
                                    directory.toAbsolutePath().normalize().toString(),
                                    space.sizeBytes(),
                                    free,
                                    settings.reserveOf(space.sizeBytes()))));
        }
        List<StorageUsage.Entry> entries = StorageUsage.entriesOf(items().toList());
        return new StorageUsage(
                entries.stream().mapToLong(StorageUsage.Entry::bytes).sum(),
                settings.limitBytes(),
                List.copyOf(disks.values()),
                entries);
    }

    private Stream<StoredItem> items() {
        return areas.stream().flatMap(area -> area.items().stream());
    }

    private Stream<StoredItem> itemsOn(Object fileSystem) {
        return items().filter(item -> FileSystemSpace.idOf(item.path()).equals(fileSystem));
    }

    /** Returns the end of a "disk full" message: the largest usage entries, and a command that helps to free space. */
    private static String usage(List<StoredItem> items) {
        List<StorageUsage.Entry> entries = StorageUsage.entriesOf(items);
        long total = entries.stream().mapToLong(StorageUsage.Entry::bytes).sum();
        String largest = total == 0
                ? ""
                : entries.stream()
                        .limit(REPORTED_ENTRIES_MAX)
                        .map(entry -> (entry.kind() + " " + entry.name()).strip() + " " + formatSize(entry.bytes()))
                        .collect(Collectors.joining(
                                ", ", NoSpaceException.USAGE_PREFIX + formatSize(total) + " (", ")"));
        boolean imagesAreLargest = total > 0 && entries.getFirst().kind().equals(StorageKind.IMAGE.text());
        return largest + (imagesAreLargest ? "; see 'banyan image remove'" : "; see 'banyan store usage'");
    }

    /** Formats a size for a message, in decimal units. */
    public static String formatSize(long bytes) {
        int power = (String.valueOf(bytes).length() - 1) / 3;
        return power == 0
                ? bytes + " bytes"
                : String.format(Locale.ROOT, "%.1f %cB", bytes / Math.pow(1000, power), "kMGTPE".charAt(power - 1));
    }
}
