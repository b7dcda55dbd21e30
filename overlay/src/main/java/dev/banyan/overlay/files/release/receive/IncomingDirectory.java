package dev.banyan.overlay.files.release.receive;

import dev.banyan.overlay.base.BufferPools;
import dev.banyan.overlay.base.platform.FileStatus;
import dev.banyan.overlay.base.platform.PrivateFile;
import dev.banyan.overlay.base.platform.RawNames;
import dev.banyan.overlay.base.platform.Replacement;
import dev.banyan.overlay.engine.bulk.disk.ChunkFile;
import dev.banyan.overlay.engine.bulk.disk.DirectFile;
import dev.banyan.overlay.engine.bulk.disk.DirectoryCopy;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.engine.bulk.disk.Positional;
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
 * <p>Links are created only after the last byte, and every subdirectory is created here, so no write can escape the directory.
 */
final class IncomingDirectory implements DirectoryCopy {
    /** The bytes that are moved out of the stream file at a time, unless a chunk is larger. Only this much is on disk twice. */
    private static final int MOVE_BYTES = 1 << 20;

    /** The average disk overhead of a file or directory. */
    private static final int ENTRY_BYTES = 4096;

    /** A local file is not reused (see {@link FileAdoption}) if more than this many chunks of its new version have already arrived. */
    private static final int CARRIED_CHUNKS_MAX = 4;

    private static final String ADOPTED = "adopted";

    private final TransferHeader header;
    private final DirectoryHeader release;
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
    private final IncomingContentId id;
    private final ReadWriteLock lock = new ReentrantReadWriteLock();

    /** Chunks that arrived before the manifest was complete. */
    private final BitSet inStream;

    /** Chunks that have been written into their files since the node started. */
    private final BitSet inFiles = new BitSet();

    private final Optional<FileAdoption> adoption;
    private final CompletableFuture<Void> manifestKnown = new CompletableFuture<>();

    /** The paths of the adopted files, each with whether it is a hard link. Guarded by the lock. */
    private final Map<String, Boolean> adopted = new HashMap<>();

    private volatile @Nullable ManifestIndex index;
    /** Why the contents could not be moved out of the stream file; some chunks may then be lost. Guarded by the lock. */
    private @Nullable IOException moveFailure;

    private @Nullable ChunkFile committed;
    /** The transfer was aborted, and its files are deleted or being deleted. */
    private boolean removed;
    /** Whether the files are being given their final modes. */
    private volatile boolean finishing;

    /** Stores the directory once it is complete. */
    @FunctionalInterface
    interface Committer {
        /**
         * Commits the directory.
         *
         * @param holder contains the manifest and the files, and is moved
         * @param withOwners whether the files have the owners of the originals
         * @param content its {@link ContentId}
         * @return its stream at the new location
         */
        ChunkFile commit(Path holder, ManifestIndex index, boolean withOwners, String content) throws IOException;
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
            FileAdoption stored)
            throws IOException {
        this.header = header;
        this.adoption = stored.isPromising() ? Optional.of(stored) : Optional.empty();
        this.release = TransferKind.Directory.of(header).directory();
        this.holder = holder;
        this.root = Versions.filesIn(holder);
        this.streamFile = streamFile;
        this.ownersAllowed = ownersAllowed;
        this.bypassesCache = DirectFile.displacesCache(header.fileBytes());
        this.committer = committer;
        this.opener = opener;
        this.sync = new RecursiveSync(root, opener);
        this.files = new PartialFiles(opener);
        this.id = new IncomingContentId(header, this::read);
        this.inStream = (BitSet) storedChunks.clone();
        this.stream = new SparseFile(streamFile, header.fileBytes());
        if (streamFile.size() > 0 && isManifestVerified()) {
            ManifestIndex known = unpack();
            index = known;
            RecursiveDelete.delete(holder.resolve(ADOPTED));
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
            requireIntact();
            ManifestIndex known = index;
            if (known != null) {
                place(known, position, bytes);
            } else {
                stream.write(position, bytes);
                mark(inStream, position, bytes.readableBytes());
                synchronized (inStream) {
                    isManifestComplete = position < release.manifestBytes() && hasWholeManifest();
                }
            }
        } finally {
            lock.readLock().unlock();
        }
        if (isManifestComplete) {
            lock.writeLock().lock();
            try {
                placeIfPossible();
            } finally {
                lock.writeLock().unlock();
                manifestKnown.complete(null);
            }
        }
        id.add(position, bytes);
    }

