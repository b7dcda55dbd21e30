package dev.banyan.overlay.buffer;

import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;

/**
 * The buffer pools of a JVM. Thread-safe.
 *
 * <p>Neither is Netty's default, the adaptive allocator: where many received buffers are held for a while, it searches long lists of chunks.
 * With 32 nodes in a JVM, that took two thirds of the CPU time of the link threads.
 */
public final class BufferPools {
    private static final int PAGE_BYTES = 8192;
    private static final int CHUNK_ORDER = 6;
    private static final int CHUNK_BYTES = PAGE_BYTES << CHUNK_ORDER;

    /**
     * For publishers, stream logs, and links that carry no files. Each thread that allocates makes one chunk resident, so this pool's chunks have
     * 512 KiB instead of the usual 4 MiB. It does not pool larger buffers.
     */
    public static final ByteBufAllocator MESSAGES = new PooledByteBufAllocator(
            PooledByteBufAllocator.defaultPreferDirect(),
            PooledByteBufAllocator.defaultNumHeapArena(),
            PooledByteBufAllocator.defaultNumDirectArena(),
            PAGE_BYTES,
            CHUNK_ORDER,
            PooledByteBufAllocator.defaultSmallCacheSize(),
            PooledByteBufAllocator.defaultNormalCacheSize(),
            PooledByteBufAllocator.defaultUseCacheForAllThreads());

    /** For the chunks of files, and other large buffers. */
    public static final ByteBufAllocator FILES = PooledByteBufAllocator.DEFAULT;

    private BufferPools() {}

    /** Returns the pool for a buffer that has the size of a message. */
    public static ByteBufAllocator forMessage(int bytes) {
        return bytes <= CHUNK_BYTES ? MESSAGES : FILES;
    }
}
