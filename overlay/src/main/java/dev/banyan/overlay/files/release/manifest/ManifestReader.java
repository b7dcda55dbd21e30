package dev.banyan.overlay.files.release.manifest;

import dev.banyan.overlay.engine.bulk.disk.PositionalIo;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;

/** Reads a manifest, starting at any entry that has its full path. {@link ManifestWriter} defines the format. */
public final class ManifestReader {
    /** The maximum length of a path or link target, as on Linux. */
    public static final int PATH_BYTES_MAX = 4095;

    private static final int OWNER_BYTES_MAX = 255;
    private static final int BUFFER_BYTES = 16 * 1024;
    private static final int NUMBER_BITS_MAX = 63;

    private static final ManifestEntry.Kind[] KINDS = ManifestEntry.Kind.values();

    /** Random access to the bytes of a manifest. */
    @FunctionalInterface
    public interface Bytes {
        /** Reads {@code length} bytes at {@code position} and appends them to {@code into}, which must have room. */
        void read(long position, int length, ByteBuf into) throws IOException;

        /** Returns an instance that reads a file without changing the position of its channel. */
        static Bytes of(FileChannel file) {
            return (position, length, into) -> PositionalIo.readFully(file, position, length, into);
        }
    }

    private final Bytes bytes;
    private final long end;

    /** Parsed as an array, because the checks of a {@link ByteBuf} on every byte would take most of the time. */
    private final byte[] buffer = new byte[BUFFER_BYTES];

    private int readIndex;
    private int bufferedBytes;
    private long bufferEndOffset;
    private long contentOffset;
    private long nextContentOffset;
    private String previousPath = "";

    /**
     * @param from the offset of an entry that has its full path
     * @param end the length of the manifest
     * @param contentOffset where the content of that entry begins, in bytes after the manifest
     */
    public ManifestReader(Bytes bytes, long from, long end, long contentOffset) {
        this.bytes = bytes;
        this.bufferEndOffset = from;
        this.end = end;
        this.nextContentOffset = contentOffset;
    }

    /** Reads a manifest that fills a file, without validating it first. */
    public static ManifestReader of(FileChannel manifest) throws IOException {
        return new ManifestReader(Bytes.of(manifest), 0, manifest.size(), 0);
    }

    public boolean hasNext() {
        return position() < end;
    }

    /** The offset of the next entry in the manifest. */
    long position() {
        return bufferEndOffset - bufferedBytes + readIndex;
    }

    /** Starts a block, whose first entry must have its full path instead of sharing a prefix with the previous entry. */
    void beginBlock() {
        previousPath = "";
    }

    /** The offset of the content of the entry that was read last, in bytes after the manifest. */
    public long contentOffset() {
        return contentOffset;
    }

    /** The offset of the next entry's content, in bytes after the manifest. */
    long nextContentOffset() {
        return nextContentOffset;
    }

    /** Returns the next entry, or throws {@link StoreException} if it is missing or malformed. */
    public ManifestEntry next() throws IOException {
        ManifestEntry.Kind kind = kind(readByte());
        int sharedPrefixLength = (int) readVarint(previousPath.length(), "shared length");
        String path =
                previousPath.substring(0, sharedPrefixLength) + readText(PATH_BYTES_MAX - sharedPrefixLength, "path");
        int mode = (int) readVarint(07777 + 1, "mode") - 1;
        Instant modified = readTime();
        long size = kind == ManifestEntry.Kind.FILE ? readVarint(Long.MAX_VALUE, "size") : 0;
        boolean isLink = kind == ManifestEntry.Kind.SYMBOLIC_LINK || kind == ManifestEntry.Kind.HARD_LINK;
        String target = isLink ? readText(PATH_BYTES_MAX, "target") : "";
        String owner = readText(OWNER_BYTES_MAX, "owner");
        String group = readText(OWNER_BYTES_MAX, "group");
        previousPath = path;
        contentOffset = nextContentOffset;
        nextContentOffset += size;
        if (nextContentOffset < 0) {
            throw corruptManifest("the total size of its files overflows");
        }
        return new ManifestEntry(kind, path, mode, modified, size, target, owner, group);
    }

    private static ManifestEntry.Kind kind(int number) throws StoreException {
        if (number >= KINDS.length) {
            throw corruptManifest("unknown entry type " + number);
        }
        return KINDS[number];
    }

    private Instant readTime() throws IOException {
        long zigzag = readVarint(Long.MAX_VALUE, "time");
        int nanos = (int) readVarint(999_999_999, "nanoseconds");
        try {
            return Instant.ofEpochSecond(zigzag >>> 1 ^ -(zigzag & 1), nanos);
        } catch (DateTimeException e) {
            throw corruptManifest("invalid modification time: " + e.getMessage());
        }
    }

    private String readText(int max, String field) throws IOException {
        int length = (int) readVarint(max, "length of a " + field);
        String text = "";
        while (text.length() < length) {
            fill();
            int count = Math.min(length - text.length(), bufferedBytes - readIndex);
            text = text.concat(new String(buffer, readIndex, count, StandardCharsets.ISO_8859_1));
            readIndex += count;
        }
        return text;
    }

    private long readVarint(long max, String field) throws IOException {
        long value = 0;
        for (int shift = 0; shift < NUMBER_BITS_MAX; shift += 7) {
            int next = readByte();
            value |= (next & 0x7FL) << shift;
            if (next < 0x80) {
                if (value > max) {
                    throw corruptManifest("the " + field + " " + value + " exceeds " + max);
                }
                return value;
            }
        }
        throw corruptManifest("the " + field + " is not terminated");
    }

    private int readByte() throws IOException {
        fill();
        return Byte.toUnsignedInt(buffer[readIndex++]);
    }

    private void fill() throws IOException {
        if (readIndex < bufferedBytes) {
            return;
        }
        int count = (int) Math.min(BUFFER_BYTES, end - bufferEndOffset);
        if (count <= 0) {
            throw corruptManifest("it ends in the middle of an entry");
        }
        bytes.read(bufferEndOffset, count, Unpooled.wrappedBuffer(buffer).clear());
        readIndex = 0;
        bufferedBytes = count;
        bufferEndOffset += count;
    }

    public static StoreException corruptManifest(String reason) {
        return StoreException.nameRefused("rejected the directory: its manifest is corrupt or malicious: " + reason);
    }
}
