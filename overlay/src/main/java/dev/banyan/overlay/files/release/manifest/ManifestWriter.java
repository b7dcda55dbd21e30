package dev.banyan.overlay.files.release.manifest;

import dev.banyan.overlay.base.digest.Sha256;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.HexFormat;

/**
 * Writes the manifest of a directory: the list of its files, subdirectories and links, with their metadata.
 *
 * <p>An entry consists of its kind (one byte), the length of the prefix that its path shares with the previous one, the
 * rest of the path, its mode + 1 (0 for none), the seconds and nanoseconds of its modification time, the size (of a
 * file) or the target (of a link), the owner, and the group. Texts are length-prefixed. Numbers are LEB128, and the
 * seconds are zigzag-coded. Every {@value #BLOCK_ENTRIES} entries a path is written in full, so that reading can begin
 * there.
 */
public final class ManifestWriter {
    /** The number of entries in a block. Only the first entry of a block is guaranteed to have its full path. */
    static final int BLOCK_ENTRIES = 64;

    private static final int FLUSH_BYTES = 64 * 1024;

    private final FileChannel file;
    private final ByteBuf buffer = Unpooled.buffer(FLUSH_BYTES * 2);
    private final MessageDigest digest = Sha256.create();
    private String previousPath = "";
    private long entryCount;
    private long writtenBytes;

    public ManifestWriter(FileChannel file) {
        this.file = file;
    }

    public void add(ManifestEntry entry) throws IOException {
        int prefixLength = entryCount % BLOCK_ENTRIES == 0 ? 0 : commonPrefixLength(previousPath, entry.path());
        buffer.writeByte(entry.kind().code);
        writeVarint(prefixLength);
        writeText(entry.path().substring(prefixLength));
        writeVarint(entry.mode() + 1);
        Instant modified = entry.modified();
        long seconds = modified.getEpochSecond();
        writeVarint((seconds << 1) ^ (seconds >> (Long.SIZE - 1)));
        writeVarint(modified.getNano());
        switch (entry.kind()) {
            case DIRECTORY -> {}
            case FILE -> writeVarint(entry.sizeBytes());
            case SYMBOLIC_LINK, HARD_LINK -> writeText(entry.target());
        }
        writeText(entry.owner());
        writeText(entry.group());
        previousPath = entry.path();
        entryCount++;
        if (buffer.readableBytes() >= FLUSH_BYTES) {
            flush();
        }
    }

    private static int commonPrefixLength(String one, String other) {
        int end = Math.min(one.length(), other.length());
        int at = 0;
        while (at < end && one.charAt(at) == other.charAt(at)) {
            at++;
        }
        return at;
    }

    private void writeText(String raw) {
        writeVarint(raw.length());
        buffer.writeCharSequence(raw, StandardCharsets.ISO_8859_1);
    }

    private void writeVarint(long value) {
        long rest = value;
        while ((rest & ~0x7FL) != 0) {
            buffer.writeByte((int) ((rest & 0x7F) | 0x80));
            rest >>>= 7;
        }
        buffer.writeByte((int) rest);
    }

    private void flush() throws IOException {
        ByteBuffer part = buffer.nioBuffer();
        digest.update(part.duplicate());
        while (part.hasRemaining()) {
            writtenBytes += file.write(part, writtenBytes);
        }
        buffer.clear();
    }

    /** Ends the manifest and returns its SHA-256, which is one of the two digests that identify a version. */
    public String finish() throws IOException {
        flush();
        return HexFormat.of().formatHex(digest.digest());
    }

    /** The length of the manifest in bytes; valid only after {@link #finish}. */
    public long bytes() {
        return writtenBytes;
    }
}
