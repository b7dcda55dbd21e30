package dev.banyan.overlay.engine.bulk;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdException;
import com.github.luben.zstd.util.Native;
import java.nio.ByteBuffer;

/**
 * Wraps zstd-jni. No other class refers to that library, because it may be missing from the class path. All buffers
 * must be direct. The methods may be called from any thread.
 */
final class ZstdLibrary {
    private static final int LEVEL = 3;

    /** Finds little but long runs, at several GB/s. */
    private static final int HOLES_LEVEL = -200;

    private ZstdLibrary() {}

    /** Unpacks the native library to a temporary file, loads it and deletes that file. */
    static void load() {
        Native.load();
    }

    /** The output buffer size that {@link #compress} needs. */
    static int maxCompressedBytes(int plainBytes) {
        return (int) Zstd.compressBound(plainBytes);
    }

    /** Compresses {@code plain} into {@code into}, and returns the compressed length. */
    static int compress(ByteBuffer plain, ByteBuffer into, boolean onlyHoles) {
        return Zstd.compress(into, plain, onlyHoles ? HOLES_LEVEL : LEVEL);
    }

    /**
     * Decompresses {@code compressed} into {@code into}, and returns whether the data is valid and the result fills
     * {@code into} exactly. This method allocates no zstd window buffer, so hostile data cannot force a large
     * allocation.
     */
    static boolean decompress(ByteBuffer compressed, ByteBuffer into) {
        int expected = into.remaining();
        try {
            return Zstd.decompress(into, compressed) == expected;
        } catch (ZstdException e) {
            return false;
        }
    }
}
