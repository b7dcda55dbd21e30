package dev.banyan.overlay.engine.bulk.disk;

import dev.banyan.overlay.base.platform.FileLinks;
import dev.banyan.overlay.base.storage.AllocatedSizes;
import dev.banyan.overlay.base.storage.ContentIndex;
import dev.banyan.overlay.base.storage.DiskBudget;
import dev.banyan.overlay.base.storage.NoSpaceException;
import dev.banyan.overlay.base.storage.SpaceClaim;
import dev.banyan.overlay.engine.bulk.disk.StoreException.Kind;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Determines where and how a recipient stores the content of one transfer: as a file, as a version of a directory or,
 * for a dry run, not at all. {@link #of} selects the implementation by the kind of the transfer and does not access the
 * disk. Methods that access the disk block.
 */
public abstract class Destination {
    /** The maximum number of files that {@link #filesOfSameLength} returns. Each costs two chunk reads to compare. */
    private static final int SAME_LENGTH_MAX = 256;

    final Path directory;
    final TransferHeader header;
    final FileOpener opener;
    DiskBudget budget = DiskBudget.withoutLimits();

    private Destination(Path directory, TransferHeader header, FileOpener opener) {
        this.directory = directory;
        this.header = header;
        this.opener = opener;
    }

    /**
     * Selects the destination of a transfer.
     *
     * @param directory the receive directory, or the cache directory for downloaded content
     */
    public static Destination of(Path directory, TransferHeader header, DirectoryStore store, FileOpener opener) {
        return switch (header.kind()) {
            case TransferKind.File _ -> new SingleFile(directory, header, opener);
            case TransferKind.Piped _ -> new SingleFile(directory, header, opener);
            case TransferKind.Fetched _ -> new CacheFile(directory, header, opener);
            case TransferKind.Directory _ -> new DirectoryVersion(directory, header, store, opener);
            case TransferKind.DryRun dryRun ->
                new DryRunDestination(of(directory, dryRun.realHeader(header), store, opener));
        };
    }

    /** Checks that the content can be stored under its name, and returns its final path. Changes nothing on disk. */
    public abstract Path requireTarget() throws StoreException;

    /** Sets the disk budget in which space for the content is reserved. Call before {@link #open}. */
    public Destination withBudget(DiskBudget nodeBudget) {
        budget = nodeBudget;
        return this;
    }

    /**
     * Fails unless the file system has room for all of the content. Piped input counts as 0 bytes, because its length
     * is unknown. Space that the node could free by evicting stored content counts as available, but this method evicts
     * nothing.
     */
    public void requireSpace() throws StoreException {
        try {
            budget.checkFits(
                    directory,
                    header.fileName(),
                    header.bytesMin() - AllocatedSizes.holesKeptIn(directory, header.holeBytes()));
        } catch (NoSpaceException e) {
            throw StoreException.of("prepare", directory, e);
        }
    }

    /** Returns the claim through which the partial copy reserves space in the disk budget. */
    SpaceClaim claim(PartialCopyPaths paths) {
        return budget.claim(paths.part(), header.fileName());
    }

    /**
     * Returns other files on this node that have the incoming file's length, and may therefore have the same content.
     * The list is empty for a directory, a file in the download cache, a file smaller than {@link
     * ContentIndex#FILE_BYTES_MIN}, and a transfer for which {@link TransferHeader#supportsDelta} is false.
     */
    List<Path> filesOfSameLength(Path target) {
        return List.of();
    }

    /**
     * Creates the temporary file that receives the content, or resumes a partial copy.
     *
     * @param keepsPartialCopies whether the settings allow a single file to be resumed. Directories and files in the
     *     download cache can always be resumed
     */
    public abstract IncomingFile open(boolean keepsPartialCopies) throws StoreException;

    /**
     * Opens the previous version, from which unchanged chunks can be reused. The caller must close it. The previous
     * version is normally the current content of the target. If the target does not exist, the previous version is an
     * entry of the same directory whose name differs only in its version number. Such an entry is used only if {@link
     * TransferHeader#supportsDelta} and {@link TransferHeader#isWorthReusing} are both true.
     */
    public Optional<SourceContent> previousVersion(Path target) throws IOException {
        Path previous = previousPath(target);
        return Files.isRegularFile(previous, LinkOption.NOFOLLOW_LINKS)
                ? Optional.of(SourceFile.open(previous, opener))
                : Optional.empty();
    }

    /** Opens stored content that may be identical to the incoming content. */
    Optional<ExistingFile> openExisting(Path target) {
        return ExistingFile.of(target, header, opener);
    }

    /** Opens the directory into which the content is unpacked; empty if the temporary file is the result. */
    Optional<DirectoryCopy> openDirectoryCopy(
            Path target, PartialCopyPaths paths, FileChannel part, BitSet storedChunks) throws IOException {
        return Optional.empty();
    }

    private static class SingleFile extends Destination {
        SingleFile(Path directory, TransferHeader header, FileOpener opener) {
            super(directory, header, opener);
        }

        @Override
        public Path requireTarget() throws StoreException {
            return IncomingFile.checkedTarget(directory, StoredName.of(header));
        }

        @Override
        List<Path> filesOfSameLength(Path target) {
            if (header.bytesMin() < ContentIndex.FILE_BYTES_MIN
                    || !header.supportsDelta()
                    || header.kind().cacheKey().isPresent()) {
                return List.of();
            }
            return budget
                    .index()
                    .withLength(Set.of(header.fileBytes()))
                    .getOrDefault(header.fileBytes(), List.of())
                    .stream()
                    .filter(file -> !file.equals(target))
                    .limit(SAME_LENGTH_MAX)
                    .toList();
        }

        @Override
        public IncomingFile open(boolean keepsPartialCopies) throws StoreException {
            if (keepsPartialCopies) {
                requireTarget();
                return IncomingFile.resume(this);
            }
            String token = Digests.fileNameToken(header.id().toString());
            return IncomingFile.open(
                    directory, header.fileName(), token, header.fileBytes(), header.bytesMin(), opener, budget);
        }
    }

    /**
     * A file in the download cache. It is always resumable, so that this node keeps the received chunks if another
     * member takes over the download and sends the file in a new transfer.
     */
    private static final class CacheFile extends SingleFile {
        CacheFile(Path directory, TransferHeader header, FileOpener opener) {
            super(directory, header, opener);
        }

        @Override
        public IncomingFile open(boolean keepsPartialCopies) throws StoreException {
            return super.open(true);
        }

        /**
         * Claims the disk space under the file's final path, so that the claim continues the reservation that the
         * download cache has already made for this file.
         */
        @Override
        SpaceClaim claim(PartialCopyPaths paths) {
            return budget.claim(directory.resolve(StoredName.of(header)), header.fileName());
        }
    }

    private static final class DirectoryVersion extends Destination {
        private final DirectoryStore store;

        DirectoryVersion(Path directory, TransferHeader header, DirectoryStore store, FileOpener opener) {
            super(directory, header, opener);
            this.store = store;
        }

        @Override
        public Path requireTarget() throws StoreException {
            IncomingFile.checkDirectory(directory);
            Optional<String> whyNoLinks = FileLinks.system().whyUnsupported(directory);
            if (whyNoLinks.isPresent()) {
                throw new StoreException(Kind.DIRECTORY_UNUSABLE, whyNoLinks.get());
            }
            Path target = SafeName.resolve(directory, header.fileName());
            store.checkReceivable(target, header);
            return target;
        }

        @Override
        public IncomingFile open(boolean keepsPartialCopies) throws StoreException {
            requireTarget();
            PartialCopyCleaner.removeOtherVersions(directory, header);
            return IncomingFile.resume(this);
        }

        @Override
        public Optional<SourceContent> previousVersion(Path target) throws IOException {
            return store.openCurrentVersion(previousPath(store.unversionedPath(target, header)));
        }

        @Override
        SpaceClaim claim(PartialCopyPaths paths) {
            return budget.claim(paths.part(), store.describe(header));
        }

        @Override
        boolean hasPrevious(Path target) {
            return super.hasPrevious(store.unversionedPath(target, header));
        }

        @Override
        Optional<ExistingFile> openExisting(Path target) {
            return store.openIncomingVersion(target, header).map(found -> ExistingFile.of(found, header));
        }

        @Override
        Optional<DirectoryCopy> openDirectoryCopy(
                Path target, PartialCopyPaths paths, FileChannel part, BitSet storedChunks) throws IOException {
            return Optional.of(store.receive(target, header, paths.tree(), part, storedChunks));
        }
    }

    /** The destination of a dry run. It has the real transfer's target and previous version, but cannot be written. */
    private static final class DryRunDestination extends Destination {
        private final Destination real;

        DryRunDestination(Destination real) {
            super(real.directory, real.header, real.opener);
            this.real = real;
        }

        @Override
        public Path requireTarget() throws StoreException {
            return real.requireTarget();
        }

        @Override
        public IncomingFile open(boolean keepsPartialCopies) throws StoreException {
            throw new StoreException(Kind.IO, "the dry run " + header.id() + " stores nothing");
        }

        @Override
        public Optional<SourceContent> previousVersion(Path target) throws IOException {
            return real.previousVersion(target);
        }
    }

    /** Whether there may be a {@link #previousVersion}. */
    boolean hasPrevious(Path target) {
        return Files.exists(previousPath(target), LinkOption.NOFOLLOW_LINKS);
    }

    final Path previousPath(Path target) {
        return !header.supportsDelta() || !header.isWorthReusing() || Files.exists(target, LinkOption.NOFOLLOW_LINKS)
                ? target
                : VersionedName.siblings(target).stream().findFirst().orElse(target);
    }
}
