package dev.banyan.overlay.files.release.receive;

import dev.banyan.overlay.base.BufferPools;
import dev.banyan.overlay.base.platform.AtomicRenamer;
import dev.banyan.overlay.base.platform.FileStatus;
import dev.banyan.overlay.base.platform.PrivateFile;
import dev.banyan.overlay.base.platform.RawNames;
import dev.banyan.overlay.base.storage.SpaceClaim;
import dev.banyan.overlay.engine.bulk.disk.ChunkFile;
import dev.banyan.overlay.engine.bulk.disk.DirectFile;
import dev.banyan.overlay.engine.bulk.disk.DirectoryCopy;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.engine.bulk.disk.PositionalIo;
import dev.banyan.overlay.engine.bulk.disk.RecursiveDelete;
import dev.banyan.overlay.engine.bulk.disk.SparseFile;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.transfer.DirectoryHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.overlay.files.release.manifest.ManifestEntry;
import dev.banyan.overlay.files.release.manifest.ManifestIndex;
import dev.banyan.overlay.files.release.manifest.ManifestReader;
import dev.banyan.overlay.files.release.store.ContentId;
import dev.banyan.overlay.files.release.store.StoredImages;
import dev.banyan.overlay.files.release.store.Versions;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;

/**
 * A directory that is being received. Until the manifest is complete, chunks are written at their offsets to one temporary
 * stream file. The contents are then moved into their files, and later chunks are written there directly, so the directory needs its size
 * on disk only once.
 *
 * <p>Symbolic links are created only after the last byte, and this class creates every subdirectory itself, so no write
 * can escape the directory. To <em>adopt</em> a file is to reuse a local file as part of this copy.
 */
final class IncomingDirectory implements DirectoryCopy {
    /** The bytes that are moved out of the stream file at a time, unless a chunk is larger. Only this much is on disk twice. */
    private static final int MOVE_BYTES = 1 << 20;

    /** A local file is not reused (see {@link FileAdoption}) if more than this many chunks of its new version have already arrived. */
    private static final int ARRIVED_CHUNKS_MAX = 4;

    /** An update is small if less than this fraction of its chunks is missing when the manifest is complete. */
    private static final int SMALL_UPDATE_DIVISOR = 16;

    private static final String ADOPTION_STAGING_DIRECTORY = "adopted";

    private final TransferHeader header;
    private final DirectoryHeader directoryHeader;
    private final Path holder;
    private final Path root;
    private final FileChannel streamFile;
    private final SparseFile stream;
    private final boolean ownersAllowed;
    private final boolean bypassesCache;
    private final Committer committer;
    private final FileOpener opener;
    private final RecursiveSync sync;
    private final PartialFiles files;

    /** The space that is still needed for a copy of the manifest, and for each {@link ManifestEntry#overheadBytes}. */
    private final SpaceClaim overhead;

    private final IncomingContentHasher contentHasher;
    private final ReadWriteLock lock = new ReentrantReadWriteLock();

    /** Chunks that arrived before the manifest was complete, or before a restart. Not cleared when they are moved. */
    private final BitSet chunksInStreamFile;

    /** Chunks that have been written into their files since the node started. */
    private final BitSet chunksInFiles = new BitSet();

    private final Optional<FileAdoption> adoption;
    private final CompletableFuture<Void> manifestKnown = new CompletableFuture<>();

    /** The paths of the adopted files, each with whether it is a hard link. Guarded by the lock. */
    private final Map<String, Boolean> isHardLinkByAdoptedPath = new HashMap<>();

    private volatile @Nullable ManifestIndex index;
    /** Why the contents could not be moved out of the stream file; some chunks may then be lost. Guarded by the lock. */
    private @Nullable IOException moveFailure;

    private @Nullable ChunkFile committedStream;
    /** Whether the transfer was aborted, so that its files are deleted or being deleted. */
    private boolean removed;
    /** Whether {@link #commit} has begun to give the files their final modes. */
    private volatile boolean finishing;

    /** Stores the directory once it is complete. */
    @FunctionalInterface
    interface Committer {
        /**
         * Commits the directory.
         *
         * @param holder contains the manifest and the files, and is moved
         * @param withOwners whether the files have the owners of the originals
         * @param contentId the directory's {@link ContentId}
         * @return the directory's stream at the new location
         */
        ChunkFile commit(Path holder, ManifestIndex index, boolean withOwners, String contentId) throws IOException;
    }

