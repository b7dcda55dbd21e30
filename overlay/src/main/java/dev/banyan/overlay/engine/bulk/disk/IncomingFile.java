package dev.banyan.overlay.engine.bulk.disk;

import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.base.storage.AllocatedSizes;
import dev.banyan.overlay.base.storage.DiskBudget;
import dev.banyan.overlay.base.storage.NoSpaceException;
import dev.banyan.overlay.base.storage.SpaceClaim;
import dev.banyan.overlay.engine.bulk.disk.StoreException.Kind;
import dev.banyan.overlay.engine.bulk.transfer.Distribution;
import dev.banyan.overlay.engine.bulk.transfer.FileMetadata;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A file that is being received. It is written to the hidden temporary file {@code .NAME.<hex>.part} in the receive
 * directory, and committed by an atomic rename to {@code NAME}. Readers see the previous file or the new one, never a
 * partial or missing one. The content may also be a directory, which {@link DirectoryCopy} unpacks next to the
 * temporary file.
 *
 * <p>The temporary file is locked while it is open, and a temporary file that is locked by another transfer or node is
 * left alone. {@link #resume} continues a partial copy according to its state file, {@code .NAME.<hex>.state}. {@link #open}
 * truncates an abandoned file and keeps no state.
 *
 * <p>If {@link #resume} finds no partial copy, the file at the target may be identical to the incoming one ({@link
 * #existing}). If the two prove identical, {@link #finish} keeps the file at the target and deletes the temporary file.
 *
 * <p>The methods block, and several threads may read and write at once. {@link #finish} must follow the last write.
 * {@link #discard} may be called at any time, and makes running calls fail.
 */
public final class IncomingFile implements ChunkFile {
    /**
     * Serializes commits. The file system may treat two different names as equal, and the second commit must then see
     * the first file.
     */
    private static final Object COMMIT_LOCK = new Object();

    private static final Set<OpenOption> READ = Set.of(StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS);

    private final Path target;
    private final Path temporary;
    /** The size of the content; for piped input, an upper bound until {@link #setFinalLength} is called. */
    private volatile long sizeBytes;

    private final LockedFile lockedFile;
    private final FileChannel channel;

    /** The content as a file; null if it is a directory. */
    private final @Nullable SparseFile sparseFile;

    private final IncomingContent content;
    /** The content as a directory; null if it is a file. */
    private final @Nullable DirectoryCopy directoryCopy;

    private volatile @Nullable ChangeWatch changeWatch;

    private final FileOpener opener;
    private final @Nullable ResumeFile stateFile;
    private final Optional<PartialCopy> earlierCopy;
    private final Optional<ExistingFile> existing;
    /** Whether a file with exactly this name existed when the transfer began. */
    private final boolean replacesTarget;

    private volatile boolean hasPrevious;

    private final SpaceClaim diskClaim;

    /**
     * The first write at or beyond this offset reserves {@link #missingBytes} of disk space. The reservation is
     * deferred in this way if content that this node already stores may make it unnecessary. The offset is 0 if there
     * is an {@link #existing} copy. For a directory that may reuse stored files, it is the end of the manifest. The
     * value is {@link Long#MAX_VALUE} if no reservation is pending.
     */
    private volatile long reserveAtOffset = Long.MAX_VALUE;

    private volatile long missingBytes;

    /** As {@link TransferHeader#holeBytes}, or 0 if this file system fills holes. The claim grows if the estimate turns out to be too large. */
    private volatile long holeBytes;

    /** The stored file, of any name, that was passed to {@link #reuse}. */
    private volatile Optional<Path> reused = Optional.empty();

    private volatile List<Path> filesOfSameLength = List.of();

    private volatile boolean committed;
    /**
     * The complete file, set during the commit. Its reads fail if the file has been modified since, so that changed
     * content is not served.
     */
    private volatile @Nullable SourceFile completeFile;

    /**
     * Each read holds the read lock. The commit takes the write lock to switch reads to {@link #completeFile}, so that it
     * does not close the writable channel during a read.
     */
    private final ReadWriteLock readSwitchLock = new ReentrantReadWriteLock();

    private IncomingFile(
            Path target,
            Path temporary,
            long sizeBytes,
            LockedFile lockedFile,
            @Nullable ResumeFile stateFile,
            Optional<PartialCopy> earlierCopy,
            Optional<ExistingFile> existing,
            @Nullable DirectoryCopy directoryCopy,
            FileOpener opener,
            SpaceClaim diskClaim,
            boolean avoidsDirectIo)
            throws IOException {
        this.diskClaim = diskClaim;
        this.target = target;
        this.temporary = temporary;
        this.sizeBytes = sizeBytes;
        this.lockedFile = lockedFile;
        this.channel = lockedFile.channel();
        this.directoryCopy = directoryCopy;
        this.opener = opener;
        this.stateFile = stateFile;
        this.earlierCopy = earlierCopy;
        this.existing = existing;
        this.replacesTarget = Files.exists(target, LinkOption.NOFOLLOW_LINKS);
        if (replacesTarget && directoryCopy == null) {
            // A file whose name differs only in case may have been committed since the target was checked.
            SafeName.requireNoNameClash(target);
        }
        this.hasPrevious = replacesTarget;
        if (directoryCopy == null) {
            // A download that fits in the page cache avoids direct I/O. A client reads it as it arrives, so every chunk
            // would otherwise have to be read back from the disk.
            DirectFile direct = avoidsDirectIo
                    ? DirectFile.buffered(channel)
                    : DirectFile.open(temporary, channel, sizeBytes, opener);
            lockedFile.alsoClose(direct);
            this.sparseFile = new SparseFile(direct, sizeBytes);
            this.content = sparseFile;
        } else {
            this.sparseFile = null;
            this.content = directoryCopy;
        }
    }

    /**
     * Checks the name, the directory and the free space, and creates a temporary file that cannot be resumed after a
     * restart.
     *
     * @param directory the directory of the target; must exist
     * @param name the sender's name for the file; refused unless it is a plain file name without a path
     * @param transferToken identifies the transfer in the name of the temporary file
     * @param sizeBytes the size of the whole file, or an upper bound until {@link #setFinalLength}; 0 or more
     * @param reserveBytes the disk space to reserve now
     * @throws StoreException if a check fails or the file cannot be created; no file is left behind
     */
    public static IncomingFile open(
            Path directory,
            String name,
            String transferToken,
            long sizeBytes,
            long reserveBytes,
            FileOpener opener,
            DiskBudget budget)
            throws StoreException {
        if (sizeBytes < 0) {
            throw new IllegalArgumentException("the size of " + name + " must not be negative: " + sizeBytes);
        }
        Path target = checkedTarget(directory, name);
        Path temporary = SafeName.temporaryPath(directory, name, transferToken, SafeName.PART_SUFFIX);
        LockedFile lockedFile = LockedFile.open(temporary, opener)
                .orElseThrow(() -> inUse("another node is receiving this transfer into " + temporary));
        SpaceClaim diskClaim = budget.claim(temporary, name);
        try {
            lockedFile.channel().truncate(0);
            diskClaim.resize(reserveBytes);
            return new IncomingFile(
                    target,
                    temporary,
                    sizeBytes,
                    lockedFile,
                    null,
                    Optional.empty(),
                    Optional.empty(),
                    null,
                    opener,
                    diskClaim,
                    false);
        } catch (IOException e) {
            diskClaim.close();
            throw lockedFile.closeAfterFailure(
                    deleteAfterFailure(temporary, StoreException.of("prepare", temporary, e)));
        }
    }

    /**
     * Creates an unnamed file, which is never committed. Its space is freed when it is closed or the process ends.
     *
     * @param sizeBytes an upper bound of the size
     * @param reserveBytes the disk space to reserve now
     */
    public static IncomingFile unnamed(
            Path directory, long sizeBytes, long reserveBytes, FileOpener opener, DiskBudget budget)
            throws StoreException {
        IncomingFile file = open(
                directory,
                "banyan-relay",
                Digests.fileNameToken(UUID.randomUUID().toString()),
                sizeBytes,
                reserveBytes,
                opener,
                budget);
        try {
            Files.delete(file.temporary);
        } catch (IOException e) {
            file.diskClaim.close();
            throw file.lockedFile.closeAfterFailure(StoreException.of("prepare", file.temporary, e));
        }
        return file;
    }

    /**
     * Like {@link #open}, but records the written chunks in a state file, and resumes the partial copy that an earlier
     * run of this node or an earlier transfer has left ({@link #earlierCopy}). Only the missing bytes need free space.
     * An unusable partial copy is overwritten, and the reason is logged. A copy that another writer has locked is left
     * alone, and a new copy is created next to it.
     *
     * @param destination a destination whose target has been checked
     * @throws StoreException if the file cannot be opened or does not fit on the disk; an earlier partial copy is then
     *     left unchanged
     */
    static IncomingFile resume(Destination destination) throws StoreException {
        for (PartialCopyPaths paths : PartialCopyPaths.all(destination.directory, destination.header)) {
            Optional<LockedFile> lockedFile = LockedFile.open(paths.part(), destination.opener);
            if (lockedFile.isPresent()) {
                return resume(destination, paths, lockedFile.get());
            }
        }
        throw inUse(PartialCopyPaths.COPIES_MAX + " copies of " + destination.header.fileName()
                + " are being received into " + destination.directory.toAbsolutePath());
    }

    private static IncomingFile resume(Destination destination, PartialCopyPaths paths, LockedFile lockedFile)
            throws StoreException {
        Path directory = destination.directory;
        TransferHeader header = destination.header;
        FileOpener opener = destination.opener;
        ResumeAttempt attempt = new ResumeAttempt(null, Optional.empty());
        SpaceClaim diskClaim = destination.claim(paths);
        try {
            attempt = ResumeAttempt.of(
                    paths.state(),
                    header,
                    opener,
                    paths.partExisted() ? lockedFile.channel().size() : -1);
            if (attempt.partialCopy().isEmpty()) {
                lockedFile.channel().truncate(0);
            }
            Path target = SafeName.resolve(directory, StoredName.of(header));
            Optional<ExistingFile> existing =
                    attempt.partialCopy().isPresent() ? Optional.empty() : destination.openExisting(target);
            DirectoryCopy directoryCopy = destination
                    .openDirectoryCopy(
                            target,
                            paths,
                            lockedFile.channel(),
                            attempt.partialCopy().map(PartialCopy::claimed).orElseGet(BitSet::new))
                    .orElse(null);
            IncomingFile file = new IncomingFile(
                    target,
                    paths.part(),
                    header.fileBytes(),
                    lockedFile,
                    attempt.stateFile(),
                    attempt.partialCopy(),
                    existing,
                    directoryCopy,
                    opener,
                    diskClaim,
                    header.kind().distribution() == Distribution.ON_DEMAND
                            && !DirectFile.displacesCache(header.bytesMin()));
            // Reserve no space for piped input, whose size is only an upper bound. Also reserve none for a rollback to
            // a stored version of a directory, which transfers no content and must work on a full disk.
            if (header.bytesMin() > 0 && header.kind().sendsChunks()) {
                file.missingBytes = header.bytesMin() - attempt.claimedBytes(header);
                file.holeBytes = AllocatedSizes.holesKeptIn(diskClaim.directory(), header.holeBytes());
                if (existing.isPresent()) {
                    file.reserveAtOffset = 0;
                } else if (directoryCopy != null && directoryCopy.mayReuseFiles()) {
                    file.reserveAtOffset =
                            TransferKind.Directory.of(header).directory().manifestBytes();
                } else {
                    diskClaim.resize(Math.min(file.missingBytes, header.bytesMin() - file.holeBytes));
                }
            }
            file.hasPrevious = destination.hasPrevious(target);
            file.filesOfSameLength = destination.filesOfSameLength(target);
            return file;
        } catch (IOException e) {
            diskClaim.close();
            StoreException failure = StoreException.of("prepare", paths.part(), e);
            if (attempt.partialCopy().isPresent()) {
                // Keep the partial copy, so that a later attempt can resume it.
                attempt.close();
                throw lockedFile.closeAfterFailure(failure);
            }
            attempt.deleteStateFile();
            throw lockedFile.closeAfterFailure(
                    deleteAfterFailure(paths.part(), deleteAfterFailure(paths.tree(), failure)));
        }
    }

    private static StoreException deleteAfterFailure(Path temporary, StoreException failure) {
        try {
            RecursiveDelete.delete(temporary);
        } catch (IOException e) {
            failure.addSuppressed(e);
        }
        return failure;
    }

    private static StoreException inUse(String problem) {
        return new StoreException(Kind.IN_USE, problem + "; give each node its own receive directory");
    }

    static Path checkedTarget(Path directory, String name) throws StoreException {
        Path target = SafeName.resolve(directory, name);
        checkDirectory(directory);
        SafeName.requireNoNameClash(target);
        if (Files.isDirectory(target, LinkOption.NOFOLLOW_LINKS)) {
            throw new StoreException(
                    Kind.NAME_REFUSED,
                    "cannot receive " + target + ": a directory with this name exists; move or remove it");
        }
        try {
            requireNoReceivedDirectory(target);
        } catch (IOException e) {
            throw StoreException.of("inspect", target, e);
        }
        return target;
    }

    private static void requireNoReceivedDirectory(Path target) throws IOException {
        if (StoredName.isReceivedDirectory(target)) {
            throw new StoreException(
                    Kind.NAME_REFUSED,
                    "cannot receive the file " + target
                            + ": a directory was received under this name; remove its symbolic link,"
                            + " or send the file under another name");
        }
    }

    /**
     * Whether a previous version of the content, from which unchanged chunks can be reused, existed when this file was
     * opened or has been passed to {@link #reuse}. This does not guarantee that the previous version can be read.
     */
    public boolean hasPrevious() {
        return hasPrevious;
    }

    /** The other files on this node that had the same length when this one was opened, and so may have its content. */
    public List<Path> filesOfSameLength() {
        return filesOfSameLength;
    }

    /** Uses a stored file as the previous version from which chunks are reused, in place of the file at the target. */
    public void reuse(Path stored) {
        reused = Optional.of(stored);
        hasPrevious = true;
    }

    /** Returns the file that was passed to {@link #reuse}; empty if there was no such call. */
    public Optional<Path> reused() {
        return reused;
    }

    /** The content as a directory; empty if it is a file. */
    public Optional<DirectoryCopy> directory() {
        return Optional.ofNullable(directoryCopy);
    }

    /** Reserves space for the bytes that remain to be written. Call once it is known which bytes are already stored. */
    public void reserveSpace(long bytes) throws StoreException {
        try {
            diskClaim.resize(Math.min(bytes, sizeBytes - holeBytes));
            reserveAtOffset = Long.MAX_VALUE;
        } catch (NoSpaceException e) {
            throw StoreException.of("prepare", temporary, e);
        }
    }

    /** The partial copy that this file resumes; empty if there is none. */
    public Optional<PartialCopy> earlierCopy() {
        return earlierCopy;
    }

    /** The stored content that may be identical to the incoming content. The caller must compare them. */
    public Optional<ExistingFile> existing() {
        return existing;
    }

    /**
     * Records a written chunk in the state file. A failure is not thrown; it only prevents resumption.
     *
     * @param index the chunk, whose {@link #write} has returned
     * @param page supplies the concatenated digests of the chunk's page; called at most once per page
     */
    public void recordChunk(int index, Supplier<byte[]> page) {
        if (stateFile != null) {
            stateFile.claim(index, page);
        }
    }

    public Path target() {
        return target;
    }

    /**
     * Sets the final length of piped input. Call after all of it has been written.
     *
     * @throws StoreException if another process has modified the file
     */
    public void setFinalLength(long bytes) throws StoreException {
        try {
            if (sparseFile != null) {
                sparseFile.setFinalLength(bytes);
            }
            sizeBytes = bytes;
        } catch (IOException e) {
            throw StoreException.of("finish", temporary, e);
        }
    }

    /** Writes all readable bytes at {@code position} of the file, without changing the indices of {@code bytes}. */
    public void write(long position, ByteBuf bytes) throws StoreException {
        checkRange(position, bytes.readableBytes());
        int dataBytes = holeBytes > 0 && SparseFile.isHole(bytes) ? 0 : bytes.readableBytes();
        try {
            if (position >= reserveAtOffset) {
                reserveSpace(missingBytes);
            } else if (reserveAtOffset < Long.MAX_VALUE) {
                diskClaim.grow(dataBytes);
            }
            diskClaim.beforeWrite(dataBytes);
            ChangeWatch currentWatch = changeWatch;
            if (currentWatch == null || sparseFile == null) {
                content.write(position, bytes);
            } else {
                currentWatch.write(() -> sparseFile.writeAndGetMinLength(position, bytes));
            }
        } catch (IOException e) {
            StoreException failure = StoreException.of("write", temporary, e);
            if (failure.kind() == Kind.DISK_FULL
                    && !(e instanceof NoSpaceException)
                    && !(e.getCause() instanceof NoSpaceException)) {
                diskClaim.evictForRetry();
            }
            throw failure;
        }
    }

    /**
     * Appends {@code length} bytes from {@code position} of the file to {@code into}. Those bytes must have been
     * written.
     *
     * @throws StoreException if the read fails, or if the file has been modified since the commit
     */
    @Override
    public void read(long position, int length, ByteBuf into) throws StoreException {
        checkRange(position, length);
        readSwitchLock.readLock().lock();
        try {
            SourceFile complete = completeFile;
            if (complete != null) {
                complete.read(position, length, into);
            } else {
                content.read(position, length, into);
            }
        } catch (IOException e) {
            throw StoreException.of("read back", temporary, e);
        } finally {
            readSwitchLock.readLock().unlock();
        }
    }

    /**
     * Starts to detect modifications by other programs, for {@link #isUntouched}. Call before the first write. Does
     * nothing for a directory, because {@link DirectoryCopy} watches its own files.
     */
    public void startChangeWatch() {
        if (sparseFile != null) {
            ChangeWatch.setReadOnly(temporary);
            changeWatch = new ChangeWatch(temporary);
        }
    }

    public boolean isUntouched() {
        ChangeWatch currentWatch = changeWatch;
        return currentWatch == null ? content.isUntouched() : currentWatch.isUntouched();
    }

    /**
     * Syncs the data that has been written so far, so that {@link #finish} has little left to sync. The two methods
     * must not run at the same time. Does nothing for a directory, because {@link DirectoryCopy} syncs its own files.
     */
    public void syncData() throws StoreException {
        try {
            if (directoryCopy == null) {
                channel.force(false);
            }
        } catch (IOException e) {
            throw StoreException.of("sync", temporary, e);
        }
    }

    /**
     * Commits the file: applies the metadata, syncs the file, renames it over the target and syncs the directory. If the
     * {@link #existing} file is identical, it gets the metadata and is kept instead. A newly committed file can still
     * be read until {@link #close}, for neighbours that need chunks.
     *
     * @param listener called just before the commit, which it can reject
     * @param guard must allow the commit, except of a newly unpacked directory
     * @throws StoreException if the file was not committed
     */
    public void finish(FileMetadata metadata, CommitListener listener, CommitGuard guard) throws StoreException {
        diskClaim.close();
        try {
            if (existing.isPresent() && existing.get().isIdentical()) {
                guard.commit(true, () -> {
                    listener.beforeCommit(target, existing.get().path(), true);
                    existing.get().keep(metadata);
                    syncDirectory();
                });
                closeAndRemoveTemporary();
                return;
            }
            content.extendToFullLength();
            if (directoryCopy != null) {
                commitDirectory(directoryCopy, listener);
                return;
            }
            SourceFile complete = syncAndReopenReadOnly(metadata);
            guard.commit(false, () -> {
                listener.beforeCommit(target, temporary, false);
                moveToTarget();
                complete.registerWith(opener.renamer());
                if (stateFile != null) {
                    stateFile.remove();
                }
                lockedFile.close();
                syncDirectory();
            });
        } catch (NoSuchFileException e) {
            throw new StoreException(
                    Kind.IO,
                    "cannot finish " + target + ": another program has removed " + e.getFile() + "; send it again",
                    e);
        } catch (IOException e) {
            throw StoreException.of("finish", target, e);
        }
        // The replaced file occupies disk space for as long as it is open.
        closeExisting();
    }

    /**
     * Applies the metadata, syncs the file, and switches all later reads to a read-only channel, so that the writable
     * channel can be closed. While a file is open for writing, Linux does not execute it, and most Windows programs
     * cannot open it.
     */
    private SourceFile syncAndReopenReadOnly(FileMetadata metadata) throws IOException {
        // Open the reader first, because the final mode may forbid reading.
        FileChannel reader = opener.open(temporary, READ);
        try {
            FileAttributes.applyToNew(temporary, metadata, target);
            channel.force(true);
            // Read the attributes after the sync, which changes the modification time on some file systems.
            SourceFile complete =
                    SourceFile.ofReceived(target, reader, Files.readAttributes(temporary, BasicFileAttributes.class));
            readSwitchLock.writeLock().lock();
            try {
                completeFile = complete;
            } finally {
                readSwitchLock.writeLock().unlock();
            }
            if (!channel.isOpen()) {
                throw new ClosedChannelException(); // The file was discarded meanwhile.
            }
            return complete;
        } catch (IOException e) {
            reader.close();
            throw e;
        }
    }

    private void closeChannels() throws IOException {
        try {
            lockedFile.close();
        } finally {
            SourceFile complete = completeFile;
            if (complete != null) {
                complete.close();
            }
        }
    }

    private void commitDirectory(DirectoryCopy directory, CommitListener listener) throws IOException {
        directory.commit(rootDirectory -> {
            listener.beforeCommit(target, rootDirectory, rootDirectory.startsWith(StoredName.versions(target)));
            if (stateFile != null) {
                stateFile.remove();
            }
        });
        syncDirectory();
        Files.deleteIfExists(temporary);
        committed = true;
        closeExisting();
    }

    private void moveToTarget() throws IOException {
        synchronized (COMMIT_LOCK) {
            // A directory may have been received under this name meanwhile.
            requireNoReceivedDirectory(target);
            if (!replacesTarget) {
                SafeName.requireNoNameClash(target);
            }
            opener.renamer().move(temporary, target);
        }
        committed = true;
    }

    /**
     * Closes the file and, unless it has been committed or was already closed, deletes the temporary file and the state
     * file. Repeated calls do nothing.
     */
    public void discard() throws StoreException {
        closeExisting();
        closeAndRemoveTemporary();
    }

    private void closeExisting() throws StoreException {
        if (existing.isPresent()) {
            existing.get().close();
        }
    }

    private void closeAndRemoveTemporary() throws StoreException {
        diskClaim.close();
        try {
            if (channel.isOpen() && stateFile != null && !committed) {
                stateFile.remove();
            }
            // Delete the file first, because closing the channel releases the lock. After that, the path might belong
            // to another writer.
            try {
                if (channel.isOpen() && !committed) {
                    if (directoryCopy != null) {
                        directoryCopy.remove();
                    }
                    Files.deleteIfExists(temporary);
                }
            } finally {
                if (directoryCopy != null) {
                    directoryCopy.close();
                }
                closeChannels();
            }
        } catch (IOException e) {
            throw StoreException.of("remove", temporary, e);
        }
    }

    /** Closes an unfinished file so that it can be resumed later, or deletes it if it has no recorded chunks. */
    public void closeForResumption() throws StoreException {
        if (stateFile == null || stateFile.isEmpty()) {
            discard();
        } else {
            close();
        }
    }

    /** Closes the file. If {@link #finish} has not been called, the temporary file stays on disk. Repeated calls do nothing. */
    @Override
    public void close() throws StoreException {
        diskClaim.close();
        closeExisting();
        try {
            if (stateFile != null) {
                stateFile.close();
            }
            if (directoryCopy != null) {
                directoryCopy.close();
            }
            closeChannels();
        } catch (IOException e) {
            throw StoreException.of("close", target, e);
        }
    }

    private void checkRange(long position, int length) {
        if (position < 0 || length < 0 || position > sizeBytes - length) {
            throw new IllegalArgumentException(
                    "range " + position + "+" + length + " is outside " + target + " of " + sizeBytes + " bytes");
        }
    }

    private void syncDirectory() {
        Path directory = target.getParent();
        if (directory != null) {
            AtomicFile.syncDirectory(directory, opener);
        }
    }

    static void checkDirectory(Path directory) throws StoreException {
        String reason = null;
        if (!Files.exists(directory)) {
            reason = "it does not exist; create it";
        } else if (!Files.isDirectory(directory)) {
            reason = "it is not a directory; choose another";
        } else if (!Files.isWritable(directory)) {
            reason = "it is not writable; change its permissions or choose another";
        }
        if (reason != null) {
            throw new StoreException(
                    Kind.DIRECTORY_UNUSABLE, "cannot receive into " + directory.toAbsolutePath() + ": " + reason);
        }
    }
}
