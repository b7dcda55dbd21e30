package dev.banyan.overlay.engine.bulk.disk;

import dev.banyan.overlay.base.BoundedMap;
import dev.banyan.overlay.base.platform.PrivateFile;
import dev.banyan.overlay.base.storage.StorageKind;
import dev.banyan.overlay.base.storage.StoredItem;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes abandoned partial copies, the temporary files of unfinished transfers. Also makes the remaining copies unreadable for other
 * users, unless a transfer has locked them. A {@link #sweep} runs when a directory is used to receive files. It runs at most once an
 * hour, or once per {@code banyan.bulk.resume-keep} if that time is shorter and not zero.
 *
 * <p>A sweep deletes only files that have Banyan's temporary names, are directly in that directory, are unlocked, and
 * have not been written for {@code resume-keep}. {@link #removeOtherVersions} and the delete actions that {@link #items}
 * returns remove copies of any age. A failure is logged and fails no transfer. The methods block, and may run on any
 * thread of the pool for disk I/O.
 */
public final class PartialCopyCleaner {
    private static final Logger LOG = LoggerFactory.getLogger(PartialCopyCleaner.class);
    private static final Pattern TEMPORARY_NAME =
            Pattern.compile("(\\..+\\.[0-9a-f]{16})\\.(part|state)", Pattern.DOTALL);

    /** The maximum number of remembered directories. A forgotten directory is merely scanned again. */
    private static final int DIRECTORIES_MAX = 1000;

    private static final Duration SWEEP_INTERVAL = Duration.ofHours(1);

    private final Duration retention;
    private final InstantSource clock;
    private final Map<Path, Instant> lastSweeps = new BoundedMap<>(DIRECTORIES_MAX);

    /**
     * Creates a cleaner.
     *
     * @param retention how long a partial copy is kept after its last write; zero to keep none
     * @param clock a wall clock that is comparable with the file system's modification times
     */
    public PartialCopyCleaner(Duration retention, InstantSource clock) {
        this.retention = retention;
        this.clock = clock;
    }

    /** Whether partial copies are kept for resumption at all. */
    public boolean keepsPartialCopies() {
        return !retention.isZero();
    }

    /** Deletes expired partial copies, unless the directory was swept recently. Concurrent callers wait for the sweep. */
    public synchronized void sweep(Path directory) {
        Path normalized = directory.toAbsolutePath().normalize();
        Instant now = clock.instant();
        Instant last = lastSweeps.get(normalized);
        boolean isRecent = last != null
                && now.isBefore(last.plus(
                        keepsPartialCopies() && retention.compareTo(SWEEP_INTERVAL) < 0 ? retention : SWEEP_INTERVAL));
        if (!Files.isDirectory(normalized) || isRecent) {
            return;
        }
        lastSweeps.put(normalized, now);
        Set<String> stems = new TreeSet<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(normalized, PartialCopyCleaner::isTemporary)) {
            files.forEach(file -> stems.add(stem(file)));
        } catch (IOException | DirectoryIteratorException e) {
            LOG.warn("cannot scan for partial copies in {}: {}", normalized, e.toString());
        }
        for (String stem : stems) {
            removeIfExpiredElseRestrict(
                    normalized.resolve(stem + SafeName.PART_SUFFIX), normalized.resolve(stem + SafeName.STATE_SUFFIX));
        }
    }

    /**
     * Deletes the unlocked partial copies that have the file name of {@code header} but belong to other versions.
     * Called before this node receives a new version of a distributed directory.
     *
     * @param directory the receive directory, which contains the partial copies
     */
    static void removeOtherVersions(Path directory, TransferHeader header) throws StoreException {
        Set<Path> thisVersionParts = PartialCopyPaths.all(directory, header).stream()
                .map(PartialCopyPaths::part)
                .collect(Collectors.toSet());
        Pattern sameName = Pattern.compile(
                "\\." + Pattern.quote(header.fileName()) + "\\.[0-9a-f]{16}" + Pattern.quote(SafeName.PART_SUFFIX),
                Pattern.DOTALL);
        try (DirectoryStream<Path> parts = Files.newDirectoryStream(
                directory,
                file -> sameName.matcher(String.valueOf(file.getFileName())).matches())) {
            for (Path part : parts) {
                if (!thisVersionParts.contains(part)) {
                    removeIfUnlocked(part, part.resolveSibling(stem(part) + SafeName.STATE_SUFFIX), lastWrite(part));
                }
            }
        } catch (IOException | DirectoryIteratorException e) {
            LOG.warn(
                    "cannot remove partial copies of other versions of {} in {}: {}",
                    header.fileName(),
                    directory,
                    e.toString());
        }
    }

    /**
     * Returns the partial copies among the entries of a receive directory. A copy that this JVM does not have open
     * gets a delete action, which frees its disk space unless the copy is locked by then.
     */
    public static List<StoredItem> items(List<Path> entries) {
        List<StoredItem> items = new ArrayList<>();
        Set<String> stems = new TreeSet<>();
        for (Path entry : entries) {
            if (isTemporary(entry) && stems.add(stem(entry))) {
                String stem = stem(entry);
                Path part = entry.resolveSibling(stem + SafeName.PART_SUFFIX);
                Path state = part.resolveSibling(stem + SafeName.STATE_SUFFIX);
                Instant written = Instant.ofEpochMilli(
                        Math.max(part.toFile().lastModified(), state.toFile().lastModified()));
                items.add(new StoredItem(
                        StorageKind.PARTIAL,
                        stem.substring(1, stem.lastIndexOf('.')),
                        List.of(part, state, part.resolveSibling(stem + SafeName.TREE_SUFFIX)),
                        written,
                        LockedFile.isOpen(part)
                                ? Optional.empty()
                                : Optional.of(() -> removeIfUnlocked(part, state, written))));
            }
        }
        return items;
    }

    private static boolean isTemporary(Path file) {
        return TEMPORARY_NAME.matcher(String.valueOf(file.getFileName())).matches()
                && Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS);
    }

    private static String stem(Path file) {
        String name = String.valueOf(file.getFileName());
        return name.substring(0, name.lastIndexOf('.'));
    }

    private void removeIfExpiredElseRestrict(Path part, Path state) {
        try {
            Instant newest = Collections.max(List.of(lastWrite(part), lastWrite(state)));
            boolean hasPart = Files.isRegularFile(part, LinkOption.NOFOLLOW_LINKS);
            if (newest.plus(retention).isAfter(clock.instant())) {
                if (hasPart) {
                    restrictToOwner(part, state);
                }
                return;
            }
            if (hasPart) {
                removeIfUnlocked(part, state, newest);
            } else {
                removeLogged(state, newest);
            }
        } catch (IOException e) {
            LOG.warn("cannot remove the partial copy {}: {}; remove it manually", part, e.toString());
        }
    }

    /**
     * Restricts the permissions of a copy that an earlier Banyan release left readable for other users. A locked copy
     * keeps its permissions, because its transfer may be about to rename it to the final file. It is {@link
     * LockedFile#open} that restricts {@code part}.
     */
    private static void restrictToOwner(Path part, Path state) throws IOException {
        boolean hasState = Files.isRegularFile(state, LinkOption.NOFOLLOW_LINKS);
        if (PrivateFile.hasModeOtherThan600(part) || (hasState && PrivateFile.hasModeOtherThan600(state))) {
            Optional<LockedFile> locked = LockedFile.open(part, FileOpener.SYSTEM);
            if (locked.isPresent()) {
                if (hasState) {
                    PrivateFile.restrictToOwner(state);
                }
                locked.get().close();
            }
        }
    }

    /** Deletes a partial copy unless it is in use. Holds its lock meanwhile, so that no transfer resumes it. */
    private static boolean removeIfUnlocked(Path part, Path state, Instant lastWrite) throws IOException {
        Optional<LockedFile> locked = LockedFile.open(part, FileOpener.SYSTEM);
        if (locked.isEmpty()) {
            LOG.debug("{} is in use", part);
            return false;
        }
        try {
            removeLogged(state, lastWrite);
            RecursiveDelete.delete(part.resolveSibling(stem(part) + SafeName.TREE_SUFFIX));
            removeLogged(part, lastWrite);
            return true;
        } finally {
            locked.get().close();
        }
    }

    private static void removeLogged(Path file, Instant lastWrite) throws IOException {
        if (Files.deleteIfExists(file)) {
            LOG.info("removed the abandoned partial copy {}, last written at {}", file, lastWrite);
        }
    }

    private static Instant lastWrite(Path file) throws IOException {
        return Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
                ? Files.getLastModifiedTime(file, LinkOption.NOFOLLOW_LINKS).toInstant()
                : Instant.MIN;
    }
}
