package dev.banyan.overlay.files.release.manifest;

import dev.banyan.overlay.base.platform.FileStatus;
import dev.banyan.overlay.base.platform.FileSystemSync;
import dev.banyan.overlay.base.platform.RawNames;
import dev.banyan.overlay.base.storage.AllocatedSizes;
import dev.banyan.overlay.engine.bulk.disk.CommitGuard;
import dev.banyan.overlay.engine.bulk.disk.DirectFile;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.engine.bulk.disk.PositionalIo;
import dev.banyan.overlay.engine.bulk.disk.SourceContent;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.disk.StoreException.Kind;
import dev.banyan.overlay.engine.bulk.transfer.FileMetadata;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoField;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Presents a directory as one byte stream: its manifest, followed by the contents of its files. Reading fails if the size or modification
 * time of a file no longer matches the manifest.
 */
public final class DirectoryContent implements SourceContent {
    /** The size above which {@link #flush} is a cheaper way to detect changes than reading the directory again. */
    private static final long FLUSH_BYTES_MIN = 256 << 20;

    /** The timestamp resolutions of CIFS, exFAT and ext3. */
    private static final List<Duration> TIME_RESOLUTIONS =
            List.of(Duration.ofNanos(100), Duration.ofMillis(10), Duration.ofSeconds(1));

    private final Path root;
    private final FileChannel manifest;
    private final long manifestBytes;
    private final long contentBytes;
    private final ManifestIndex index;
    private final FileOpener opener;

    /** Runs when an incoming directory proves identical to this stored one, which is then kept. */
    private final CommitGuard.Step onIdentical;

    private final boolean bypassesPageCache;

    /** Supplies the map from a relative path in the manifest to the file on disk; asked once for each read. */
    private Supplier<UnaryOperator<Path>> locator;

    private boolean checksTimes = true;
    private final Instant openedAt = Instant.now();

    private DirectoryContent(
            Path root,
            FileChannel manifest,
            ManifestIndex index,
            long contentBytes,
            FileOpener opener,
            CommitGuard.Step onIdentical) {
        this.root = root;
        this.manifest = manifest;
        this.manifestBytes = index.manifestBytes();
        this.contentBytes = contentBytes;
        this.opener = opener;
        this.onIdentical = onIdentical;
        this.index = index;
        this.bypassesPageCache = DirectFile.displacesCache(contentBytes);
        this.locator = () -> root::resolve;
    }

    /**
     * Sets where the files are, and whether a changed modification time fails a read. If it does not, {@link
     * #mayChangeUndetected} is false too, so the content is not rechecked. Call before the first read.
     */
    public DirectoryContent withLocator(Supplier<UnaryOperator<Path>> files, boolean shouldCheckTimes) {
        locator = files;
        checksTimes = shouldCheckTimes;
        return this;
    }

    /** Opens a directory that has just arrived, whose manifest is already validated. Closing the result closes the manifest. */
    public static DirectoryContent ofValidated(
            Path root, FileChannel manifest, ManifestIndex validatedIndex, long contentBytes, FileOpener opener) {
        return new DirectoryContent(
                root,
                manifest,
                validatedIndex.forCopy(ManifestReader.Bytes.of(manifest)),
                contentBytes,
                opener,
                () -> {});
    }

    /**
     * Validates a manifest and opens the directory that it describes.
     *
     * @param manifest is closed when the result is closed, or if this method fails
     * @param contentBytes the total size of all files
     */
    public static DirectoryContent of(
            Path root, FileChannel manifest, long contentBytes, FileOpener opener, CommitGuard.Step onIdentical)
            throws StoreException {
        try {
            ManifestIndex index = ManifestIndex.of(ManifestReader.Bytes.of(manifest), manifest.size(), contentBytes);
            return new DirectoryContent(root, manifest, index, contentBytes, opener, onIdentical);
        } catch (IOException e) {
            StoreException failure = StoreException.of("read the manifest of", root, e);
            try {
                manifest.close();
            } catch (IOException again) {
                failure.addSuppressed(again);
            }
            throw failure;
        }
    }

    @Override
    public Path path() {
        return root;
    }

    @Override
    public long sizeBytes() {
        return manifestBytes + contentBytes;
    }

    @Override
    public long holeBytes() {
        Map<Path, Long> lengths = new HashMap<>();
        try {
            for (ManifestReader entries = index.newReader();
                    contentBytes >= AllocatedSizes.SPARSE_BYTES_MIN && entries.hasNext(); ) {
                ManifestEntry entry = entries.next();
                if (entry.sizeBytes() >= AllocatedSizes.SPARSE_BYTES_MIN) {
                    lengths.put(locator.get().apply(RawNames.toPath(entry.path())), entry.sizeBytes());
                }
            }
        } catch (IOException e) {
            return 0; // The first read reports the cause.
        }
        return AllocatedSizes.holeBytes(lengths);
    }