    /** Deletes earlier hard links to image blobs, so that a resumed transfer cannot write through them. Adoption links them again. */
    private void unlinkBlobs(ManifestIndex known) throws IOException {
        for (ManifestReader entries = known.read(); entries.hasNext(); ) {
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
    public long entryBytes() {
        ManifestIndex known = index;
        return known == null ? 0 : (long) known.entries() * ENTRY_BYTES + release.manifestBytes();
    }

    @Override
    public boolean adoptsFiles() {
        return adoption.isPresent();
    }

    @Override
    public CompletionStage<?> manifestKnown() {
        return manifestKnown;
    }

    @Override
    public BitSet adoptFiles(Room room) throws IOException {
        ManifestIndex known = index;
        if (known == null || adoption.isEmpty()) {
            return new BitSet();
        }
        try {
            return adopt(adoption.get().stage(known, holder.resolve(ADOPTED), room));
        } finally {
            RecursiveDelete.delete(holder.resolve(ADOPTED));
        }
    }

    private BitSet adopt(List<FileAdoption.Source> staged) throws IOException {
        BitSet chunks = new BitSet();
        long runStart = 0;
        long runEnd = 0;
        lock.writeLock().lock();
        try {
            for (FileAdoption.Source source : staged.stream()
                    .sorted(Comparator.comparingLong(FileAdoption.Source::position))
                    .toList()) {
                if (!removed && (source.isLink() || carryOver(source))) {
                    Replacement.system().move(source.file(), pathOf(source.entry()));
                    adopted.put(source.entry().path(), source.isLink());
                    runStart = source.position() == runEnd ? runStart : source.position();
                    runEnd = source.position() + source.entry().sizeBytes();
                    int first = (int) ((runStart + header.chunkBytes() - 1) / header.chunkBytes());
                    int end = runEnd == header.fileBytes() ? header.chunkCount() : (int) (runEnd / header.chunkBytes());
                    chunks.set(first, Math.max(first, end));
                }
            }
        } finally {
            lock.writeLock().unlock();
        }
        return chunks;
    }

    /** Copies the chunks that have already arrived into a local file that is about to be adopted. Returns false if there are too many. */
    private boolean carryOver(FileAdoption.Source source) throws IOException {
        long end = source.position() + source.entry().sizeBytes();
        int first = (int) (source.position() / header.chunkBytes());
        int last = (int) ((end - 1) / header.chunkBytes());
        BitSet stored = inFiles.get(first, last + 1);
        stored.or(inStream.get(first, last + 1));
        if (stored.isEmpty() || !Files.exists(pathOf(source.entry()))) {
            return true;
        }
        if (stored.cardinality() > CARRIED_CHUNKS_MAX) {
            return false;
        }
        try (FileChannel candidate = PrivateFile.open(source.file(), opener)) {
            for (int chunk : stored.stream().toArray()) {
                long from = Math.max(source.position(), header.chunkOffset(first + chunk));
                int length = (int) (Math.min(end, header.chunkOffset(first + chunk) + header.chunkBytes()) - from);
                ByteBuf bytes = Unpooled.buffer(length);
                read(source.entry(), from - source.position(), length, bytes);
                Positional.write(candidate, from - source.position(), bytes);
            }
        }
        return true;
    }

    private boolean hasWholeManifest() {
        return inStream.nextClearBit(0) >= (release.manifestBytes() + header.chunkBytes() - 1) / header.chunkBytes();
    }

    /** Once the manifest is verified, moves the contents that have arrived into their files. */
    private void placeIfPossible() throws IOException {
        requireIntact();
        if (index == null && hasWholeManifest() && isManifestVerified()) {
            try {
                index = unpack();
            } catch (IOException e) {
                moveFailure = e;
                throw e;
            }
        }
    }

    private void requireIntact() throws IOException {
        if (moveFailure != null) {
            throw moveFailure;
        }
    }

    private ManifestIndex unpack() throws IOException {
        ManifestIndex known =
                ManifestIndex.of(stream::read, release.manifestBytes(), header.fileBytes() - release.manifestBytes());
        boolean isNew = !Files.exists(root, LinkOption.NOFOLLOW_LINKS);
        new Skeleton(holder, known).make();
        if (isNew) {
            moveContents(known);
        }
        stream.truncate(release.manifestBytes());
        return known;
    }

    /**
     * Moves the chunks from the stream file into their files, last first, truncating the stream file. In an update, the stream file holds
     * nearly the whole release by now, because the chunks of the previous version are reused before the changed manifest arrives.
     */
    private void moveContents(ManifestIndex known) throws IOException {
        int step = Math.max(1, MOVE_BYTES / header.chunkBytes());
        ByteBuf chunk = BufferPools.FILES.directBuffer(header.chunkBytes(), header.chunkBytes());
        try {
            for (int last = inStream.length() - 1; last >= 0; ) {
                int first = Math.max(0, last + 1 - step);
                for (int next = first; next <= last; next++) {
                    if (inStream.get(next)) {
                        stream.read(header.chunkOffset(next), header.chunkLength(next), chunk.clear());
                        place(known, header.chunkOffset(next), chunk);
                    }
                }
                stream.truncate(Math.max(release.manifestBytes(), header.chunkOffset(first)));
                last = inStream.previousSetBit(first - 1);
            }
        } finally {
            chunk.release();
        }
    }

    private boolean isManifestVerified() throws IOException {
        ContentId digest = new ContentId();
        digest.add(stream::read, 0, release.manifestBytes());
        return digest.finish().equals(release.version());
    }

    private void place(ManifestIndex known, long position, ByteBuf bytes) throws IOException {
        int length = bytes.readableBytes();
        int head = (int) Math.max(0, Math.min(length, release.manifestBytes() - position));
        if (head > 0) {
            requireSameManifest(position, bytes.slice(bytes.readerIndex(), head));
        }
        known.pieces(position + head - release.manifestBytes(), length - head, (file, at, offset, count) -> {
            if (!adopted.getOrDefault(file.path(), false)) {
                files.write(file, pathOf(file), at, bytes.slice(bytes.readerIndex() + head + offset, count));
            }
        });
        mark(inFiles, position, length);
        sync.wrote(length);
    }

    private void mark(BitSet chunks, long position, int length) {
        synchronized (chunks) {
            chunks.set(
                    (int) (position / header.chunkBytes()), (int) ((position + length - 1) / header.chunkBytes()) + 1);
        }
    }

    /** The manifest's paths were validated, so it must not be replaced. */
    private void requireSameManifest(long position, ByteBuf bytes) throws IOException {
        int length = bytes.readableBytes();
        ByteBuf known = BufferPools.FILES.directBuffer(length, length);
        try {
            stream.read(position, length, known);
            if (!known.equals(bytes)) {
                throw ManifestReader.damaged("the source sent a different manifest for the same version");
            }
        } finally {
            known.release();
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
            requireIntact();
            ChunkFile whole = committed;
            ManifestIndex known = index;
            if (whole != null) {
                whole.read(position, length, into);
            } else if (known == null) {
                stream.read(position, length, into);
            } else {
                int head = (int) Math.max(0, Math.min(length, release.manifestBytes() - position));
                stream.read(position, head, into);
                known.pieces(
                        position + head - release.manifestBytes(),
                        length - head,
                        (file, at, offset, count) -> read(file, at, count, into));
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
                DirectFile reader = DirectFile.reading(path, channel, bypassesCache ? length : 0, opener)) {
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
            // The final mode, which forbids reading, was applied before a restart.
            return PrivateFile.open(path, opener);
        }
    }

    @Override
    public boolean isUntouched() {
        ManifestIndex known = index;
        lock.readLock().lock();
        try {
            if (known == null || !isManifestVerified()) {
                return false;
            }
            for (ManifestReader entries = known.read(); entries.hasNext(); ) {
                ManifestEntry entry = entries.next();
                boolean isWritten = entry.sizeBytes() > 0 && !adopted.getOrDefault(entry.path(), false);
                if (isWritten && !files.isUntouched(entry, pathOf(entry))) {
                    return false;
                }
            }
            return true;
        } catch (IOException e) {
            return false; // Reading the copy back reports the cause.
        } finally {
            lock.readLock().unlock();
        }
    }

    @Override
    public void complete() throws IOException {
        if (index == null) {
            throw new IOException("the manifest does not match the announced digest");
        }
    }

    @Override
    public void appear(BeforeName beforeName) throws IOException {
        ManifestIndex known = index;
        if (known == null) {
            throw new IllegalStateException(header.id() + " is not complete");
        }
        // Before the files get their final modes, which may forbid this node to read them.
        String content = id.finish();
        finishing = true;
        boolean withOwners = release.withOwners() && ownersAllowed;
        new DirectoryFinisher(root, known, withOwners, opener)
                .finish((file, contentAt) ->
                        adopted.getOrDefault(file.path(), !withOwners && arrivedInOneChunk(file, contentAt)));
        sync.await(known);
        try (FileChannel manifest = PrivateFile.open(Versions.manifestIn(holder), opener)) {
            long done = 0;
            while (done < release.manifestBytes()) {
                done += streamFile.transferTo(done, release.manifestBytes() - done, manifest.position(done));
            }
            manifest.truncate(done);
            manifest.force(true);
        }
        lock.writeLock().lock();
        try {
            if (removed) {
                throw new IOException(header.id() + " was aborted");
            }
            beforeName.about(root);
            committed = committer.commit(holder, known, withOwners, content);
        } finally {
            lock.writeLock().unlock();
        }
    }

    /** Whether a single chunk has delivered the whole file since the node started. */
    private boolean arrivedInOneChunk(ManifestEntry file, long contentAt) {
        long from = release.manifestBytes() + contentAt;
        long chunk = from / header.chunkBytes();
        synchronized (inFiles) {
            return chunk == (from + file.sizeBytes() - 1) / header.chunkBytes() && inFiles.get((int) chunk);
        }
    }

    @Override
    public void remove() throws IOException {
        lock.writeLock().lock();
        try {
            if (committed == null) {
                removed = true;
                RecursiveDelete.delete(holder);
            }
        } finally {
            lock.writeLock().unlock();
        }
    }

    @Override
    public void close() throws IOException {
        id.close();
        ChunkFile whole = committed;
        if (whole != null) {
            whole.close();
        }
    }
}
