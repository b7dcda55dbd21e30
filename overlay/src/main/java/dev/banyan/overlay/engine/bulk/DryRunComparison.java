package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.engine.bulk.delta.ChunkSearch;
import dev.banyan.overlay.engine.bulk.disk.Destination;
import dev.banyan.overlay.engine.bulk.disk.SourceContent;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Path;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * Computes, for a dry run, how many bytes this node would have to receive if it reused its previous version. The
 * comparison looks for the new version's chunks in the previous version, first at the same offsets and then at any
 * offset, and writes nothing.
 *
 * <p>The methods block, and only one thread may call them at a time.
 */
final class DryRunComparison {
    private static final long STEP_BYTES = 1 << 20;

    private final TransferHeader header;
    private final Destination destination;
    private final Pages pages;
    private final @Nullable SourceContent previous;
    private final BitSet missing = new BitSet();
    private int nextChunk;
    private @Nullable ChunkSearch search;

    private DryRunComparison(
            TransferHeader header, Destination destination, Pages pages, @Nullable SourceContent previous) {
        this.header = header;
        this.destination = destination;
        this.pages = pages;
        this.previous = previous;
        missing.set(0, header.chunkCount());
    }

    /**
     * Creates a comparison, and opens the previous version if there is one.
     *
     * @param pages a snapshot that holds all digest pages of the new version
     * @throws StoreException if a real transfer could not store the file at its target, or the previous version cannot
     *     be opened
     */
    static DryRunComparison of(TransferHeader header, Destination destination, Pages pages) throws StoreException {
        Path target = destination.requireTarget();
        try {
            SourceContent previous = destination.previousVersion(target).orElse(null);
            return new DryRunComparison(header, destination, pages, previous);
        } catch (IOException e) {
            throw StoreException.of("inspect", target, e);
        }
    }

    /**
     * Performs the next bounded step of the comparison, and returns whether more steps remain. The search at any offset
     * ends early if no chunk has matched by the time {@link PreviousVersionSearch#shouldGiveUp} holds.
     */
    boolean compareNext() throws StoreException {
        SourceContent content = previous;
        if (content == null || missing.isEmpty()) {
            return false;
        }
        if (nextChunk < header.chunkCount()) {
            compareAtSameOffsets(content);
            return true;
        }
        ChunkSearch activeSearch = search;
        if (activeSearch == null) {
            activeSearch = PreviousVersionSearch.newChunkSearch(missing, header, pages, content.sizeBytes());
            search = activeSearch;
        }
        boolean more = activeSearch.next(
                (position, into, from, length) -> content.read(
                        position,
                        length,
                        Unpooled.wrappedBuffer(into, from, length).clear()),
                new ChunkSearch.CandidateVerifier<StoreException>() {
                    @Override
                    public boolean verify(int chunk, byte[] bytes, int from, int length) {
                        boolean matches = pages.matchesDigest(chunk, Unpooled.wrappedBuffer(bytes, from, length));
                        missing.set(chunk, !matches);
                        return matches;
                    }

                    @Override
                    public void duplicate(int verified, int other) {
                        missing.clear(other);
                    }
                });
        boolean foundNone = missing.cardinality() == header.chunkCount();
        if (more
                && !(foundNone
                        && PreviousVersionSearch.shouldGiveUp(activeSearch.searchedBytes(), content.sizeBytes()))) {
            return true;
        }
        compareLastChunk(content);
        return false;
    }

    /**
     * Compares the last chunk with the end of the previous version, where it usually matches. The search at any offset
     * looks only for full-size chunks, so it misses a shorter last chunk.
     */
    private void compareLastChunk(SourceContent content) throws StoreException {
        int last = header.chunkCount() - 1;
        int length = header.chunkLength(last);
        if (missing.get(last) && length <= content.sizeBytes()) {
            ByteBuf chunk = Unpooled.buffer(length, length);
            content.read(content.sizeBytes() - length, length, chunk);
            missing.set(last, !pages.matchesDigest(last, chunk));
        }
    }

    private void compareAtSameOffsets(SourceContent content) throws StoreException {
        ByteBuf chunk = Unpooled.buffer(header.chunkBytes(), header.chunkBytes());
        for (long comparedBytes = 0; comparedBytes < STEP_BYTES && nextChunk < header.chunkCount(); nextChunk++) {
            int length = header.chunkLength(nextChunk);
            if (header.chunkOffset(nextChunk) + length > content.sizeBytes()) {
                nextChunk = header.chunkCount();
                return;
            }
            content.read(header.chunkOffset(nextChunk), length, chunk.clear());
            missing.set(nextChunk, !pages.matchesDigest(nextChunk, chunk));
            comparedBytes += length;
        }
    }

    /**
     * Closes the previous version.
     *
     * @return the total size of the chunks that were not found
     * @throws StoreException if chunks are missing and the disk has no room for the new version
     */
    long closeAndCountMissingBytes() throws StoreException {
        if (previous != null) {
            previous.close();
        }
        if (!missing.isEmpty()) {
            destination.requireSpace();
        }
        return missing.stream().mapToLong(header::chunkLength).sum();
    }
}
