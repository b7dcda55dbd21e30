package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.base.storage.DiskBudget;
import dev.banyan.overlay.engine.bulk.delta.ChunkSums;
import dev.banyan.overlay.engine.bulk.disk.ChunkChecksums;
import dev.banyan.overlay.engine.bulk.disk.ChunkFile;
import dev.banyan.overlay.engine.bulk.disk.CommitGuard;
import dev.banyan.overlay.engine.bulk.disk.CommitListener;
import dev.banyan.overlay.engine.bulk.disk.Destination;
import dev.banyan.overlay.engine.bulk.disk.DirectFile;
import dev.banyan.overlay.engine.bulk.disk.DirectoryStore;
import dev.banyan.overlay.engine.bulk.disk.ExistingFile;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.engine.bulk.disk.Fingerprints;
import dev.banyan.overlay.engine.bulk.disk.IncomingFile;
import dev.banyan.overlay.engine.bulk.disk.PartialCopyCleaner;
import dev.banyan.overlay.engine.bulk.disk.SourceContent;
import dev.banyan.overlay.engine.bulk.disk.SourceFile;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.disk.StreamedFile;
import dev.banyan.overlay.engine.bulk.disk.VerifiedFile;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiPredicate;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chunk-level access to the file of one transfer on one node. The file is either the <em>original</em> at the source,
 * or a recipient's copy. A copy is written to a temporary file, and is finally committed to its target path. A
 * <em>frame</em> is a chunk's index followed by its content.
 *
 * <p>Except where noted, methods that access the file are blocking, and must run on the pool of disk threads. Several
 * of these threads may call them concurrently.
 */
final class TransferFile {
    private static final Logger LOG = LoggerFactory.getLogger(TransferFile.class);

    /** A positional read, like {@link ChunkFile#read}. */
    @FunctionalInterface
    private interface PositionalRead {
        void read(long position, int length, ByteBuf into) throws StoreException;
    }

    /** The location of a copy, and the services that decide whether it has room and may be committed. */
    record Storage(
            Path directory,
            PartialCopyCleaner cleaner,
            DirectoryStore directories,
            FileOpener opener,
            DiskBudget budget,
            CommitGuard guard) {
        Destination destination(TransferHeader header) {
            return Destination.of(directory, header, directories, opener).withBudget(budget);
        }
    }

    /** The transfer's header, which is replaced when piped input ends. */
    private volatile TransferHeader header;

    private final ByteBufAllocator allocator;
    private final @Nullable ChunkFile source;
    private final boolean isGrowingSource;

    /** Null if the content is not written to a copy. */
    private final @Nullable Storage storage;

    /** Whether the copy is only relayed, and is never committed. */
    private final boolean relayOnly;

    private final ChunkChecksums checksums = new ChunkChecksums();

    private @Nullable IncomingFile copy;
    private @Nullable StoreException failure;
    private boolean closed;
    private boolean isInvalid;

    private TransferFile(
            TransferHeader header,
            ByteBufAllocator allocator,
            @Nullable ChunkFile source,
            boolean isGrowingSource,
            @Nullable Storage storage,
            boolean relayOnly) {
        this.header = header;
        this.allocator = allocator;
        this.source = source;
        this.isGrowingSource = isGrowingSource;
        this.storage = storage;
        this.relayOnly = relayOnly;
    }

    /** Wraps the source's content, which is complete unless it is piped input. */
    static TransferFile original(TransferHeader header, ChunkFile source, ByteBufAllocator allocator) {
        return new TransferFile(header, allocator, source, source instanceof StreamedFile, null, false);
    }

    /** Creates a recipient's copy. The disk is not accessed before {@link #open}. */
    static TransferFile copy(TransferHeader header, Storage storage, ByteBufAllocator allocator) {
        return new TransferFile(header, allocator, null, false, storage, false);
    }

    /** As {@link #copy}, for a copy that this node keeps only to relay it. */
    static TransferFile relayOnly(TransferHeader header, Storage storage, ByteBufAllocator allocator) {
        return new TransferFile(header, allocator, null, false, storage, true);
    }

