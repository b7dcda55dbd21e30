package dev.banyan.overlay.base;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;

/**
 * The buffer pools of a JVM. Thread-safe.
 *
 * <p>Neither pool uses Netty's default, the adaptive allocator, which searches long lists of chunks (blocks of pooled
 * memory) if many received buffers are held for a while. With 32 nodes in a JVM, that took two thirds of the CPU time
 * of the link threads.
 */
public final class BufferPools {
    /** The alignment of offsets, lengths and addresses in direct I/O. */
    public static final int ALIGNMENT = 4096;

    private static final int PAGE_BYTES = 8192;
    private static final int MESSAGE_CHUNK_ORDER = 6;
    private static final int MESSAGE_CHUNK_BYTES = PAGE_BYTES << MESSAGE_CHUNK_ORDER;

    /** A chunk has {@code PAGE_BYTES << order} bytes: here 16 MiB. */
    private static final int FILE_CHUNK_ORDER = 11;

    /**
     * For publishers, stream logs, and links that carry no files. Each allocating thread keeps one chunk in memory, so
     * this pool's chunks have 512 KiB instead of the usual 4 MiB. Larger buffers are not pooled.
     */
    public static final ByteBufAllocator MESSAGES =
            pool(PooledByteBufAllocator.defaultNumDirectArena(), MESSAGE_CHUNK_ORDER);

    /**
     * For file content and other large buffers. Netty frees a pool's chunk as soon as it is empty, and a new one must be mapped and
     * zeroed. To make that rare, all threads share one arena with large chunks.
     */
    public static final ByteBufAllocator FILES = pool(1, FILE_CHUNK_ORDER);

    private BufferPools() {}

    private static ByteBufAllocator pool(int arenas, int chunkOrder) {
        return new PooledByteBufAllocator(
                PooledByteBufAllocator.defaultPreferDirect(),
                arenas,
                arenas,
                PAGE_BYTES,
                chunkOrder,
                PooledByteBufAllocator.defaultSmallCacheSize(),
                PooledByteBufAllocator.defaultNormalCacheSize(),
                PooledByteBufAllocator.defaultUseCacheForAllThreads());
    }

    /** Allocates an empty buffer of fixed capacity, in which the offset {@code headerBytes} is aligned for direct I/O. */
    public static ByteBuf allocateAligned(ByteBufAllocator allocator, int bytes, int headerBytes) {
        ByteBuf memory = allocator.directBuffer(bytes + ALIGNMENT, bytes + ALIGNMENT);
        int misaligned = memory.nioBuffer(0, ALIGNMENT).alignmentOffset(headerBytes, ALIGNMENT);
        return memory.slice(ALIGNMENT - misaligned, bytes).clear();
    }

    /** Returns the pool for a message of this size. */
    public static ByteBufAllocator forMessage(int bytes) {
        return bytes <= MESSAGE_CHUNK_BYTES ? MESSAGES : FILES;
    }
}
