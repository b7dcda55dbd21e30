package dev.banyan.server.admin.upload;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.base.BufferPools;
import dev.banyan.overlay.base.storage.NoSpaceException;
import dev.banyan.overlay.base.storage.SpaceClaim;
import dev.banyan.overlay.engine.bulk.disk.ChunkRuns;
import dev.banyan.overlay.engine.bulk.disk.ScratchFile;
import dev.banyan.overlay.engine.bulk.disk.SourceContent;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.transfer.FileMetadata;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The verified chunks of one upload, in an unlinked file. The file lasts until the upload is discarded and all readers are closed. Blocking; thread-safe. */
public final class Upload {
    private static final Logger LOG = LoggerFactory.getLogger(Upload.class);

    /** The only caller who can see an upload. {@code subject} is the grant's ID and the authenticated subject. */
    public record Owner(String grant, String subject) {}

    private final String id;
    private final Owner owner;
    private final UploadDescription description;
    private final ScratchFile file;
    private final SpaceClaim diskClaim;
    private final LongSupplier nanoClock;
    private volatile long lastUsedNanos;

    /** Guarded by this object, like the following fields. */
    private final BitSet missingChunks;

    private int readers;
    private boolean isDiscarded;

    Upload(
            String id,
            Owner owner,
            UploadDescription description,
            ScratchFile file,
            SpaceClaim diskClaim,
            LongSupplier nanoClock) {
        this.id = id;
        this.owner = owner;
        this.description = description;
        this.file = file;
        this.diskClaim = diskClaim;
        this.nanoClock = nanoClock;
        this.lastUsedNanos = nanoClock.getAsLong();
        this.missingChunks = description.index().dataChunks();
    }

    public String id() {
        return id;
    }

    Owner owner() {
        return owner;
    }

    public UploadDescription description() {
        return description;
    }

    long idleNanos() {
        return nanoClock.getAsLong() - lastUsedNanos;
    }

    boolean isExpired() {
        return idleNanos() >= UploadLimits.IDLE_TIMEOUT.toNanos();
    }

    void touch() {
        lastUsedNanos = nanoClock.getAsLong();
    }

    /** The numbers of the chunks that the client has yet to send. */
    public synchronized BitSet missingChunks() {
        return (BitSet) missingChunks.clone();
    }

    /**
     * Verifies and stores the chunks of a {@link ChunkBatch}. Idempotent.
     *
     * @throws UploadException if the batch is malformed, a chunk does not match its digest, or the disk is full
     */
    public void append(InputStream batch) {
        int bytesMax =
                Math.max(ChunkBatch.CONTENT_BYTES_MAX, description.index().chunkBytes());
        ByteBuf bytes = BufferPools.allocateAligned(BufferPools.FILES, bytesMax, 0);
        try {
            for (List<Integer> run : ChunkRuns.of(ChunkBatch.decode(batch, description, bytes), Integer.MAX_VALUE)) {
                store(run.getFirst(), run.size(), bytes);
            }
        } catch (NoSpaceException e) {
            throw new UploadException(UploadException.Reason.NO_SPACE, String.valueOf(e.getMessage()));
        } catch (IOException e) {
            throw new OverlayException("the node cannot store the upload: " + e.getMessage(), e);
        } finally {
            bytes.release();
        }
    }

    /** Stores the chunk that starts at {@code data[from]} if its digest matches, and returns whether it did. */
    boolean storeIfMatches(int chunk, byte[] data, int from) throws IOException {
        ChunkIndex index = description.index();
        if (!index.matches(chunk, data, from)) {
            return false;
        }
        store(chunk, 1, Unpooled.wrappedBuffer(data, from, index.length(chunk)));
        return true;
    }

    /** Takes consecutive verified chunks from {@code source}, and stores them in one write unless all are stored already. */
    private synchronized void store(int first, int count, ByteBuf source) throws IOException {
        if (isDiscarded) {
            throw UploadException.unknown();
        }
        ChunkIndex index = description.index();
        ByteBuf bytes = source.readSlice(
                IntStream.range(first, first + count).map(index::length).sum());
        int newBytes = IntStream.range(first, first + count)
                .filter(missingChunks::get)
                .map(index::length)
                .sum();
        if (newBytes > 0) {
            diskClaim.beforeWrite(newBytes);
            file.write(index.offset(first), bytes);
            missingChunks.clear(first, first + count);
            touch();
        }
    }

    /**
     * Opens the content, which the caller closes.
     *
     * @throws UploadException if chunks are missing, or the upload has been discarded
     */
    public synchronized Content open() {
        if (!isDiscarded && !missingChunks.isEmpty()) {
            throw new UploadException(
                    UploadException.Reason.INCOMPLETE,
                    "the upload lacks " + missingChunks.cardinality() + " of "
                            + description.index().chunkCount() + " chunks; send them first");
        }
        Content content = new Content(description.index().bytes());
        touch();
        return content;
    }

    /** Opens the chunks that have arrived, so that another upload can reuse them. The gaps read as zeros. */
    synchronized SourceContent openPartial() throws IOException {
        return new Content(isDiscarded ? 0 : file.channel().size());
    }

    /** Frees the disk space, as soon as no reader needs it. Idempotent. */
    synchronized void discard() {
        isDiscarded = true;
        diskClaim.close();
        closeIfUnused();
    }

    private void closeIfUnused() {
        if (isDiscarded && readers == 0) {
            try {
                file.close();
            } catch (IOException e) {
                LOG.warn("cannot close the upload of {}: {}", description.label(), e.toString());
            }
        }
    }

    /** A reader of the upload's content. The upload's file stays open until the reader is closed. */
    public final class Content implements SourceContent {
        private final long sizeBytes;
        private final AtomicBoolean isClosed = new AtomicBoolean();

        /** The caller holds the lock of the upload. */
        private Content(long sizeBytes) {
            if (isDiscarded) {
                throw UploadException.unknown();
            }
            this.sizeBytes = sizeBytes;
            readers++;
        }

        @Override
        public Path path() {
            return Path.of(description.label());
        }

        @Override
        public long sizeBytes() {
            return sizeBytes;
        }

        @Override
        public long holeBytes() {
            return Math.max(
                    0,
                    sizeBytes - description.index().bytesOf(description.index().dataChunks()));
        }

        @Override
        public FileMetadata metadata() {
            return description.metadata();
        }

        @Override
        public void read(long position, int length, ByteBuf into) throws StoreException {
            try {
                file.read(position, length, into);
            } catch (IOException e) {
                throw StoreException.of("read the upload of", path(), e);
            }
        }

        @Override
        public void keepAsReceived(FileMetadata metadata) {
            throw new IllegalStateException("an upload is never the copy of a recipient");
        }

        @Override
        public void close() {
            if (isClosed.compareAndSet(false, true)) {
                synchronized (Upload.this) {
                    readers--;
                    closeIfUnused();
                }
            }
        }
    }
}
