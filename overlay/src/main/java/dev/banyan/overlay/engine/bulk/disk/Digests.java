package dev.banyan.overlay.engine.bulk.disk;

import dev.banyan.overlay.base.digest.Sha256;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * SHA-256 digests of chunks and files. Each chunk has a digest. The digest of a file is the SHA-256 of all its chunk
 * digests in order, so computing it does not hash the content a second time.
 *
 * <p>Thread-safe. Each calling thread gets its own {@link MessageDigest}, so use this class from few threads: the
 * threads for disk I/O and the event loops.
 */
public final class Digests {
    /** The prefix of a cache key that identifies content by its SHA-256, which follows in hexadecimal. */
    public static final String KEY_PREFIX = Sha256.PREFIX;

    public static final int DIGEST_BYTES = 32;

    private static final int TOKEN_BYTES = 8;

    private static final ThreadLocal<MessageDigest> SHA_256 = ThreadLocal.withInitial(Sha256::create);

    /**
     * The JDK hashes only arrays, and would copy a direct buffer 4 KiB at a time. This array allows larger copies, and
     * still fits the CPU's first-level cache.
     */
    private static final ThreadLocal<byte[]> COPY_BUFFER = ThreadLocal.withInitial(() -> new byte[32 << 10]);

    /** The digests of chunks of zeros, by length. Only powers of two are kept, which bounds their number. */
    private static final Map<Integer, byte[]> OF_ZEROS = new ConcurrentHashMap<>();

    private Digests() {}

    /** Returns the SHA-256 of the readable bytes, without changing the buffer's reader or writer index. */
    public static byte[] ofChunk(ByteBuf bytes) {
        return SparseFile.isHole(bytes) ? ofZeros(bytes.readableBytes()) : compute(bytes);
    }

    /** Returns the SHA-256 of {@code length} zeros. */
    public static byte[] ofZeros(int length) {
        Function<Integer, byte[]> hash = bytes -> compute(Unpooled.wrappedBuffer(new byte[bytes]));
        return Integer.bitCount(length) == 1
                ? OF_ZEROS.computeIfAbsent(length, hash).clone()
                : hash.apply(length);
    }

    private static byte[] compute(ByteBuf bytes) {
        MessageDigest digest = SHA_256.get();
        byte[] copyBuffer = COPY_BUFFER.get();
        // Do not use internalNioBuffer here: its result is shared with an event loop that may be writing the same chunk
        // to a socket.
        for (ByteBuffer part : bytes.nioBuffers()) {
            while (part.hasRemaining()) {
                int length = Math.min(copyBuffer.length, part.remaining());
                part.get(copyBuffer, 0, length);
                digest.update(copyBuffer, 0, length);
            }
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

    /** Hashes arbitrary text to 16 hexadecimal digits, for use in a file name. */
    public static String fileNameToken(String text) {
        return HexFormat.of().formatHex(ofAll(List.of(text.getBytes(StandardCharsets.UTF_8))), 0, TOKEN_BYTES);
    }

    /**
     * Compares the digest of content with the digest in its cache key.
     *
     * @param key starts with {@link #KEY_PREFIX}
     * @param contentDigest a digest that has been updated with all bytes of the content; this method resets it
     * @throws StoreException if the digests differ
     */
    public static void requireMatchesKey(String key, MessageDigest contentDigest) throws StoreException {
        String found = Sha256.formatDigest(contentDigest.digest());
        if (!found.equalsIgnoreCase(key)) {
            throw new StoreException(
                    StoreException.Kind.SOURCE_CHANGED, "the content has the digest " + found + ", not " + key);
        }
    }
}
