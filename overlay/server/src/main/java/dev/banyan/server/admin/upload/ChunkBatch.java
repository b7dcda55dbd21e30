package dev.banyan.server.admin.upload;

import dev.banyan.overlay.engine.bulk.disk.SourceContent;
import dev.banyan.overlay.engine.bulk.disk.SparseFile;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/** The body of a request that carries chunks: a gzip stream in which each chunk is preceded by its number (32 bits, big-endian). */
public final class ChunkBatch {
    /** Every node accepts a batch with up to this many bytes of chunks, or with a single chunk of any valid size. */
    public static final int BASIC_CONTENT_BYTES = 1 << 20;

    /** The larger limit that a node may offer instead of {@link #BASIC_CONTENT_BYTES}, so that an upload needs fewer requests. */
    static final int CONTENT_BYTES_MAX = 4 << 20;

    /** Room for the chunk numbers, and for content that grows when it is compressed. */
    private static final int OVERHEAD_BYTES = 64 * 1024;

    /** The maximum size of an encoded batch: the largest possible chunk plus overhead. */
    public static final int ENCODED_BYTES_MAX = (int) (ChunkIndex.BYTES_MAX / ChunkIndex.CHUNKS_MAX) + OVERHEAD_BYTES;

    /** The size of the sample that decides whether a batch is compressed. Compressing incompressible content only slows the upload. */
    private static final int SAMPLE_BYTES = 4096;

    /** The fastest level that shrinks zeros by a factor of 1,000 instead of 200. */
    private static final int HOLES_LEVEL = 4;

    private ChunkBatch() {}

    /** The number of chunks in a batch of at most {@code contentBytes}; at least 1. */
    public static int chunksPerBatch(ChunkIndex index, int contentBytes) {
        return Math.max(1, Math.min(contentBytes, CONTENT_BYTES_MAX) / index.chunkBytes());
    }

    /** Reads and encodes a batch. */
    public static byte[] encode(SourceContent content, ChunkIndex index, List<Integer> chunks) throws IOException {
        ByteBuf plain = Unpooled.buffer(chunks.size() * (Integer.BYTES + index.chunkBytes()));
        for (int chunk : chunks) {
            content.read(index.offset(chunk), index.length(chunk), plain.writeInt(chunk));
        }
        int length = plain.readableBytes();
        if (SparseFile.hasHoles(plain)) {
            return gzip(plain.array(), 0, length, HOLES_LEVEL);
        }
        int sample = Math.min(length, SAMPLE_BYTES);
        boolean shrinks = gzip(plain.array(), (length - sample) / 2, sample, Deflater.BEST_SPEED).length < sample * 0.9;
        return gzip(plain.array(), 0, length, shrinks ? Deflater.BEST_SPEED : Deflater.NO_COMPRESSION);
    }

    private static byte[] gzip(byte[] data, int from, int length, int level) throws IOException {
        ByteArrayOutputStream encoded = new ByteArrayOutputStream(length + SAMPLE_BYTES);
        try (OutputStream out = new GZIPOutputStream(encoded, OVERHEAD_BYTES) {
            {
                def.setLevel(level);
            }
        }) {
            out.write(data, from, length);
        }
        return encoded.toByteArray();
    }

    /**
     * Decodes and verifies an untrusted batch. Appends its chunks to {@code into}, and returns their numbers.
     *
     * @throws UploadException if it is malformed, or a chunk does not match its digest
     */
    static List<Integer> decode(InputStream body, UploadDescription upload, ByteBuf into) {
        ChunkIndex index = upload.index();
        List<Integer> chunks = new ArrayList<>();
        byte[] data = new byte[index.chunkBytes()];
        try (InputStream in = GzipMembers.open(body, OVERHEAD_BYTES)) {
            for (byte[] head = in.readNBytes(Integer.BYTES); head.length > 0; head = in.readNBytes(Integer.BYTES)) {
                if (chunks.size() == chunksPerBatch(index, CONTENT_BYTES_MAX)) {
                    throw UploadException.invalid(
                            "the body expands to more than " + chunks.size() + " chunks; send fewer");
                }
                int number =
                        head.length < Integer.BYTES ? -1 : ByteBuffer.wrap(head).getInt();
                int length = number < 0 || number >= index.chunkCount() ? 0 : index.length(number);
                if (length == 0 || in.readNBytes(data, 0, length) < length) {
                    throw UploadException.invalid("the body has a truncated chunk, or a chunk number outside 0 to "
                            + (index.chunkCount() - 1));
                }
                if (!index.matches(number, data, 0)) {
                    throw UploadException.invalid("chunk " + number + " of " + upload.label()
                            + " does not match its digest; upload it again when it is no longer being modified");
                }
                into.writeBytes(data, 0, length);
                chunks.add(number);
            }
            return chunks;
        } catch (IOException e) {
            throw UploadException.invalid("the body is not a complete gzip stream");
        }
    }
}