    /**
     * @param holder will contain the manifest and the files
     * @param storedChunks the chunks that were recorded before a restart; each is verified again
     * @param ownersAllowed whether files may get the owners of the originals
     */
    IncomingDirectory(
            TransferHeader header,
            Path holder,
            FileChannel streamFile,
            BitSet storedChunks,
            boolean ownersAllowed,
            Committer committer,
            FileOpener opener,
            FileAdoption fileAdoption,
            SpaceClaim overhead)
            throws IOException {
        this.header = header;
        this.overhead = overhead;
        this.adoption = fileAdoption.mayFindFiles() ? Optional.of(fileAdoption) : Optional.empty();
        this.directoryHeader = TransferKind.Directory.of(header).directory();
        this.holder = holder;
        this.root = Versions.filesIn(holder);
        this.streamFile = streamFile;
        this.ownersAllowed = ownersAllowed;
        this.bypassesCache = DirectFile.displacesCache(header.fileBytes());
        this.committer = committer;
        this.opener = opener;
        this.sync = new RecursiveSync(root, opener);
        this.files = new PartialFiles(opener);
        this.contentHasher = new IncomingContentHasher(header, this::read);
        this.chunksInStreamFile = (BitSet) storedChunks.clone();
        this.stream = new SparseFile(streamFile, header.fileBytes());
        if (streamFile.size() > 0 && manifestMatchesDigest()) {
            ManifestIndex known = unpackStreamFile();
            index = known;
            RecursiveDelete.delete(holder.resolve(ADOPTION_STAGING_DIRECTORY));
            unlinkBlobs(known);
            manifestKnown.complete(null);
        } else {
            RecursiveDelete.delete(holder); // Without the manifest, its files cannot be identified.
        }
    }

    @Override
    public void write(long position, ByteBuf bytes) throws IOException {
        boolean isManifestComplete = false;
        lock.readLock().lock();
        try {
            requireNoMoveFailure();
            ManifestIndex known = index;
            if (known != null) {
                writeIntoFiles(known, position, bytes);
            } else {
                stream.write(position, bytes);
                markChunks(chunksInStreamFile, position, bytes.readableBytes());
                synchronized (chunksInStreamFile) {
                    isManifestComplete = position < directoryHeader.manifestBytes() && hasWholeManifest();
                }
            }
        } finally {
            lock.readLock().unlock();
        }
        if (isManifestComplete) {
            lock.writeLock().lock();
            try {
                if (!isSmallUpdateOfManyFiles()) {
                    unpackIfManifestVerified();
                }
            } finally {
                lock.writeLock().unlock();
                manifestKnown.complete(null);
            }
        }
        contentHasher.add(position, bytes);
    }

    /**
     * Whether the contents stay in the stream file until the commit. They are then verified and hashed in one sequential
     * read, instead of opening every file again.
     */
    private boolean isSmallUpdateOfManyFiles() {
        int missingChunks = header.chunkCount() - chunksInStreamFile.cardinality();
        return directoryHeader.manifestBytes() > header.chunkBytes()
                && missingChunks < header.chunkCount() / SMALL_UPDATE_DIVISOR;
    }

