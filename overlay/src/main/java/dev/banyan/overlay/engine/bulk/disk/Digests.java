package dev.banyan.overlay.engine.bulk.disk;

import dev.banyan.overlay.base.digest.Sha256;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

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

    /** The cache key of a model hub's file that is stored in Git. Its entity tag is the ID of the blob. */
    private static final Pattern GIT_KEY = Pattern.compile("^\\S+/resolve/-/\\S+ \\d+ etag \"(\\p{XDigit}{40})\"$");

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

    /** Returns new hashers for content with this cache key or {@code git:HEX} digest; none if it states no digest. */
    public static MessageDigest[] hashersFor(String key, long contentBytes) {
        if (!digestIn(key).startsWith("git:")) {
            return key.startsWith(KEY_PREFIX) ? new MessageDigest[] {Sha256.create()} : new MessageDigest[0];
        }
        try {
            MessageDigest blob = MessageDigest.getInstance("SHA-1");
            blob.update(("blob " + contentBytes + "\0").getBytes(StandardCharsets.US_ASCII));
            // A proxy of the hub may state the SHA-1 of the bare content instead.
            return new MessageDigest[] {blob, MessageDigest.getInstance("SHA-1")};
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-1", e);
        }
    }

    private static String digestIn(String key) {
        return GIT_KEY.matcher(key).replaceFirst("git:$1").toLowerCase(Locale.ROOT);
    }

    /**
     * Compares content with the digest in its cache key.
     *
     * @param hashers as from {@link #hashersFor}, and updated with all bytes of the content; this method resets them
     * @throws StoreException if there are hashers, and none yields the digest
     */
    public static void requireMatchesKey(String key, MessageDigest... hashers) throws StoreException {
        String expected = digestIn(key);
        List<String> found = Stream.of(hashers)
                .map(hasher -> expected.split(":", 2)[0] + ":" + HexFormat.of().formatHex(hasher.digest()))
                .toList();
        if (!found.isEmpty() && !found.contains(expected)) {
            throw new StoreException(
                    StoreException.Kind.SOURCE_CHANGED,
                    "the content has the digest " + found.getFirst() + ", not " + expected);
        }
    }
}
