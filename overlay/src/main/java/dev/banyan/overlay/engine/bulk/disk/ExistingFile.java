package dev.banyan.overlay.engine.bulk.disk;

import dev.banyan.overlay.engine.bulk.transfer.FileMetadata;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Optional;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stored content that may be identical to the content of an incoming transfer. For an incoming file, it is the file
 * that already exists at the target path. For an incoming directory, it is this node's stored copy of the same version
 * of the directory, read as one stream of bytes. The stored bytes are never modified.
 *
 * <p>A stored chunk that matches the digest of the incoming chunk is <em>verified</em>, and is read from here when
 * peers need it. If all chunks match, the stored content is kept. Otherwise the verified chunks are copied into the new
 * file that the transfer writes, and are read from there afterwards.
 *
 * <p>All methods may block, and may be called from any thread.
 */
public final class ExistingFile {
    private static final Logger LOG = LoggerFactory.getLogger(ExistingFile.class);

    private final SourceContent file;
    private final int chunkCount;
    private final ReadWriteLock lock = new ReentrantReadWriteLock();
    private final BitSet verifiedAndUncopied = new BitSet();
    /** Whether {@link #setIncomingLength} has reported a length that differs from this file's. */
    private volatile boolean hasOtherLength;

    private ExistingFile(SourceContent file, int chunkCount) {
        this.file = file;
        this.chunkCount = chunkCount;
    }

    /**
     * Opens the file at the target path, if it is a regular file whose size is within the bounds that the header gives
     * for the incoming content.
     */
    static Optional<ExistingFile> of(Path target, TransferHeader header, FileOpener opener) {
        try {
            if (!Files.isRegularFile(target, LinkOption.NOFOLLOW_LINKS)) {
                return Optional.empty();
            }
            long bytes = Files.size(target);
            if (bytes > header.fileBytes() || bytes < header.bytesMin()) {
                return Optional.empty();
            }
            int chunkCount = (int) Math.ceilDiv(bytes, header.chunkBytes());
            return Optional.of(new ExistingFile(SourceFile.open(target, opener), chunkCount));
        } catch (IOException e) {
            LOG.info("cannot compare {} with the incoming {}: {}", target, header.fileName(), e.toString());
            return Optional.empty();
        }
    }

    static ExistingFile of(SourceContent directory, TransferHeader header) {
        return new ExistingFile(directory, header.chunkCount());
    }

    Path path() {
        return file.path();
    }

    /** The size of the stored content when it was opened. */
    public long sizeBytes() {
        return file.sizeBytes();
    }

    /** The number of chunks in the stored content; the last may be shorter than the others. */
    public int chunkCount() {
        return chunkCount;
    }

    /** Records the final length of piped input. If it differs from this file's, the two are not identical. */
    public void setIncomingLength(long bytes) {
        hasOtherLength = bytes != file.sizeBytes();
    }

    /**
     * Appends a range of the stored content to {@code into}, as {@link ChunkFile#read} does, whether or not the range
     * has been verified.
     */
    public void readUnverified(long position, int length, ByteBuf into) throws StoreException {
        if (position + length > file.sizeBytes()) {
            throw new StoreException(
                    StoreException.Kind.SOURCE_CHANGED,
                    "the existing file " + file.path() + " is shorter than the incoming one");
        }
        file.read(position, length, into);
    }

    /** Reads a chunk if it has been verified and not yet copied. If this returns false, read the chunk from the new file. */
    public boolean read(int index, long position, int length, ByteBuf into) throws StoreException {
        lock.readLock().lock();
        try {
            if (verifiedAndUncopied.get(index)) {
                file.read(position, length, into);
                return true;
            }
            return false;
        } finally {
            lock.readLock().unlock();
        }
    }

    public void markVerified(int index) {
        changeVerified(() -> verifiedAndUncopied.set(index));
    }

    /** Records that a verified chunk has been copied into the new file. */
    public void markCopied(int index) {
        changeVerified(() -> verifiedAndUncopied.clear(index));
    }

    /** Returns whether the file equals these bytes, and if so marks all its chunks as verified. */
    public boolean verifyEquals(byte[] content) throws StoreException {
        boolean same = Arrays.equals(file.readAll(), content);
        if (same) {
            changeVerified(() -> verifiedAndUncopied.set(0, chunkCount));
        }
        return same;
    }

    private void changeVerified(Runnable change) {
        lock.writeLock().lock();
        try {
            change.run();
        } finally {
            lock.writeLock().unlock();
        }
    }

    /** The first chunk that must be copied into the new file; -1 if there is none, or the whole file is identical. */
    public int nextToCopy() {
        return isIdentical() ? -1 : firstVerified();
    }

    private int firstVerified() {
        lock.readLock().lock();
        try {
            return verifiedAndUncopied.nextSetBit(0);
        } finally {
            lock.readLock().unlock();
        }
    }

    /** Whether all chunks have been verified, and the incoming content is not known to have another length. */
    public boolean isIdentical() {
        lock.readLock().lock();
        try {
            return !hasOtherLength && verifiedAndUncopied.cardinality() == chunkCount;
        } finally {
            lock.readLock().unlock();
        }
    }

    /**
     * Keeps the file, which is identical to the incoming one: applies the metadata, and syncs the file to disk.
     *
     * @throws StoreException if the file has been modified, renamed or removed since it was opened
     */
    void keep(FileMetadata metadata) throws StoreException {
        lock.writeLock().lock();
        try {
            file.keepAsReceived(metadata);
        } finally {
            lock.writeLock().unlock();
        }
    }

    /** Closes the file and forgets its verified chunks. Repeated calls do nothing. */
    void close() throws StoreException {
        lock.writeLock().lock();
        try {
            verifiedAndUncopied.clear();
            file.close();
        } finally {
            lock.writeLock().unlock();
        }
    }
}