    public long manifestBytes() {
        return manifestBytes;
    }

    @Override
    public void read(long position, int length, ByteBuf into) throws StoreException {
        if (position < 0 || length < 0 || position > sizeBytes() - length) {
            throw new IllegalArgumentException(
                    "range " + position + "+" + length + " is outside " + root + " of " + sizeBytes() + " bytes");
        }
        int bytesFromManifest = (int) Math.max(0, Math.min(length, manifestBytes - position));
        UnaryOperator<Path> files = locator.get();
        try {
            PositionalIo.readFully(manifest, position, bytesFromManifest, into);
            index.forEachPiece(
                    position + bytesFromManifest - manifestBytes,
                    length - bytesFromManifest,
                    (file, at, _, count) -> read(file, files.apply(RawNames.toPath(file.path())), at, count, into));
        } catch (IOException e) {
            throw StoreException.of("read", root, e);
        }
    }

    private void read(ManifestEntry file, Path path, long position, int length, ByteBuf into) throws IOException {
        try (FileChannel channel = opener.openNoFollow(path);
                DirectFile reader = DirectFile.openForReading(path, channel, bypassesPageCache ? length : 0, opener)) {
            try {
                reader.readFully(position, length, into);
            } finally {
                // Checked after the read, so that bytes from a concurrent change are not sent.
                checkUnchanged(file, path);
            }
        } catch (NoSuchFileException e) {
            throw changedException(file, "it was removed or renamed");
        }
    }

    private void checkUnchanged(ManifestEntry file, Path path) throws IOException {
        BasicFileAttributes actual = Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        if (actual.size() != file.sizeBytes()) {
            throw changedException(
                    file, "its size changed from " + file.sizeBytes() + " to " + actual.size() + " bytes");
        }
        if (checksTimes
                && !isSameModificationTime(
                        file.modified(), actual.lastModifiedTime().toInstant())) {
            throw changedException(file, "it was modified at " + actual.lastModifiedTime());
        }
    }

    @Override
    public boolean mayChangeUndetected() {
        return checksTimes;
    }

    @Override
    public boolean isWorthFlushing() {
        return sizeBytes() > FLUSH_BYTES_MIN;
    }

    /** Syncs the whole file system, because a sync of each file would wait for the disk each time. */
    @Override
    public boolean flush() {
        try {
            return FileStatus.tracksMappedWrites(root) && FileSystemSync.syncAndWait(root);
        } catch (IOException e) {
            return false;
        }
    }

    /** Also true if a file is not on the file system of the root, the only one that {@link #flush} syncs. */
    @Override
    public boolean hasNewChangeTime() {
        try {
            long device = FileStatus.changeTimeAndDevice(root).device();
            for (ManifestReader entries = index.newReader(); entries.hasNext(); ) {
                ManifestEntry entry = entries.next();
                if (entry.sizeBytes() > 0) {
                    FileStatus.Change last =
                            FileStatus.changeTimeAndDevice(locator.get().apply(RawNames.toPath(entry.path())));
                    if (last.time().isAfter(openedAt) || last.device() != device) {
                        return true;
                    }
                }
            }
            return false;
        } catch (IOException e) {
            return true;
        }
    }

    /** Whether a file has the expected time, or that time truncated to the resolution of a file system. */
    public static boolean isSameModificationTime(Instant expected, Instant actual) {
        return actual.equals(expected)
                || TIME_RESOLUTIONS.stream()
                        .anyMatch(resolution -> actual.getLong(ChronoField.NANO_OF_SECOND) % resolution.toNanos() == 0
                                && !actual.isAfter(expected)
                                && actual.plus(resolution).isAfter(expected));
    }

    private StoreException changedException(ManifestEntry file, String change) {
        return new StoreException(
                Kind.SOURCE_CHANGED,
                "the file " + file.displayPath() + " in " + root + " changed while the directory was being sent: "
                        + change + "; send it again when it is no longer being modified");
    }

    @Override
    public void keepAsReceived(FileMetadata metadata) throws StoreException {
        try {
            onIdentical.run();
        } catch (IOException e) {
            throw StoreException.of("keep", root, e);
        }
    }

    @Override
    public void close() throws StoreException {
        try {
            manifest.close();
        } catch (IOException e) {
            throw StoreException.of("close the manifest of", root, e);
        }
    }
}
