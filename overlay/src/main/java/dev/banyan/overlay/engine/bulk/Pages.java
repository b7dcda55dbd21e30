package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.engine.bulk.delta.ChunkSums;
import dev.banyan.overlay.engine.bulk.disk.Digests;
import dev.banyan.overlay.engine.bulk.disk.Fingerprints;
import dev.banyan.overlay.engine.bulk.transfer.BulkFrame;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The digest pages of one transfer that this node holds. A page has the SHA-256 digests of consecutive chunks. It is kept in
 * its wire format, which consists of:
 *
 * <ul>
 *   <li>its {@code u32} index;
 *   <li>the digests of its chunks;
 *   <li>the file's digest, only in the last page and not for piped input;
 *   <li>the checksums ({@link ChunkSums}) for a delta transfer, only if the source has the whole content at the start;
 *   <li>a checksum of the page.
 * </ul>
 *
 * <p>Pages are copied to the heap, so that they do not pin socket buffers. They are added on the transfer's event loop.
 * The array of a page never changes afterwards, so the threads that do disk I/O may read it.
 */
final class Pages {
    /** The initial capacity. Piped input may have a million pages, but usually has few. */
    private static final int INITIAL_PAGES = 1024;

    private TransferHeader header;
    private volatile byte[] @Nullable [] frames;
    private int heldCount;
    /** The file's digest for piped input; null until the input has ended. */
    private byte @Nullable [] pipedInputDigest;

    Pages(TransferHeader header) {
        this.header = header;
        this.frames = new byte[Math.min(header.pageCount(), INITIAL_PAGES)][];
    }

    /** Records the final header and the file's digest when piped input has ended. */
    void pipedInputEnded(TransferHeader finalHeader, BulkFrame.End end) {
        header = finalHeader;
        pipedInputDigest = HexFormat.of().parseHex(end.digest());
    }

    /** Stores a page from {@link #encodeFromFingerprints} or {@link #encode}. */
    void hold(int page, byte[] frame) {
        if (page >= frames.length) {
            frames = Arrays.copyOf(frames, Math.min(header.pageCount(), Math.max(page + 1, 2 * frames.length)));
        }
        heldCount += frames[page] == null ? 1 : 0;
        frames[page] = frame;
    }

    /** Stores a copy of a received page. The caller keeps ownership of the buffer. */
    void hold(int page, ByteBuf frame) {
        byte[] bytes = new byte[frame.readableBytes()];
        frame.getBytes(frame.readerIndex(), bytes);
        hold(page, bytes);
    }

    /**
     * Encodes a page from the digests and checksums of its chunks, without storing it. The last page includes the
     * file's digest, so it can be built only when all other pages are held.
     */
    byte[] encodeFromFingerprints(int page, Fingerprints chunks) {
        byte[] digests = Arrays.copyOf(chunks.digests(), header.pageBytes(page));
        byte[] sums = Arrays.copyOf(chunks.sums(), header.pageChecksumBytes(page));
        byte[] frame = encode(page, digests, sums);
        if (page == header.pageCount() - 1) {
            byte[] fileDigest = computeFileDigest(frame);
            System.arraycopy(fileDigest, 0, digests, digests.length - fileDigest.length, fileDigest.length);
            frame = encode(page, digests, sums);
        }
        return frame;
    }

    /**
     * Encodes a page without storing it. {@code digests} has the format that {@link #digests} returns. The checksums of
     * the page's chunks are set to {@link ChunkSums#UNKNOWN}.
     */
    byte[] encode(int page, byte[] digests) {
        return encode(page, digests, new byte[header.pageChecksumBytes(page)]);
    }

    private static byte[] encode(int page, byte[] digests, byte[] sums) {
        int bytes = BulkCodec.INDEX_BYTES + digests.length + sums.length + BulkCodec.PAGE_TRAILER_BYTES;
        ByteBuffer frame = ByteBuffer.allocate(bytes).putInt(page).put(digests).put(sums);
        return frame.putInt(BulkCodec.pageChecksum(frame.duplicate().flip())).array();
    }

    /** Returns a copy of a held page's digests, including the file's digest if the page has it. */
    byte[] digests(int page) {
        return digests(page, frame(page));
    }

    /** Returns a copy of the digests in an encoded page, which need not be held. */
    byte[] digests(int page, byte[] frame) {
        return Arrays.copyOfRange(frame, BulkCodec.INDEX_BYTES, BulkCodec.INDEX_BYTES + header.pageBytes(page));
    }

