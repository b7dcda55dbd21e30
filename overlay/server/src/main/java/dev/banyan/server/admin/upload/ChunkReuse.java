package dev.banyan.server.admin.upload;

import dev.banyan.overlay.engine.bulk.delta.ChunkSearch;
import dev.banyan.overlay.engine.bulk.disk.SourceContent;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;

/** Copies the missing chunks of an upload from an earlier version, where they may lie at any offset. Blocking; not thread-safe. */
final class ChunkReuse implements ChunkSearch.CandidateVerifier<IOException> {
    /** The search fails beyond this many false checksum matches. Each costs a SHA-256; only forgery causes many. */
    private static final int FALSE_HITS_MAX = 256;

    private final Upload upload;
    private int falseHits;

    /** The buffer that holds the last verified candidate, which starts at {@link #hitOffset}. */
    private byte[] searchBuffer = new byte[0];

    private int hitOffset;

    private ChunkReuse(Upload upload) {
        this.upload = upload;
    }

    /** Copies the chunks found in {@code base}, the earlier version, in one pass. Chunks copied before a failure remain. */
    static void copy(SourceContent base, Upload upload) throws IOException {
        ChunkIndex index = upload.description().index();
        ChunkSearch.PreviousVersion<IOException> baseReader = (position, into, from, length) -> base.read(
                position, length, Unpooled.wrappedBuffer(into, from, length).clear());
        int last = index.chunkCount() - 1;
        // The search finds only full-size chunks. The last one may be shorter, so compare it with the end of the base.
        if (last >= 0 && base.sizeBytes() >= index.length(last)) {
            byte[] tail = new byte[index.length(last)];
            baseReader.read(base.sizeBytes() - tail.length, tail, 0, tail.length);
            upload.storeIfMatches(last, tail, 0);
        }
        int[] wanted = upload.missingChunks().stream()
                .filter(chunk -> index.length(chunk) == index.chunkBytes())
                .toArray();
        long[] sums = Arrays.stream(wanted).mapToLong(index::checksums).toArray();
        ChunkSearch search = new ChunkSearch(index.chunkBytes(), wanted, sums, base.sizeBytes());
        ChunkReuse verifier = new ChunkReuse(upload);
        try {
            while (search.next(baseReader, verifier)) {
                upload.touch();
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    @Override
    public boolean verify(int chunk, byte[] bytes, int from, int length) throws IOException {
        searchBuffer = bytes;
        hitOffset = from;
        boolean digestMatches = upload.storeIfMatches(chunk, bytes, from);
        if (!digestMatches && ++falseHits > FALSE_HITS_MAX) {
            throw new IOException("the checksums of the upload do not belong to its digests");
        }
        return digestMatches;
    }

    @Override
    public void duplicate(int verified, int other) {
        try {
            upload.storeIfMatches(other, searchBuffer, hitOffset);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