    /** As {@link #copy}, for content that this node downloads from an origin. */
    static TransferFile forDownload(TransferHeader header, Storage storage, ByteBufAllocator allocator) {
        return new TransferFile(header, allocator, null, true, storage, false);
    }

    /** Replaces the header when the exact length of piped input is known. May be called on any thread. */
    void pipedInputEnded(TransferHeader exact) {
        header = exact;
    }

    /** Whether this node sends content while it reads it from a pipe or downloads it. Stays true after all content has arrived. */
    boolean isGrowingSource() {
        return isGrowingSource;
    }

    /**
     * Returns a view of the copy that verifies each chunk as it is read, for use by this node's clients. Closing the
     * view has no effect.
     */
    VerifiedFile verifyingView(VerifiedFile.ChunkDigests digests) {
        ChunkFile chunks = new ChunkFile() {
            @Override
            public void read(long position, int length, ByteBuf into) throws StoreException {
                readCopy(position, length, into);
            }

            @Override
            public void close() {}
        };
        return new VerifiedFile(chunks, header.fileBytes(), header.chunkBytes(), digests, checksums);
    }

    /** The number of bytes read so far, if this node is the source of piped input. May be called on any thread. */
    OptionalLong pipedBytes() {
        return source instanceof StreamedFile stream ? OptionalLong.of(stream.sizeBytes()) : OptionalLong.empty();
    }

    ChunkChecksums checksums() {
        return checksums;
    }

    /** Whether this node is the transfer's source. True also for a download, although that is written to a copy. */
    boolean isAtSource() {
        return source != null || isGrowingSource;
    }

    /**
     * Returns the copy. The first call creates its temporary file or resumes a partial copy; if that fails, all later
     * calls throw the same exception.
     *
     * @throws StoreException if this node cannot store the file
     */
    synchronized IncomingFile open() throws StoreException {
        if (failure != null) {
            throw failure;
        }
        if (closed || storage == null) {
            throw new StoreException(StoreException.Kind.IO, "the file of " + header.id() + " is not open for writing");
        }
        if (copy == null) {
            try {
                copy = create(storage);
            } catch (StoreException e) {
                failure = e;
                throw e;
            }
        }
        return copy;
    }

    private IncomingFile create(Storage target) throws StoreException {
        if (relayOnly) {
            return IncomingFile.unnamed(
                    target.directory(),
                    header.fileBytes(),
                    header.kind().sendsChunks() ? header.bytesMin() : 0,
                    target.opener(),
                    target.budget());
        }
        target.cleaner().sweep(target.directory());
        target.guard().checkAllowed();
        IncomingFile file = target.destination(header).open(target.cleaner().keepsPartialCopies());
        if (needsReadBack() && header.fileBytes() > DirectFile.CACHED_BYTES) {
            file.startChangeWatch();
        }
        return file;
    }

    /**
     * Whether the copy is read back before its commit, to detect changes by other programs. Content from an origin and
     * copies that are only relayed are verified later: by this node when a client reads them, and by each peer that
     * receives them. A dry run, which sends only digests, has no chunks.
     */
    private boolean needsReadBack() {
        return !relayOnly
                && header.kind().sendsChunks()
                && header.kind().cacheKey().isEmpty();
    }

    /**
     * Writes a verified chunk from its frame, and records it for resumption after a restart.
     *
     * @param page supplies the digests of the chunk's page in wire format; called once per page
     */
    void store(int index, ByteBuf frame, Supplier<byte[]> page) throws StoreException {
        storeContent(index, content(frame), page);
    }

    /** As {@link #store}, for a chunk's content without the frame's index. */
    void storeContent(int index, ByteBuf content, Supplier<byte[]> page) throws StoreException {
        storeConsecutive(index, List.of(content), _ -> page.get());
    }

