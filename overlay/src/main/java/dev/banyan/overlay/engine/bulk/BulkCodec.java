package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.engine.bulk.disk.Digests;
import dev.banyan.overlay.engine.bulk.transfer.Bitmap;
import dev.banyan.overlay.engine.bulk.transfer.BulkFrame;
import dev.banyan.overlay.engine.bulk.transfer.StripeSet;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.net.link.frame.Frame;
import dev.banyan.overlay.net.link.frame.FrameTypes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Encodes and decodes the frames of bulk links. Numbers are big-endian. The payload of a chunk or digest page begins
 * with its index as an unsigned 32-bit number, and is relayed unchanged. The index and the length of each received
 * chunk or page are validated against the transfer's header.
 *
 * <p>Immutable and thread-safe.
 */
record BulkCodec(TransferHeader header) {
    static final int HAVE = FrameTypes.BULK_CONTROL_FIRST;
    static final int UPSTREAM = FrameTypes.BULK_CONTROL_FIRST + 1;
    static final int STOPPED = FrameTypes.BULK_CONTROL_FIRST + 2;
    static final int GRANT = FrameTypes.BULK_CONTROL_FIRST + 3;
    static final int REQUEST = FrameTypes.BULK_CONTROL_FIRST + 4;
    static final int PURE_RELAY = FrameTypes.BULK_CONTROL_FIRST + 5;
    static final int PAGE = FrameTypes.BULK_CONTROL_FIRST + 6;
    static final int END = FrameTypes.BULK_CONTROL_FIRST + 7;
    static final int PAGES_WANTED = FrameTypes.BULK_CONTROL_FIRST + 8;
    static final int COMPRESSION_QUERY = FrameTypes.BULK_CONTROL_FIRST + 9;
    static final int COMPRESSION_REPLY = FrameTypes.BULK_CONTROL_FIRST + 10;
    static final int STATUS = FrameTypes.BULK_CONTROL_FIRST + 11;
    static final int PULL = FrameTypes.BULK_CONTROL_FIRST + 12;
    static final int DECLINE = FrameTypes.BULK_CONTROL_FIRST + 13;
    static final int HAVE_LIST = FrameTypes.BULK_CONTROL_FIRST + 14;
    static final int CHUNK = FrameTypes.BULK_CHUNK_FIRST;
    /**
     * The type of a have-map. Although it is a control frame, its type is in the range of chunk frames, because that
     * range allows longer payloads. A have-map takes up to 256 KiB, if there are as many pages as chunks.
     */
    static final int HAVE_MAP = FrameTypes.BULK_CHUNK_FIRST + 1;
    /** The type of a chunk that is compressed with zstd; see {@link ChunkCompression}. */
    static final int COMPRESSED_CHUNK = FrameTypes.BULK_CHUNK_FIRST + 2;

    /** The type of a frame that carries a part of a large chunk; see {@link ChunkFragments}. */
    static final int FRAGMENT = FrameTypes.BULK_CHUNK_FIRST + 3;

    /** The length of the index that precedes the content of a page or chunk. */
    static final int INDEX_BYTES = 4;

    /** The length of a page's trailer: a CRC32C of the preceding payload, index included, computed by the source. */
    static final int PAGE_TRAILER_BYTES = 4;

    /** The maximum number of indexes in one frame. */
    static final int INDEXES_MAX = 4096;

    /**
     * The maximum byte count in a {@link BulkFrame.Grant}, {@link BulkFrame.Stopped} or {@link BulkFrame.End}; far more
     * than a link can ever carry.
     */
    static final long BYTE_COUNT_MAX = 1L << 60;

    /** Whether {@link #decode} accepts the type. It does not accept fragments, which must be reassembled first. */
    static boolean supportsFrameType(int type) {
        return (type >= HAVE && type <= HAVE_LIST) || (type >= CHUNK && type <= COMPRESSED_CHUNK);
    }

