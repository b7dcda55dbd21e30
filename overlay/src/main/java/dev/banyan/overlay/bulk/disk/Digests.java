package dev.banyan.overlay.bulk.disk;

import dev.banyan.overlay.digest.Sha256;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;

/**
 * SHA-256 as Banyan uses it: one digest per chunk; pages of chunk digests one after the other; the digest of a file is
 * the SHA-256 over the digests of all its chunks in order, so no byte of it is hashed twice.
 *
 * <p>Any thread; each thread has a {@link MessageDigest} of its own, so callers should be few: the disk pool and event loops.
 */
public final class Digests {
    /** How the key of some content begins if it is the SHA-256 of the content, in hexadecimal digits. */
    public static final String KEY = Sha256.PREFIX;

    /** Length of one digest. */
    public static final int DIGEST_BYTES = 32;

    private static final int TOKEN_BYTES = 8;

    private static final ThreadLocal<MessageDigest> SHA_256 = ThreadLocal.withInitial(Sha256::create);

    private Digests() {}

    /**
     * SHA-256 over the readable bytes; indices stay as they are. The JDK copies a direct buffer into the heap in steps
     * of 4 KiB, which stay in the first-level cache and cost 1 to 5 percent (measured), less than a copy of our own would.
     */
    public static byte[] ofChunk(ByteBuf bytes) {
        MessageDigest digest = SHA_256.get();
        // Not internalNioBuffer: that one is shared with the event loop that may be writing the same chunk to a socket.
        for (ByteBuffer part : bytes.nioBuffers()) {
            digest.update(part);
        }
        return digest.digest();
    }

    /** SHA-256 over several arrays in order: the digest of a file from the digests of its chunks. */
    public static byte[] ofAll(Iterable<byte[]> parts) {
        MessageDigest digest = SHA_256.get();
        for (byte[] part : parts) {
            digest.update(part);
        }
        return digest.digest();
    }

    /** Sixteen hexadecimal digits that stand for a text of any length and any characters in the name of a file. */
    public static String token(String text) {
        return HexFormat.of().formatHex(ofAll(List.of(text.getBytes(StandardCharsets.UTF_8))), 0, TOKEN_BYTES);
    }

    /**
     * Compares content with the digest in its key.
     *
     * @param key starts with {@link #KEY}
     * @param content updated with all bytes; it is reset
     * @throws StoreException if they differ
     */
    public static void requireKey(String key, MessageDigest content) throws StoreException {
        String found = Sha256.text(content.digest());
        if (!found.equalsIgnoreCase(key)) {
            // Nodes of earlier releases recognize wrong content by the first five words.
            throw new StoreException(
                    StoreException.Kind.SOURCE_CHANGED, "what came has the digest " + found + ", not " + key);
        }
    }
}