    /**
     * As {@link #storeContent}, for consecutive chunks, in one write.
     *
     * @param page supplies the digests of a page, given its number
     */
    void storeConsecutive(int first, List<ByteBuf> contents, IntFunction<byte[]> page) throws StoreException {
        IncomingFile incoming = open();
        ByteBuf run = contents.size() == 1
                ? contents.getFirst()
                : Unpooled.wrappedUnmodifiableBuffer(contents.toArray(ByteBuf[]::new));
        incoming.write(header.chunkOffset(first), run.duplicate());
        for (int index = first; index < first + contents.size(); index++) {
            int pageNumber = header.pageOf(index);
            recordChecksum(index, contents.get(index - first));
            incoming.recordChunk(index, () -> page.apply(pageNumber));
        }
    }

    /**
     * Syncs the chunks that have been stored so far. After a failure, all later use of the copy fails too, because the
     * kernel reports the error only once, and a later sync would succeed although data was lost.
     */
    void sync() throws StoreException {
        try {
            if (!relayOnly) {
                open().syncData();
            }
        } catch (StoreException e) {
            synchronized (this) {
                failure = e;
            }
            throw e;
        }
    }

    /** Records a chunk's checksum, but only if this node expects to read and check the chunk again. */
    private void recordChecksum(int index, ByteBuf content) {
        boolean mayBeSmall = Math.max(header.bytesMin(), header.chunkOffset(index)) <= DirectFile.CACHED_BYTES;
        if (header.kind().cacheKey().isPresent() || (mayBeSmall && needsReadBack())) {
            checksums.put(index, content);
        }
    }

    /**
     * Writes a small file whose content came with its announcement. Writes nothing if the file at the target is identical.
     *
     * @param pages used to build the file's only digest page
     * @return that page, which has not yet been added to {@code pages}
     */
    byte[] storeInlineContent(byte[] content, Pages pages) throws StoreException {
        List<ByteBuf> frames = new ArrayList<>();
        Fingerprints chunks = new Fingerprints(header.chunkCount());
        for (int index = 0; index < header.chunkCount(); index++) {
            int length = header.chunkLength(index);
            ByteBuf frame = Unpooled.buffer(BulkCodec.INDEX_BYTES + length).writeInt(index);
            frame.writeBytes(content, (int) header.chunkOffset(index), length);
            chunks.set(index, content(frame));
            frames.add(frame);
        }
        byte[] page = pages.encodeFromFingerprints(0, chunks);
        Optional<ExistingFile> existing = open().existing();
        if (existing.isPresent() && existing.get().verifyEquals(content)) {
            return page;
        }
        for (int index = 0; index < frames.size(); index++) {
            store(index, frames.get(index), () -> pages.digests(0, page));
        }
        return page;
    }

    /**
     * Verifies chunks that are already on disk. They are read from the file at the target if this transfer may reuse
     * that file ({@link IncomingFile#existing}), and otherwise from the partial copy. Valid chunks count as stored from
     * now on; unreadable chunks are invalid.
     *
     * @param pages must hold the pages of all these chunks
     * @return the valid chunks
     */
    BitSet verifyStored(Map<Integer, Pages.ChunkVerifier> chunks, Pages pages) throws StoreException {
        IncomingFile incoming = open();
        BitSet validChunks = new BitSet();
        Optional<ExistingFile> existing = incoming.existing();
        PositionalRead reader =
                existing.<PositionalRead>map(file -> file::readUnverified).orElse(incoming::read);
        chunks.forEach((index, verifier) -> {
            Pages.ChunkVerifier recordingVerifier = frame -> {
                boolean valid = verifier.matches(frame);
                if (valid && existing.isEmpty()) {
                    recordChecksum(index, content(frame));
                }
                return valid;
            };
            if (isStoredChunkValid(index, reader, recordingVerifier)) {
                validChunks.set(index);
                existing.ifPresentOrElse(
                        file -> file.markVerified(index),
                        () -> incoming.recordChunk(index, () -> pages.digests(header.pageOf(index))));
            }
        });
        return validChunks;
    }

