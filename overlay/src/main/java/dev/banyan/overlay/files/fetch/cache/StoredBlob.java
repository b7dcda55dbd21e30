package dev.banyan.overlay.files.fetch.cache;

import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.engine.bulk.disk.ChunkChecksums;
import dev.banyan.overlay.engine.bulk.disk.Digests;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.disk.VerifiedFile;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.util.OptionalInt;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file outside the cache whose digest should match its key. The node never writes it. The file is hashed once, as it
 * is first read, and its last chunk is withheld unless the digest matches. Later reads are verified with chunk
 * checksums recorded during hashing. Blocking; thread-safe.
 */
public final class StoredBlob {
    private static final Logger LOG = LoggerFactory.getLogger(StoredBlob.class);
    private static final int CHUNK_BYTES = 256 * 1024;

    /**
     * The number of chunks to hash before any byte is returned. Damage to a file of up to 32 MiB is thus found in time
     * to use another source.
     */
    private static final int CHUNKS_HASHED_ON_OPEN = 128;

    private final String key;
    private final Path path;
    private final long bytes;
    private final int chunkCount;
    private final MessageDigest wholeDigest = Sha256.create();
    private final ChunkChecksums checksums = new ChunkChecksums();
    private volatile int hashedChunks;
    private volatile boolean isDamaged;

    StoredBlob(String key, Path path, long bytes) {
        this.key = key;
        this.path = path;
        this.bytes = bytes;
        this.chunkCount = Math.toIntExact(Math.ceilDiv(bytes, CHUNK_BYTES));
    }

    boolean isDamaged() {
        return isDamaged;
    }

    /** Returns how much has been hashed; the whole length only once the digest has matched. Does not block. */
    public long hashedBytes() {
        return Math.min(bytes, (long) hashedChunks * CHUNK_BYTES);
    }

    /**
     * Opens the file, and hashes its first chunks. The open file stays readable even if it is deleted.
     *
     * @param onUnusable runs when the file turns out to be damaged or unreadable, now or during a read
     */
    public CachedFile open(Runnable onUnusable) throws StoreException {
        FileRegion file;
        try {
            FileChannel channel = FileChannel.open(path, StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS);
            file = new FileRegion(path, channel, 0, channel);
        } catch (IOException e) {
            onUnusable.run();
            throw StoreException.of("open", path, e);
        }
        VerifiedFile verified = new VerifiedFile(file, bytes, CHUNK_BYTES, new ExpectedDigests(file));
        CachedFile opened = new CachedFile(path, verified, failure -> {
            LOG.warn("not sharing {} any longer: {}", path, failure.getMessage());
            isDamaged = true;
            onUnusable.run();
        });
        try {
            hashUpTo(file, Math.min(chunkCount, CHUNKS_HASHED_ON_OPEN));
            return opened;
        } catch (StoreException e) {
            opened.evictAfterFailure(e);
            opened.close();
            throw e;
        }
    }

    /** Hashes the first {@code count} chunks. Locks per chunk, so that readers of earlier chunks need not wait. */
    private void hashUpTo(FileRegion file, int count) throws StoreException {
        ByteBuf buffer = Unpooled.buffer(0, CHUNK_BYTES);
        while (hashedChunks < count) {
            synchronized (wholeDigest) {
                int index = hashedChunks;
                if (index < count) {
                    ByteBuf chunk = read(file, index, buffer);
                    wholeDigest.update(chunk.nioBuffer());
                    if (index == chunkCount - 1) {
                        Digests.requireMatchesKey(key, wholeDigest);
                    }
                    checksums.put(index, chunk);
                    hashedChunks = index + 1;
                }
            }
        }
    }

    private ByteBuf read(FileRegion file, int index, ByteBuf buffer) throws StoreException {
        long position = (long) index * CHUNK_BYTES;
        int length = (int) Math.min(CHUNK_BYTES, bytes - position);
        file.read(position, length, buffer.clear().ensureWritable(length));
        return buffer;
    }

    private final class ExpectedDigests implements VerifiedFile.ChunkDigests {
        private final FileRegion file;

        ExpectedDigests(FileRegion file) {
            this.file = file;
        }

        @Override
        public OptionalInt checksum(int index) throws StoreException {
            hashUpTo(file, index + 1);
            return checksums.find(index);
        }

        /** Computes the chunk's SHA-256 on demand, because a transfer needs only the checksums. */
        @Override
        public byte[] of(int index) throws StoreException {
            ByteBuf chunk = read(file, index, Unpooled.buffer(0, CHUNK_BYTES));
            if (!ChunkChecksums.matches(checksum(index), chunk)) {
                throw new StoreException(StoreException.Kind.SOURCE_CHANGED, path + " has changed; check the disk");
            }
            return Digests.ofChunk(chunk);
        }
    }
}