    /** Deletes hard links to image blobs, so that a resumed transfer cannot write to a blob. Adoption relinks them. */
    private void unlinkBlobs(ManifestIndex known) throws IOException {
        for (ManifestReader entries = known.newReader(); entries.hasNext(); ) {
            ManifestEntry entry = entries.next();
            Path path = pathOf(entry);
            if (StoredImages.digestOf(entry).isPresent()
                    && Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)
                    && FileStatus.of(path).identity() != null) {
                Files.delete(path);
            }
        }
    }

    @Override
    public boolean mayReuseFiles() {
        return adoption.isPresent();
    }

    @Override
    public CompletionStage<?> manifestKnown() {
        return manifestKnown;
    }

    @Override
    public BitSet reuseStoredFiles(SpaceReservation room) throws IOException {
        ManifestIndex known = index;
        if (known == null || adoption.isEmpty()) {
            return new BitSet();
        }
        try {
            return adopt(adoption.get().stage(known, holder.resolve(ADOPTION_STAGING_DIRECTORY), room));
        } finally {
            RecursiveDelete.delete(holder.resolve(ADOPTION_STAGING_DIRECTORY));
        }
    }

    /** Moves the staged files into place, and returns the chunks that they cover completely. */
    private BitSet adopt(List<FileAdoption.LocalFile> staged) throws IOException {
        BitSet chunks = new BitSet();
        long runStart = 0;
        long runEnd = 0;
        lock.writeLock().lock();
        try {
            for (FileAdoption.LocalFile source : staged.stream()
                    .sorted(Comparator.comparingLong(FileAdoption.LocalFile::position))
                    .toList()) {
                if (!removed && (source.isLink() || copyArrivedChunksInto(source))) {
                    AtomicRenamer.system().move(source.file(), pathOf(source.entry()));
                    isHardLinkByAdoptedPath.put(source.entry().path(), source.isLink());
                    runStart = source.position() == runEnd ? runStart : source.position();
                    runEnd = source.position() + source.entry().sizeBytes();
                    int first = (int) Math.ceilDiv(runStart, header.chunkBytes());
                    int end = runEnd == header.fileBytes() ? header.chunkCount() : (int) (runEnd / header.chunkBytes());
                    chunks.set(first, Math.max(first, end));
                }
            }
        } finally {
            lock.writeLock().unlock();
        }
        return chunks;
    }

    /** Copies the chunks that have already arrived into a staged file. Returns false if there are too many. */
    private boolean copyArrivedChunksInto(FileAdoption.LocalFile source) throws IOException {
        long end = source.position() + source.entry().sizeBytes();
        int first = (int) (source.position() / header.chunkBytes());
        int last = (int) ((end - 1) / header.chunkBytes());
        BitSet arrived = chunksInFiles.get(first, last + 1);
        arrived.or(chunksInStreamFile.get(first, last + 1));
        if (arrived.isEmpty() || !Files.exists(pathOf(source.entry()))) {
            return true;
        }
        if (arrived.cardinality() > ARRIVED_CHUNKS_MAX) {
            return false;
        }
        try (FileChannel candidate = PrivateFile.open(source.file(), opener)) {
            for (int chunk : arrived.stream().toArray()) {
                long from = Math.max(source.position(), header.chunkOffset(first + chunk));
                int length = (int) (Math.min(end, header.chunkOffset(first + chunk) + header.chunkBytes()) - from);
                ByteBuf bytes = Unpooled.buffer(length);
                read(source.entry(), from - source.position(), length, bytes);
                PositionalIo.write(candidate, from - source.position(), bytes);
            }
        }
        return true;
    }

    private boolean hasWholeManifest() {
        return chunksInStreamFile.nextClearBit(0) >= Math.ceilDiv(directoryHeader.manifestBytes(), header.chunkBytes());
    }

    /** Once the manifest is verified, moves the contents that have arrived into their files. */
    private void unpackIfManifestVerified() throws IOException {
        requireNoMoveFailure();
        if (index == null && hasWholeManifest() && manifestMatchesDigest()) {
            try {
                index = unpackStreamFile();
            } catch (IOException e) {
                moveFailure = e;
                throw e;
            }
        }
    }

    private void requireNoMoveFailure() throws IOException {
        if (moveFailure != null) {
            throw moveFailure;
        }
    }

    private ManifestIndex unpackStreamFile() throws IOException {
        ManifestIndex known = ManifestIndex.of(
                stream::read, directoryHeader.manifestBytes(), header.fileBytes() - directoryHeader.manifestBytes());
        boolean isNew = !Files.exists(root, LinkOption.NOFOLLOW_LINKS);
        try {
            reserveOverhead(known, isNew);
            new DirectorySkeleton(holder, known).create(overhead);
            if (isNew) {
                moveContents(known);
            }
            stream.truncate(directoryHeader.manifestBytes());
            return known;
        } catch (IOException e) {
            overhead.close();
            throw e;
        }
    }

    /** Claims the {@link #overhead} before any file is created, because the budget counts existing files by itself. */
    private void reserveOverhead(ManifestIndex known, boolean isNew) throws IOException {
        long bytes = directoryHeader.manifestBytes();
        for (ManifestReader entries = known.newReader(); entries.hasNext(); ) {
            ManifestEntry entry = entries.next();
            long lastByte = directoryHeader.manifestBytes() + entries.contentOffset() + entry.sizeBytes() - 1;
            if (isNew || (entry.sizeBytes() > 0 && !chunksInStreamFile.get((int) (lastByte / header.chunkBytes())))) {
                bytes += entry.overheadBytes();
            }
        }
        overhead.resize(bytes);
    }

    /**
     * Moves the chunks from the stream file into their files, last first, so that the stream file can be truncated as
     * it empties. This matters in an update: the chunks of the previous version are reused before the changed manifest
     * arrives, so the stream file holds nearly the whole release by now.
     */
    private void moveContents(ManifestIndex known) throws IOException {
        int step = Math.max(1, MOVE_BYTES / header.chunkBytes());
        ByteBuf chunk = BufferPools.FILES.directBuffer(header.chunkBytes(), header.chunkBytes());
        try {
            for (int last = chunksInStreamFile.length() - 1; last >= 0; ) {
                int first = Math.max(0, last + 1 - step);
                for (int next = first; next <= last; next++) {
                    if (chunksInStreamFile.get(next)) {
                        stream.read(header.chunkOffset(next), header.chunkLength(next), chunk.clear());
                        writeIntoFiles(known, header.chunkOffset(next), chunk);
                    }
                }
                stream.truncate(Math.max(directoryHeader.manifestBytes(), header.chunkOffset(first)));
                last = chunksInStreamFile.previousSetBit(first - 1);
            }
        } finally {
            chunk.release();
        }
    }

    private boolean manifestMatchesDigest() throws IOException {
        ContentId digest = new ContentId();
        digest.add(stream::read, 0, directoryHeader.manifestBytes());
        return digest.finish().equals(directoryHeader.version());
    }

    private void writeIntoFiles(ManifestIndex known, long position, ByteBuf bytes) throws IOException {
        int length = bytes.readableBytes();
        int manifestPartBytes = (int) Math.max(0, Math.min(length, directoryHeader.manifestBytes() - position));
        if (manifestPartBytes > 0) {
            requireSameManifest(position, bytes.slice(bytes.readerIndex(), manifestPartBytes));
        }
        known.forEachPiece(
                position + manifestPartBytes - directoryHeader.manifestBytes(),
                length - manifestPartBytes,
                (file, at, offset, count) -> {
                    if (at + count == file.sizeBytes()) {
                        overhead.deduct(file.overheadBytes());
                    }
                    if (!isHardLinkByAdoptedPath.getOrDefault(file.path(), false)) {
                        files.write(
                                file,
                                pathOf(file),
                                at,
                                bytes.slice(bytes.readerIndex() + manifestPartBytes + offset, count));
                    }
                });
        markChunks(chunksInFiles, position, length);
        sync.onBytesWritten(length);
    }

    private void markChunks(BitSet chunks, long position, int length) {
        synchronized (chunks) {
            chunks.set(
                    (int) (position / header.chunkBytes()), (int) ((position + length - 1) / header.chunkBytes()) + 1);
        }
    }

    /** Fails if the bytes differ from the stored manifest, whose paths were validated and so must not change. */
    private void requireSameManifest(long position, ByteBuf bytes) throws IOException {
        int length = bytes.readableBytes();
        ByteBuf storedBytes = BufferPools.FILES.directBuffer(length, length);
        try {
            stream.read(position, length, storedBytes);
            if (!storedBytes.equals(bytes)) {
                throw ManifestReader.corruptManifest("the source sent a different manifest for the same version");
            }
        } finally {
            storedBytes.release();
        }
    }

    /** Checks the path on every use, because entries are reread from disk for each chunk, and one flipped bit turns {@code .env} into {@code /env}. */
    private Path pathOf(ManifestEntry file) throws IOException {
        Path path = root.resolve(RawNames.toPath(file.path()));
        if (!path.normalize().startsWith(root.normalize())) {
            throw new StoreException(
                    StoreException.Kind.COPY_DAMAGED,
                    "the manifest of the partial copy " + holder + " was corrupted; check the disk, and send it again");
        }
        return path;
    }

    @Override
    public void read(long position, int length, ByteBuf into) throws IOException {
        lock.readLock().lock();
        try {
            requireNoMoveFailure();
            ChunkFile committed = committedStream;
            ManifestIndex known = index;
            if (committed != null) {
                committed.read(position, length, into);
            } else if (known == null) {
                stream.read(position, length, into);
            } else {
                int manifestPartBytes = (int) Math.max(0, Math.min(length, directoryHeader.manifestBytes() - position));
                stream.read(position, manifestPartBytes, into);
                known.forEachPiece(
                        position + manifestPartBytes - directoryHeader.manifestBytes(),
                        length - manifestPartBytes,
                        (file, at, _, count) -> read(file, at, count, into));
            }
        } finally {
            lock.readLock().unlock();
        }
    }

    private void read(ManifestEntry file, long position, int length, ByteBuf into) throws IOException {
        Path path = pathOf(file);
        if (!Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)) {
            throw new FileNotFoundException(path + " no longer exists");
        }
        try (FileChannel channel = openToRead(path);
                DirectFile reader = DirectFile.openForReading(path, channel, bypassesCache ? length : 0, opener)) {
            synchronized (files.lockOf(file)) {
                new SparseFile(reader, file.sizeBytes()).read(position, length, into);
            }
        }
    }

    private FileChannel openToRead(Path path) throws IOException {
        try {
            return opener.openNoFollow(path);
        } catch (AccessDeniedException e) {
            if (finishing) {
                throw e;
            }
            // A final mode that forbids reading was applied before a restart. This call resets the mode.
            return PrivateFile.open(path, opener);
        }
    }

    @Override
    public boolean isUntouched() {
        ManifestIndex known = index;
        lock.readLock().lock();
        try {
            if (known == null || !manifestMatchesDigest()) {
                return false;
            }
            for (ManifestReader entries = known.newReader(); entries.hasNext(); ) {
                ManifestEntry entry = entries.next();
                boolean isWritten = entry.sizeBytes() > 0 && !isHardLinkByAdoptedPath.getOrDefault(entry.path(), false);
                if (isWritten && !files.isUntouched(entry, pathOf(entry))) {
                    return false;
                }
            }
            return true;
        } catch (IOException e) {
            return false; // The copy is then read back, which reports the cause.
        } finally {
            lock.readLock().unlock();
        }
    }

    @Override
    public void extendToFullLength() throws IOException {
        if (index == null && !(hasWholeManifest() && manifestMatchesDigest())) {
            throw new IOException("the manifest does not match the announced digest");
        }
    }

    @Override
    public void commit(CommitCallback callback) throws IOException {
        // Finish hashing before the files get their final modes, which may forbid this node to read them.
        String contentId = contentHasher.finish();
        lock.writeLock().lock();
        try {
            requireNotRemoved();
            unpackIfManifestVerified();
        } finally {
            lock.writeLock().unlock();
        }
        ManifestIndex known = index;
        if (known == null) {
            throw new IOException("the manifest does not match the announced digest");
        }
        finishing = true;
        overhead.close();
        boolean withOwners = directoryHeader.withOwners() && ownersAllowed;
        new DirectoryFinisher(root, known, withOwners, opener)
                .finish((file, contentAt) -> isHardLinkByAdoptedPath.getOrDefault(
                        file.path(), !withOwners && arrivedInOneChunk(file, contentAt)));
        sync.syncAll(known);
        try (FileChannel manifest = PrivateFile.open(Versions.manifestIn(holder), opener)) {
            long done = 0;
            while (done < directoryHeader.manifestBytes()) {
                done += streamFile.transferTo(done, directoryHeader.manifestBytes() - done, manifest.position(done));
            }
            manifest.truncate(done);
            manifest.force(true);
        }
        lock.writeLock().lock();
        try {
            requireNotRemoved();
            callback.beforeCommit(root);
            committedStream = committer.commit(holder, known, withOwners, contentId);
        } finally {
            lock.writeLock().unlock();
        }
    }

    private void requireNotRemoved() throws IOException {
        if (removed) {
            throw new IOException(header.id() + " was aborted");
        }
    }

    /** Whether a single chunk has delivered the whole file since the node started. */
    private boolean arrivedInOneChunk(ManifestEntry file, long contentAt) {
        long from = directoryHeader.manifestBytes() + contentAt;
        long chunk = from / header.chunkBytes();
        synchronized (chunksInFiles) {
            return chunk == (from + file.sizeBytes() - 1) / header.chunkBytes() && chunksInFiles.get((int) chunk);
        }
    }

    @Override
    public void remove() throws IOException {
        lock.writeLock().lock();
        try {
            if (committedStream == null) {
                removed = true;
                RecursiveDelete.delete(holder);
            }
        } finally {
            lock.writeLock().unlock();
        }
    }

    @Override
    public void close() throws IOException {
        overhead.close();
        contentHasher.close();
        ChunkFile committed = committedStream;
        if (committed != null) {
            committed.close();
        }
    }
}