    /**
     * Opens the previous version, from which chunks can be reused; empty if there is none. If {@link SameFileSource}
     * has found a stored file of the same length whose sampled chunks match the transfer's digests, that file is used.
     * Otherwise {@link Destination#previousVersion} chooses the version. The caller closes the result.
     */
    Optional<SourceContent> openPreviousVersion() throws StoreException {
        Path target = open().target();
        Storage copyStorage = Objects.requireNonNull(storage);
        Optional<Path> matchingFile = open().reused();
        try {
            return matchingFile.isPresent()
                    ? Optional.of(SourceFile.open(matchingFile.get(), copyStorage.opener()))
                    : copyStorage.destination(header).previousVersion(target);
        } catch (IOException e) {
            throw StoreException.of("inspect", target, e);
        }
    }

    private boolean isStoredChunkValid(int index, PositionalRead reader, Pages.ChunkVerifier verifier) {
        try {
            ByteBuf frame = read(index, reader);
            try {
                return verifier.matches(frame);
            } finally {
                frame.release();
            }
        } catch (StoreException e) {
            LOG.debug("cannot read the stored chunk {} of {}", index, header.id(), e);
            return false;
        }
    }

    /**
     * Copies verified chunks from the existing file at the target into the copy that will replace it.
     *
     * @param bytes the number of bytes after which no further chunk is started
     * @param pages must hold the pages of all these chunks
     * @return whether more chunks remain to be copied
     */
    boolean copyFromExistingFile(long bytes, Pages pages) throws StoreException {
        ExistingFile existing = open().existing().orElse(null);
        long remainingBytes = bytes;
        int index = existing == null ? -1 : existing.nextToCopy();
        while (existing != null && index >= 0 && remainingBytes > 0) {
            copyFromExistingFile(index, existing, pages);
            remainingBytes -= header.chunkLength(index);
            index = existing.nextToCopy();
        }
        return index >= 0;
    }

    private void copyFromExistingFile(int index, ExistingFile existing, Pages pages) throws StoreException {
        ByteBuf frame = read(index, existing::readUnverified);
        try {
            if (!pages.verifierOf(index).matches(frame)) {
                throw new StoreException(
                        StoreException.Kind.SOURCE_CHANGED,
                        "the previous version of " + header.fileName()
                                + " was modified during the transfer; send the file again");
            }
            store(index, frame, () -> pages.digests(header.pageOf(index)));
        } finally {
            frame.release();
        }
        existing.markCopied(index);
    }

    /** Reads a chunk into a new frame, which the caller releases. */
    ByteBuf read(int index) throws StoreException {
        // A download is verified, because its recipients may have no other source. Each of its chunks has a checksum,
        // so a chunk that fails it is compared with a digest that never matches.
        PositionalRead fromCopy = isGrowingSource ? verifyingView(_ -> new byte[0])::read : this::readCopy;
        return read(index, source == null ? fromCopy : source::read);
    }

    /** Reads one chunk: from the existing file at the target if it was verified there, and otherwise from the copy. */
    private void readCopy(long position, int length, ByteBuf into) throws StoreException {
        IncomingFile incoming = open();
        Optional<ExistingFile> existing = incoming.existing();
        if (existing.isEmpty()
                || !existing.get().read((int) (position / header.chunkBytes()), position, length, into)) {
            incoming.read(position, length, into);
        }
    }

    private ByteBuf read(int index, PositionalRead file) throws StoreException {
        int length = header.chunkLength(index);
        ByteBuf frame = allocator.directBuffer(BulkCodec.INDEX_BYTES + length, BulkCodec.INDEX_BYTES + length);
        boolean succeeded = false;
        try {
            frame.writeInt(index);
            file.read(header.chunkOffset(index), length, frame);
            succeeded = true;
            return frame;
        } finally {
            if (!succeeded) {
                frame.release();
            }
        }
    }

    /**
     * Checks that the hashed chunks of the original come from a single version of the file, by rereading the chunks that may have
     * changed.
     *
     * @param pages must hold all pages
     */
    void requireOriginalUnchanged(Pages pages) throws StoreException {
        if (source instanceof ChangeTrackingReader original) {
            long end = original.bytesToRecheck();
            IntStream chunks = IntStream.range(0, header.chunkCount()).takeWhile(n -> header.chunkOffset(n) < end);
            BiPredicate<Integer, ByteBuf> isUnchanged = header.supportsDelta()
                    ? (n, read) -> ChunkSums.of(read) == pages.checksumsOf(n)
                    : pages::matchesDigest;
            ByteBuf buffer = allocator.directBuffer(header.chunkBytes());
            try {
                original.content().requireUnchanged(chunks, header.chunkBytes(), buffer, isUnchanged);
            } finally {
                buffer.release();
            }
        }
    }