    /** The checksums of a chunk, or {@link ChunkSums#UNKNOWN}; its page must be held. */
    long checksumsOf(int chunkIndex) {
        int page = header.pageOf(chunkIndex);
        int at = BulkCodec.INDEX_BYTES + header.pageBytes(page);
        return ByteBuffer.wrap(frame(page))
                .getLong(at + (chunkIndex - header.firstChunkOfPage(page)) * ChunkSums.BYTES);
    }

    BitSet held() {
        BitSet held = new BitSet();
        IntStream.range(0, Math.min(header.pageCount(), frames.length))
                .filter(this::has)
                .forEach(held::set);
        return held;
    }

    boolean areAllHeld() {
        return heldCount == header.pageCount();
    }

    /** Returns a snapshot of the held pages, which any thread may read. */
    Pages snapshot() {
        Pages copy = new Pages(header);
        copy.frames = frames.clone();
        copy.heldCount = heldCount;
        copy.pipedInputDigest = pipedInputDigest;
        return copy;
    }

    void remove(int page) {
        if (has(page)) {
            frames[page] = null;
            heldCount--;
        }
    }

    boolean has(int page) {
        return page < frames.length && frames[page] != null;
    }

    /** The payload of a page to send; the caller releases it. */
    ByteBuf payload(int page) {
        return Unpooled.wrappedBuffer(frame(page));
    }

    /** Returns the digest of a chunk whose page is held. May be called on any thread. */
    byte[] digestOf(int chunkIndex) {
        int from = BulkCodec.INDEX_BYTES
                + (chunkIndex - header.firstChunkOfPage(header.pageOf(chunkIndex))) * Digests.DIGEST_BYTES;
        return Arrays.copyOfRange(frame(header.pageOf(chunkIndex)), from, from + Digests.DIGEST_BYTES);
    }

    /** Returns a verifier, which may run on any thread, for a chunk whose page is held. */
    ChunkVerifier verifierOf(int chunkIndex) {
        byte[] frame = frame(header.pageOf(chunkIndex));
        return chunk -> matchesDigest(chunkIndex, frame, TransferFile.content(chunk));
    }

    /** Whether the content matches the digest of the chunk, whose page must be held. */
    boolean matchesDigest(int chunkIndex, ByteBuf content) {
        return matchesDigest(chunkIndex, frame(header.pageOf(chunkIndex)), content);
    }

    private boolean matchesDigest(int chunkIndex, byte[] frame, ByteBuf content) {
        int from = BulkCodec.INDEX_BYTES
                + (chunkIndex - header.firstChunkOfPage(header.pageOf(chunkIndex))) * Digests.DIGEST_BYTES;
        byte[] digest = Digests.ofChunk(content);
        return Arrays.equals(digest, 0, digest.length, frame, from, from + Digests.DIGEST_BYTES);
    }

    /** Verifies an encoded chunk frame against the digest in its page. */
    @FunctionalInterface
    interface ChunkVerifier {
        boolean matches(ByteBuf frame);
    }

    /** SHA-256 over the digests of all chunks, or an empty array if there are none; all pages must be held. */
    byte[] computeFileDigest() {
        return header.pageCount() == 0 ? new byte[0] : computeFileDigest(frame(header.pageCount() - 1));
    }

    private byte[] computeFileDigest(byte[] lastFrame) {
        return Digests.ofAll(new AbstractList<>() {
            @Override
            public byte[] get(int page) {
                byte[] frame = page == header.pageCount() - 1 ? lastFrame : frame(page);
                int from = BulkCodec.INDEX_BYTES;
                return Arrays.copyOfRange(frame, from, from + header.chunkCountOfPage(page) * Digests.DIGEST_BYTES);
            }

            @Override
            public int size() {
                return header.pageCount();
            }
        });
    }

    /** The file's digest as stated by the last page, or by the end-of-stream frame for piped input. */
    byte[] claimedFileDigest() {
        byte[] stated = pipedInputDigest;
        if (stated != null) {
            return stated;
        }
        byte[] last = digests(header.pageCount() - 1);
        return Arrays.copyOfRange(last, last.length - Digests.DIGEST_BYTES, last.length);
    }

    private byte[] frame(int page) {
        byte[] frame = page < frames.length ? frames[page] : null;
        if (frame == null) {
            throw new IllegalStateException("page " + page + " of " + header.id() + " is not available");
        }
        return frame;
    }
}
