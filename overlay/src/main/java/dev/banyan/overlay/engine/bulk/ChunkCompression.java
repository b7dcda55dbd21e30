package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.base.platform.NativeLibraries;
import dev.banyan.overlay.engine.bulk.disk.SparseFile;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compresses and decompresses the frames that carry the chunks of a file. An uncompressed frame is {@code u32 chunk
 * index, data}. A compressed frame is {@code u32 chunk index, u32 uncompressed length, zstd frame}. Thread-safe.
 */
final class ChunkCompression {
    private static final Logger LOG = LoggerFactory.getLogger(ChunkCompression.class);
    private static final int HEADER_BYTES = BulkCodec.INDEX_BYTES + Integer.BYTES;

    /** A chunk is sent uncompressed unless compression saves at least {@code 1 / MIN_SAVING_DIVISOR} of its size. */
    private static final int MIN_SAVING_DIVISOR = 16;

    private static volatile CompressionSupport support = CompressionSupport.UNKNOWN;

    private ChunkCompression() {}

    /**
     * Whether the zstd library works in this process; {@link CompressionSupport#UNKNOWN} until {@link #loadLibrary} has run.
     */
    static CompressionSupport support() {
        return support;
    }

    /** Loads the zstd library, and returns whether it works. Blocks until the first call has finished loading. */
    static synchronized CompressionSupport loadLibrary() {
        if (support == CompressionSupport.UNKNOWN) {
            try {
                NativeLibraries.load("ZstdTempFolder", ZstdLibrary::load);
                support = CompressionSupport.YES;
            } catch (NoClassDefFoundError e) {
                LOG.info("transfers are not compressed: com.github.luben:zstd-jni is not on the class path");
                support = CompressionSupport.NO;
            } catch (IOException | LinkageError e) {
                LOG.warn("transfers are not compressed, because zstd is unavailable: {}", e.getMessage());
                support = CompressionSupport.NO;
            }
        }
        return support;
    }

    /**
     * Compresses a chunk frame into a new buffer; empty if that saves too few bytes or zstd is unavailable. May block.
     *
     * @param onlyHoles whether to spend no time on anything but runs of zeros, because the link is fast
     */
    static Optional<ByteBuf> compress(ByteBuf frame, boolean onlyHoles, ByteBufAllocator allocator) {
        if (loadLibrary() == CompressionSupport.NO) {
            return Optional.empty();
        }
        int plainBytes = frame.readableBytes() - BulkCodec.INDEX_BYTES;
        // The fast level would leave 200 bytes of every 128 KiB of a hole, which adds up over a large file.
        boolean isFast = onlyHoles && !SparseFile.isHole(TransferFile.content(frame));
        ByteBuf scratch = allocator.directBuffer(ZstdLibrary.maxCompressedBytes(plainBytes));
        try {
            int bytes = withContiguousDirectBuffer(
                    TransferFile.content(frame),
                    allocator,
                    plain -> ZstdLibrary.compress(plain, scratch.nioBuffer(0, scratch.capacity()), isFast));
            if (HEADER_BYTES + bytes >= frame.readableBytes() - plainBytes / MIN_SAVING_DIVISOR) {
                return Optional.empty();
            }
            return Optional.of(allocator
                    .directBuffer(HEADER_BYTES + bytes)
                    .writeInt(frame.getInt(frame.readerIndex()))
                    .writeInt(plainBytes)
                    .writeBytes(scratch, 0, bytes));
        } finally {
            scratch.release();
        }
    }

    /**
     * Allocates the uncompressed frame that {@link #decompress} fills. {@link BulkCodec} must have validated the length
     * that the compressed frame declares.
     */
    static ByteBuf allocatePlain(ByteBuf compressed, ByteBufAllocator allocator) {
        int bytes = BulkCodec.INDEX_BYTES + compressed.getInt(compressed.readerIndex() + BulkCodec.INDEX_BYTES);
        return allocator
                .directBuffer(bytes, bytes)
                .writeInt(compressed.getInt(compressed.readerIndex()))
                .writerIndex(bytes);
    }

    /**
     * Decompresses a chunk into {@code plain}. Returns false if the data is invalid or does not have the declared
     * length.
     */
    static boolean decompress(ByteBuf compressed, ByteBuf plain) {
        return withContiguousDirectBuffer(
                compressed.slice().skipBytes(HEADER_BYTES),
                plain.alloc(),
                data -> ZstdLibrary.decompress(data, TransferFile.content(plain).nioBuffer()));
    }

    private static <T> T withContiguousDirectBuffer(
            ByteBuf bytes, ByteBufAllocator allocator, Function<ByteBuffer, T> use) {
        if (bytes.isDirect() && bytes.nioBufferCount() == 1) {
            return use.apply(bytes.nioBuffer());
        }
        ByteBuf copy = allocator.directBuffer(bytes.readableBytes());
        try {
            return use.apply(copy.writeBytes(bytes).nioBuffer());
        } finally {
            copy.release();
        }
    }
}