    /**
     * Checks the chunk digests against the file's digest. Then, if {@link #needsReadBack}, reads the copy back to check
     * that no other program has changed it. A copy that is larger than {@link DirectFile#CACHED_BYTES} is read in full
     * only if its metadata suggests a change.
     *
     * @throws StoreException of kind {@link StoreException.Kind#COPY_DAMAGED} if a chunk has changed
     */
    void verifyCopy(Pages pages) throws StoreException {
        if (header.pageCount() > 0 && !Arrays.equals(pages.computeFileDigest(), pages.claimedFileDigest())) {
            throw new StoreException(
                    StoreException.Kind.IO,
                    "the digest of " + header.fileName() + " does not match the source's; send it again");
        }
        if (needsReadBack()) {
            readBack(pages);
        }
    }

    private void readBack(Pages pages) throws StoreException {
        IncomingFile incoming = open();
        if (incoming.existing().filter(ExistingFile::isIdentical).isPresent()) {
            return; // The identical content at the target is kept, and this copy is not committed.
        }
        // Always read the first chunk. It shows whether another program has emptied or overwritten the file, which the
        // metadata does not always show.
        int count = header.fileBytes() > DirectFile.CACHED_BYTES && incoming.isUntouched() ? 1 : header.chunkCount();
        ByteBuf chunk = allocator.directBuffer(header.chunkBytes(), header.chunkBytes());
        try {
            for (int index = 0; index < count; index++) {
                readBack(incoming, index, chunk.clear(), pages);
            }
        } finally {
            chunk.release();
        }
    }

    private void readBack(IncomingFile incoming, int index, ByteBuf chunk, Pages pages) throws StoreException {
        try {
            incoming.read(header.chunkOffset(index), header.chunkLength(index), chunk);
        } catch (StoreException e) {
            throw new StoreException(StoreException.Kind.COPY_DAMAGED, String.valueOf(e.getMessage()), e);
        }
        if (!ChunkChecksums.matches(checksums.find(index), chunk) && !pages.matchesDigest(index, chunk)) {
            throw new StoreException(
                    StoreException.Kind.COPY_DAMAGED,
                    "the partial copy of " + incoming.target() + " was corrupted in the chunk at offset "
                            + header.chunkOffset(index) + "; check the disk, and send it again");
        }
    }

    /**
     * Makes the complete copy durable and commits it under its final name, unless the copy is only relayed. The
     * listener is called just before the commit.
     */
    void commit(CommitListener listener) throws StoreException {
        IncomingFile incoming = open();
        if (!header.kind().announcesLength()) {
            incoming.setFinalLength(header.fileBytes());
        }
        if (!relayOnly) {
            incoming.finish(
                    header.metadata(), listener, Objects.requireNonNull(storage).guard());
        }
    }

    /** Has the copy removed when it is closed. Until then it stays readable, so that no failed read hides the cause. */
    synchronized void markInvalid() {
        isInvalid = true;
    }

    /** Closes the file, and removes an unfinished copy. Idempotent. */
    synchronized void close() throws StoreException {
        closed = true;
        if (source != null) {
            source.close();
        }
        if (copy != null) {
            copy.discard();
        }
    }

    /** As {@link #close}, but keeps a valid unfinished copy for resumption, if partial copies are kept at all. */
    synchronized void closeKeepingPartialCopy() throws StoreException {
        if (copy != null && !closed && !isInvalid) {
            copy.closeForResumption();
        }
        close();
    }

    /** Returns the content of a chunk frame as a slice, without retaining it. */
    static ByteBuf content(ByteBuf frame) {
        return frame.slice(frame.readerIndex() + BulkCodec.INDEX_BYTES, frame.readableBytes() - BulkCodec.INDEX_BYTES);
    }
}
