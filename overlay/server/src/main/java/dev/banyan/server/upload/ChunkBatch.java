package dev.banyan.server.upload;

import dev.banyan.overlay.bulk.disk.SourceContent;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/** The body of a request that carries chunks: a gzip stream in which each chunk follows its number, as four big-endian bytes. */
public final class ChunkBatch {
    /** A batch has at most this many bytes of chunks, or a single chunk. */
    private static final int CONTENT_BYTES = 1 << 20;

    /** For the numbers, and for content that grows when it is compressed. */
    private static final int OVERHEAD_BYTES = 64 * 1024;

    /** The limit of an encoded batch, which the largest chunk determines. */
    public static final int BYTES_MAX = (int) (ChunkIndex.BYTES_MAX / ChunkIndex.CHUNKS_MAX) + OVERHEAD_BYTES;

    /** Compressing content that does not shrink would only limit the upload rate. */
    private static final int SAMPLE_BYTES = 4096;

    /** Receives a chunk that is not verified yet, which starts at {@code from}. */
    interface Sink {
        void accept(int chunk, byte[] data, int from) throws IOException;
    }

    private ChunkBatch() {}

    private static int chunksMax(ChunkIndex index) {
        return Math.max(1, CONTENT_BYTES / index.chunkBytes());
    }

    /** Divides chunks into batches. */
    public static List<List<Integer>> divide(ChunkIndex index, BitSet chunks) {
        List<Integer> all = chunks.stream().boxed().toList();
        List<List<Integer>> batches = new ArrayList<>();
        for (int from = 0; from < all.size(); from += chunksMax(index)) {
            batches.add(all.subList(from, Math.min(all.size(), from + chunksMax(index))));
        }
        return batches;
    }

    /** Reads and encodes one of the batches of {@link #divide}. */
    public static byte[] encode(SourceContent content, ChunkIndex index, List<Integer> chunks) throws IOException {
        ByteBuf plain = Unpooled.buffer(chunks.size() * (Integer.BYTES + index.chunkBytes()));
        for (int chunk : chunks) {
            content.read(index.offset(chunk), index.length(chunk), plain.writeInt(chunk));
        }
        int length = plain.readableBytes();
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
     * Decodes an untrusted batch.
     *
     * @throws UploadException if it is malformed
     * @throws IOException if the sink fails
     */
    static void decode(InputStream body, ChunkIndex index, Sink sink) throws IOException {
        ByteBuffer plain = gunzip(body, chunksMax(index) * (Integer.BYTES + index.chunkBytes()));
        while (plain.hasRemaining()) {
            int chunk = plain.remaining() < Integer.BYTES ? -1 : plain.getInt();
            if (chunk < 0 || chunk >= index.count() || plain.remaining() < index.length(chunk)) {
                throw UploadException.invalid(
                        "the body has a truncated chunk, or a chunk number outside 0 to " + (index.count() - 1));
            }
            sink.accept(chunk, plain.array(), plain.arrayOffset() + plain.position());
            plain.position(plain.position() + index.length(chunk));
        }
    }

    private static ByteBuffer gunzip(InputStream body, int bytesMax) {
        try (InputStream in = GzipMembers.open(body, OVERHEAD_BYTES)) {
            byte[] plain = new byte[bytesMax];
            int length = in.readNBytes(plain, 0, bytesMax);
            if (in.read() >= 0) {
                throw UploadException.invalid(
                        "the body expands to more than " + bytesMax + " bytes; send fewer chunks");
            }
            return ByteBuffer.wrap(plain, 0, length);
        } catch (IOException e) {
            throw UploadException.invalid("the body is not a complete gzip stream");
        }
    }
}
