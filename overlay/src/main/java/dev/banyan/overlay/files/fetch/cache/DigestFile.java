package dev.banyan.overlay.files.fetch.cache;

import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.engine.bulk.disk.Digests;
import dev.banyan.overlay.engine.bulk.disk.PositionalIo;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.disk.VerifiedFile;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.OptionalInt;

/**
 * The chunk digests of a cache entry, in {@code .NAME.digests} beside it. Blocking; thread-safe.
 *
 * <p>Format 1, big-endian: the bytes {@code BNYD}, the format (4 bytes), the chunk size (4), the length of the content (8), then the SHA-256
 * of each chunk. Format 2 appends the number 2 (4) and the CRC-32 of each chunk (4), so that readers need not compute
 * the SHA-256. Its header still says 1, so that a Banyan release that knows only format 1 keeps the entry. The file of
 * a new entry is not synced: at worst, a damaged digest file gets the entry evicted, as damaged content does.
 */
final class DigestFile implements Closeable, VerifiedFile.ChunkDigests {
    static final String SUFFIX = ".digests";

    private static final int MAGIC = 0x424e5944;
    private static final int FORMAT = 1;
    private static final int FORMAT_WITH_CHECKSUMS = 2;
    private static final int HEADER_BYTES = 20;

    private final FileRegion file;
    private final int chunkBytes;
    private final long contentBytes;
    private final long checksumsOffset;
    private final boolean hasChecksums;

    private DigestFile(Path path, FileChannel channel, int chunkBytes, long contentBytes) throws IOException {
        this.file = new FileRegion(path, channel, 0, channel);
        this.chunkBytes = chunkBytes;
        this.contentBytes = contentBytes;
        long count = chunkCount(contentBytes, chunkBytes);
        this.checksumsOffset = HEADER_BYTES + count * Digests.DIGEST_BYTES + Integer.BYTES;
        this.hasChecksums = channel.size() == checksumsOffset + count * Integer.BYTES
                && read(checksumsOffset - Integer.BYTES, Integer.BYTES).readInt() == FORMAT_WITH_CHECKSUMS;
    }

    /** Returns the path of the digest file for an entry's content file. */
    static Path of(Path content) {
        return content.resolveSibling("." + ContentCache.entryNameOf(content) + SUFFIX);
    }

    /** Writes the digests of a new entry atomically, but not durably. */
    static void write(Path content, long contentBytes, int chunkBytes, VerifiedFile.ChunkDigests digests)
            throws IOException {
        AtomicFile.writeUnsynced(
                of(content), ContentCache.createTemporaryFor(content), encoded(contentBytes, chunkBytes, digests));
    }

    /**
     * Replaces a complete entry's digests durably. Otherwise a power loss could damage them and get the entry evicted.
     */
    static void replace(Path content, VerifiedFile source, AtomicFile.Opener opener) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        encoded(source.sizeBytes(), source.chunkBytes(), source.digests()).writeTo(bytes);
        AtomicFile.at(of(content), opener).withPermissions("rw-------").write(bytes.toByteArray());
    }

    private static AtomicFile.Content encoded(long contentBytes, int chunkBytes, VerifiedFile.ChunkDigests digests) {
        return stream -> {
            DataOutputStream out = new DataOutputStream(stream);
            out.writeInt(MAGIC);
            out.writeInt(FORMAT);
            out.writeInt(chunkBytes);
            out.writeLong(contentBytes);
            int count = chunkCount(contentBytes, chunkBytes);
            ByteBuffer checksums = ByteBuffer.allocate(count * Integer.BYTES);
            for (int index = 0; index < count; index++) {
                out.write(digests.of(index));
                digests.checksum(index).ifPresent(checksums::putInt);
            }
            if (!checksums.hasRemaining()) {
                out.writeInt(FORMAT_WITH_CHECKSUMS);
                out.write(checksums.array());
            }
        };
    }

    private static int chunkCount(long contentBytes, int chunkBytes) {
        return Math.toIntExact(Math.ceilDiv(contentBytes, chunkBytes));
    }

    /**
     * Opens the digests of an entry.
     *
     * @throws IOException if they are missing, malformed, or for content of another length
     */
    static DigestFile open(Path content, long contentBytes) throws IOException {
        Path path = of(content);
        FileChannel channel = FileChannel.open(path);
        try {
            ByteBuf header = Unpooled.wrappedBuffer(new byte[HEADER_BYTES]).clear();
            PositionalIo.readFully(channel, 0, HEADER_BYTES, header);
            boolean isKnown = header.readInt() == MAGIC && header.readInt() == FORMAT;
            int chunkBytes = header.readInt();
            if (!isKnown
                    || chunkBytes < TransferHeader.CHUNK_BYTES_MIN
                    || chunkBytes > TransferHeader.CHUNK_BYTES_MAX) {
                throw new StoreException(StoreException.Kind.SOURCE_CHANGED, "the digests in " + path + " are damaged");
            }
            long expectedBytes = header.readLong();
            if (expectedBytes != contentBytes) {
                throw new StoreException(
                        StoreException.Kind.SOURCE_CHANGED,
                        "the cached copy has " + contentBytes + " bytes instead of " + expectedBytes);
            }
            return new DigestFile(path, channel, chunkBytes, contentBytes);
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    int chunkBytes() {
        return chunkBytes;
    }

    long contentBytes() {
        return contentBytes;
    }

    @Override
    public byte[] of(int index) throws StoreException {
        return read(HEADER_BYTES + (long) index * Digests.DIGEST_BYTES, Digests.DIGEST_BYTES)
                .array();
    }

    @Override
    public OptionalInt checksum(int index) throws StoreException {
        return hasChecksums
                ? OptionalInt.of(read(checksumsOffset + (long) index * Integer.BYTES, Integer.BYTES)
                        .readInt())
                : OptionalInt.empty();
    }

    private ByteBuf read(long position, int length) throws StoreException {
        ByteBuf bytes = Unpooled.wrappedBuffer(new byte[length]).clear();
        file.read(position, length, bytes);
        return bytes;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