    /**
     * Decodes a frame without consuming or releasing its payload. Trailing bytes in a control frame are fields of a
     * later release, and are ignored.
     *
     * @return {@link DecodedFrame.Malformed} for an invalid frame; no exception is thrown
     */
    DecodedFrame decode(Frame frame) {
        ByteBuf in = frame.payload().duplicate();
        try {
            return read(frame.type(), in);
        } catch (IndexOutOfBoundsException e) {
            return new DecodedFrame.Malformed("frame type " + frame.type() + " is truncated: "
                    + frame.payload().readableBytes() + " bytes");
        } catch (MalformedFrameException e) {
            return new DecodedFrame.Malformed(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Encodes a control frame into a new buffer, which the caller releases.
     *
     * @param compression this node's support for compression, which is sent in a have-map
     */
    static Frame encode(BulkFrame frame, CompressionSupport compression, ByteBufAllocator allocator) {
        return new Encoder(allocator, compression).encode(frame);
    }

    private DecodedFrame read(int type, ByteBuf in) throws MalformedFrameException {
        return switch (type) {
            case HAVE_MAP -> haveMap(in);
            case HAVE -> have(in);
            case UPSTREAM -> new DecodedFrame.Control(new BulkFrame.Upstream(stripes(in, "upstream")));
            case STOPPED -> new DecodedFrame.Control(new BulkFrame.Stopped(readByteCount(in, "stopped")));
            case GRANT -> new DecodedFrame.Control(new BulkFrame.Grant(readByteCount(in, "grant")));
            case REQUEST -> new DecodedFrame.Control(new BulkFrame.Request(indexes(in, "request")));
            case PULL -> new DecodedFrame.Control(new BulkFrame.Pull(indexes(in, "pull")));
            case DECLINE -> new DecodedFrame.Control(new BulkFrame.Decline(indexes(in, "decline")));
            case HAVE_LIST -> new DecodedFrame.Control(new BulkFrame.HaveList(indexes(in, "have-list")));
            case STATUS ->
                new DecodedFrame.Control(new BulkFrame.Status(
                        stripes(in, "status"),
                        in.readBoolean(),
                        in.readBoolean(),
                        in.readBoolean(),
                        in.readBoolean(),
                        in.readBoolean()));
            case PURE_RELAY -> new DecodedFrame.Control(new BulkFrame.PureRelay());
            case END -> end(in);
            case PAGES_WANTED ->
                new DecodedFrame.Control(
                        new BulkFrame.PagesWanted(1 + readIndex(in, "page request", header.pageCount())));
            case PAGE -> page(in);
            case CHUNK -> chunk(in, false);
            case COMPRESSED_CHUNK -> chunk(in, true);
            case COMPRESSION_QUERY -> new DecodedFrame.CompressionQuery();
            case COMPRESSION_REPLY ->
                new DecodedFrame.CompressionReply(in.readBoolean() ? CompressionSupport.YES : CompressionSupport.NO);
            default -> throw new MalformedFrameException("frame type " + type + " is unknown on a bulk link");
        };
    }

    private DecodedFrame haveMap(ByteBuf in) throws MalformedFrameException {
        Bitmap chunks = readBitmap(in, "chunks", header.chunkCount());
        Bitmap pages = readBitmap(in, "pages", header.pageCount());
        CompressionSupport compression = CompressionSupport.of(in.readUnsignedByte());
        return new DecodedFrame.Control(new BulkFrame.HaveMap(chunks, pages, in.readBoolean()), compression);
    }

    private DecodedFrame have(ByteBuf in) throws MalformedFrameException {
        int first = readIndex(in, "have", header.chunkCount());
        int last = readIndex(in, "have", header.chunkCount());
        if (first > last) {
            throw new MalformedFrameException("invalid have range: chunk " + first + " to " + last);
        }
        return new DecodedFrame.Control(new BulkFrame.Have(first, last));
    }

    private static StripeSet stripes(ByteBuf in, String label) throws MalformedFrameException {
        int count = in.readUnsignedByte();
        long stripes = in.readLong();
        try {
            return new StripeSet(count, stripes);
        } catch (IllegalArgumentException e) {
            throw new MalformedFrameException(label + ": " + e.getMessage());
        }
    }

    private List<Integer> indexes(ByteBuf in, String label) throws MalformedFrameException {
        int count = in.readUnsignedShort();
        if (count == 0 || count > INDEXES_MAX) {
            throw new MalformedFrameException(
                    label + " of " + count + " chunks; the valid range is 1 to " + INDEXES_MAX);
        }
        List<Integer> indexes = new ArrayList<>(Math.min(count, in.readableBytes() / INDEX_BYTES));
        int previous = -1;
        for (int i = 0; i < count; i++) {
            int index = readIndex(in, label, header.chunkCount());
            if (index <= previous) {
                throw new MalformedFrameException(label + " is out of order: chunk " + index + " after " + previous);
            }
            indexes.add(index);
            previous = index;
        }
        return indexes;
    }

    private static DecodedFrame end(ByteBuf in) throws MalformedFrameException {
        long fileBytes = readByteCount(in, "end");
        byte[] digest = new byte[Digests.DIGEST_BYTES];
        in.readBytes(digest);
        BulkFrame.End end = new BulkFrame.End(fileBytes, HexFormat.of().formatHex(digest), in.readInt());
        if (!end.isIntact()) {
            throw new MalformedFrameException("checksum mismatch in the end-of-stream frame");
        }
        return new DecodedFrame.Control(end);
    }

    private DecodedFrame page(ByteBuf in) throws MalformedFrameException {
        int page = readIndex(in, "page", header.pageCount());
        int bytes = in.readableBytes() - PAGE_TRAILER_BYTES;
        int expected = header.pageBytes(page) + header.pageChecksumBytes(page);
        if (bytes != expected) {
            throw new MalformedFrameException("page " + page + " has " + bytes + " instead of " + expected + " bytes");
        }
        int begin = in.readerIndex() - INDEX_BYTES;
        int end = in.readerIndex() + bytes;
        if (pageChecksum(in.nioBuffer(begin, end - begin)) != in.getInt(end)) {
            throw new MalformedFrameException("page " + page + " has a checksum mismatch");
        }
        return new DecodedFrame.Page(page, header.pageBytes(page));
    }

    /**
     * Computes a page's trailing checksum, which detects bit flips in the network or in memory. Without this check, one
     * corrupt digest would make a node, and all nodes to which it relays the page, reject the valid chunk from every
     * peer.
     *
     * @param frame the encoded page, without its checksum
     */
    static int pageChecksum(ByteBuffer frame) {
        CRC32C check = new CRC32C();
        check.update(frame);
        return (int) check.getValue();
    }

    private DecodedFrame chunk(ByteBuf in, boolean compressed) throws MalformedFrameException {
        int index = readIndex(in, "chunk", header.chunkCount());
        int max = header.chunkLength(index);
        int wireBytes = in.readableBytes();
        int bytes = compressed ? in.readInt() : wireBytes;
        if (!header.allowsChunkLength(index, bytes)) {
            throw new MalformedFrameException("chunk " + index + " has " + bytes + " instead of " + max + " bytes");
        }
        if (compressed && (wireBytes >= bytes || !in.isReadable())) {
            throw new MalformedFrameException(
                    "chunk " + index + " of " + bytes + " bytes is compressed to " + in.readableBytes());
        }
        return new DecodedFrame.Chunk(index, bytes, compressed);
    }

    private static int readIndex(ByteBuf in, String label, int count) throws MalformedFrameException {
        long index = in.readUnsignedInt();
        if (index >= count) {
            throw new MalformedFrameException(label + " index " + index + " is out of range; the count is " + count);
        }
        return (int) index;
    }

    private static long readByteCount(ByteBuf in, String label) throws MalformedFrameException {
        long bytes = in.readLong();
        if (bytes < 0 || bytes > BYTE_COUNT_MAX) {
            throw new MalformedFrameException(label + " of " + Long.toUnsignedString(bytes) + " bytes is out of range");
        }
        return bytes;
    }

    private static Bitmap readBitmap(ByteBuf in, String label, int max) throws MalformedFrameException {
        long size = in.readUnsignedInt();
        if (size > max) {
            throw new MalformedFrameException("have-map of " + size + " " + label + "; the maximum is " + max);
        }
        byte[] bytes = new byte[Bitmap.bytesFor((int) size)];
        in.readBytes(bytes);
        try {
            return Bitmap.fromBytes((int) size, bytes);
        } catch (IllegalArgumentException e) {
            throw new MalformedFrameException("have-map: " + e.getMessage());
        }
    }

    /** Aborts the decoding of an invalid frame. Has no stack trace, because a peer can trigger it often. */
    private static final class MalformedFrameException extends Exception {
        private static final long serialVersionUID = 1L;

        MalformedFrameException(String reason) {
            super(reason, null, false, false);
        }
    }

    private record Encoder(ByteBufAllocator allocator, CompressionSupport compression) {
        Frame encode(BulkFrame frame) {
            // Cases are tested in order, so the most frequent come first.
            return switch (frame) {
                case BulkFrame.Have have ->
                    new Frame(HAVE, allocator.buffer(8).writeInt(have.first()).writeInt(have.last()));
                case BulkFrame.Grant grant ->
                    new Frame(GRANT, allocator.buffer(8).writeLong(grant.bytes()));
                case BulkFrame.HaveList have -> new Frame(HAVE_LIST, encodeIndexes(have.indexes()));
                case BulkFrame.Status status -> status(status);
                case BulkFrame.Pull pull -> new Frame(PULL, encodeIndexes(pull.indexes()));
                case BulkFrame.Decline decline -> new Frame(DECLINE, encodeIndexes(decline.indexes()));
                case BulkFrame.Request request -> new Frame(REQUEST, encodeIndexes(request.indexes()));
                case BulkFrame.PagesWanted wanted ->
                    new Frame(PAGES_WANTED, allocator.buffer(INDEX_BYTES).writeInt(wanted.end() - 1));
                case BulkFrame.HaveMap map -> haveMap(map);
                case BulkFrame.Upstream upstream -> new Frame(UPSTREAM, encodeStripes(upstream.stripes()));
                case BulkFrame.Stopped stopped ->
                    new Frame(STOPPED, allocator.buffer(8).writeLong(stopped.sentBytes()));
                case BulkFrame.PureRelay _ -> new Frame(PURE_RELAY, allocator.buffer(0));
                case BulkFrame.End end -> end(end);
            };
        }

        private Frame haveMap(BulkFrame.HaveMap frame) {
            byte[] chunks = frame.chunks().toBytes();
            byte[] pages = frame.pages().toBytes();
            ByteBuf payload = allocator
                    .buffer(2 * Integer.BYTES + chunks.length + pages.length + 2)
                    .writeInt(frame.chunks().size())
                    .writeBytes(chunks)
                    .writeInt(frame.pages().size())
                    .writeBytes(pages)
                    .writeByte(compression.code())
                    .writeBoolean(frame.supportsPulls());
            return new Frame(HAVE_MAP, payload);
        }

        private Frame status(BulkFrame.Status frame) {
            ByteBuf payload = encodeStripes(frame.pulled())
                    .writeBoolean(frame.serves())
                    .writeBoolean(frame.lagging())
                    .writeBoolean(frame.saturated())
                    .writeBoolean(frame.backlogged())
                    .writeBoolean(frame.lossy());
            return new Frame(STATUS, payload);
        }

        private ByteBuf encodeStripes(StripeSet set) {
            return allocator.buffer(2 * Long.BYTES).writeByte(set.count()).writeLong(set.stripes());
        }

        private ByteBuf encodeIndexes(List<Integer> indexes) {
            int count = indexes.size();
            if (count == 0 || count > INDEXES_MAX) {
                throw new IllegalArgumentException("a request must have 1 to " + INDEXES_MAX + " indexes: " + count);
            }
            ByteBuf out = allocator.buffer(2 + count * INDEX_BYTES).writeShort(count);
            indexes.forEach(out::writeInt);
            return out;
        }

        private Frame end(BulkFrame.End frame) {
            ByteBuf payload = allocator
                    .buffer(Long.BYTES + Digests.DIGEST_BYTES + Integer.BYTES)
                    .writeLong(frame.fileBytes())
                    .writeBytes(HexFormat.of().parseHex(frame.digest()))
                    .writeInt(frame.check());
            return new Frame(END, payload);
        }
    }
}
