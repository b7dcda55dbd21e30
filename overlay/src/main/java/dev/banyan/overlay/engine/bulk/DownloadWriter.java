package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.engine.bulk.disk.CommitListener;
import dev.banyan.overlay.engine.bulk.disk.Digests;
import dev.banyan.overlay.engine.bulk.disk.IncomingFile;
import dev.banyan.overlay.engine.bulk.disk.PartialCopy;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.disk.VerifiedFile;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.zip.CRC32;

/**
 * Writes content to disk while this node downloads it from an origin server. Other members receive the written chunks during
 * the download. The writer works sequentially. If an earlier download has left a partial copy, the writer resumes after
 * the prefix that it can verify.
 *
 * <p>If the cache key states a digest, the last chunk is made available only if the content matches it.
 *
 * <p>The methods block. Only one thread at a time may call them.
 */
public final class DownloadWriter {
    private final TransferHeader header;
    private final TransferFile file;
    private final ByteBufAllocator allocator;
    private final Consumer<TransferEvent> actor;
    private final MessageDigest[] contentHashers;
    private final MessageDigest chunkDigest = Sha256.create();
    private final CRC32 checksum = new CRC32();
    private final MessageDigest digestOfChunkDigests = Sha256.create();
    private final ContentSink sink;
    /**
     * The digests by chunk index. Other threads read only the entries of chunks that have been reported as readable to
     * {@link #sink}.
     */
    private final byte[][] chunkDigests;

    private final VerifiedFile verifiedFile;
    private long position;
    private boolean hasDigestMismatch;

    DownloadWriter(
            TransferHeader header,
            TransferFile file,
            ByteBufAllocator allocator,
            ContentSink sink,
            Consumer<TransferEvent> actor) {
        this.header = header;
        this.file = file;
        this.allocator = allocator;
        this.actor = actor;
        this.contentHashers = Digests.hashersFor(cacheKey(), header.fileBytes());
        this.sink = sink;
        this.chunkDigests = new byte[header.chunkCount()][];
        this.verifiedFile = file.verifyingView(index -> chunkDigests[index]);
    }

    /** Whether the content's digest differs from its cache key, in which case the copy is not kept. */
    public boolean hasDigestMismatch() {
        return hasDigestMismatch;
    }

    private String cacheKey() {
        return header.kind().cacheKey().orElseThrow();
    }

    /**
     * Verifies the prefix that an earlier download has left on disk, and commits the content if that prefix is all of
     * it. Must be called before {@link #append}.
     *
     * @return the offset at which the download continues
     * @throws StoreException if this node cannot store the content
     */
    public long resume() throws StoreException {
        PartialCopy earlier = file.open().earlierCopy().orElse(null);
        if (earlier != null) {
            int index = 0;
            while (index < header.chunkCount() && tryResumeChunk(index, earlier)) {
                index++;
            }
        }
        reportReadableOrCommit();
        return position;
    }

    private boolean tryResumeChunk(int index, PartialCopy earlier) throws StoreException {
        byte[] digests = earlier.pages().get(index);
        if (digests == null || !earlier.claimed().get(index)) {
            return false;
        }
        int length = header.chunkLength(index);
        ByteBuf bytes = allocator.buffer(length, length);
        try {
            file.open().read(header.chunkOffset(index), length, bytes);
            byte[] digest = Digests.ofChunk(bytes);
            boolean isValid = Arrays.equals(digest, 0, digest.length, digests, 0, digest.length);
            if (isValid) {
                byte[] array = new byte[length];
                bytes.getBytes(0, array);
                hashAndAdvance(array, 0, length);
            }
            return isValid;
        } finally {
            bytes.release();
        }
    }

    /**
     * Appends downloaded bytes, and commits the content once it is complete.
     *
     * @throws StoreException if the write fails, the content exceeds the announced length, or its digest differs from
     *     its cache key
     */
    public void append(byte[] bytes, int length) throws StoreException {
        if (length > header.fileBytes() - position) {
            throw new StoreException(
                    StoreException.Kind.SOURCE_CHANGED,
                    "the origin sent more than the announced " + header.fileBytes() + " bytes");
        }
        IncomingFile store = file.open();
        long chunksBefore = position / header.chunkBytes();
        int done = 0;
        while (done < length) {
            int part = (int) Math.min(length - done, header.chunkBytes() - position % header.chunkBytes());
            store.write(position, Unpooled.wrappedBuffer(bytes, done, part));
            hashAndAdvance(bytes, done, part);
            done += part;
        }
        if (position / header.chunkBytes() > chunksBefore || position == header.fileBytes()) {
            reportReadableOrCommit();
        }
    }

    /** Hashes bytes, which must lie in one chunk, and advances the position. Completes the chunk if they end it. */
    private void hashAndAdvance(byte[] bytes, int from, int length) throws StoreException {
        chunkDigest.update(bytes, from, length);
        checksum.update(bytes, from, length);
        for (MessageDigest hasher : contentHashers) {
            hasher.update(bytes, from, length);
        }
        position += length;
        boolean ended = position % header.chunkBytes() == 0 || position == header.fileBytes();
        if (ended) {
            completeChunk((int) ((position - 1) / header.chunkBytes()));
        }
    }

    private void completeChunk(int index) throws StoreException {
        byte[] digest = chunkDigest.digest();
        digestOfChunkDigests.update(digest);
        chunkDigests[index] = digest;
        file.checksums().put(index, checksum);
        checksum.reset();
        byte[] digests = digest;
        if (index == header.chunkCount() - 1) {
            requireExpectedDigest();
            digests = Arrays.copyOf(digest, 2 * digest.length);
            System.arraycopy(digestOfChunkDigests.digest(), 0, digests, digest.length, digest.length);
        }
        // In a download, each chunk has a digest page of its own.
        byte[] page = digests;
        file.open().recordChunk(index, () -> page);
        actor.accept(new TransferEvent.ChunkProduced(index, page));
    }

    private void requireExpectedDigest() throws StoreException {
        try {
            Digests.requireMatchesKey(cacheKey(), contentHashers);
        } catch (StoreException e) {
            hasDigestMismatch = true;
            file.markInvalid();
            throw e;
        }
    }

    private void reportReadableOrCommit() throws StoreException {
        if (position < header.fileBytes()) {
            sink.onReadable(verifiedFile, position - position % header.chunkBytes());
            return;
        }
        if (position == 0) {
            requireExpectedDigest();
        }
        sink.onComplete(verifiedFile, true);
        file.commit(CommitListener.NONE);
        actor.accept(new TransferEvent.DownloadCommitted());
    }

    /** Reports that the download has failed. A later download can resume the partial copy, unless the digest was wrong. */
    public void fail(String reason) {
        actor.accept(new TransferEvent.SourceFailed(reason, !hasDigestMismatch));
    }
}
