package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.engine.bulk.delta.ChunkSearch;
import dev.banyan.overlay.engine.bulk.delta.ChunkSums;
import dev.banyan.overlay.engine.bulk.disk.SourceContent;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Searches the previous version of a file for chunks of the incoming version, and writes the chunks that it finds to
 * the new copy. A directory is searched as one byte sequence: its manifest, followed by the contents of its files.
 * Checksums ({@link ChunkSums}) locate the candidates, and each chunk's digest confirms the match. The methods block,
 * and only one thread may call them at a time.
 */
final class PreviousVersionSearch {
    private static final Logger LOG = LoggerFactory.getLogger(PreviousVersionSearch.class);

    /**
     * Unless the versions have turned out to be related ({@link #areVersionsRelated}), the search gives up after this many bytes, or after an
     * eighth of the previous version if that is more. The versions then probably have nothing in common, as is usual
     * for compressed archives.
     */
    private static final long GIVE_UP_BYTES = 64L << 20;

    private static final int GIVE_UP_DIVISOR = 8;
    /** The bytes of duplicate chunks that one call of {@link #next} copies, unless a single chunk is larger. */
    private static final long DUPLICATE_BYTES_PER_STEP = 1 << 20;
    /**
     * The search ends after this many consecutive read failures. If the previous version is a directory, that many
     * failures indicate that the whole directory was modified or removed, not just one file in it.
     */
    private static final int READ_FAILURES_MAX = 64;

    /**
     * A missing chunk that has the same checksums as a found chunk, and so is probably its duplicate.
     */
    private record Duplicate(int found, int missing) {}

    private final TransferHeader header;
    private final SourceContent previousVersion;

    private final TransferFile copy;
    private final Pages pages;
    private final ChunkSearch search;
    /** The index of the last chunk if it is missing and shorter than the others; otherwise -1. */
    private final int shortLastChunk;

    private final ArrayDeque<Duplicate> duplicates = new ArrayDeque<>();
    private int consecutiveReadFailures;
    private boolean areVersionsRelated;
    private boolean hasSearchEnded;

    private PreviousVersionSearch(
            TransferHeader header,
            SourceContent previousVersion,
            TransferFile copy,
            Pages pages,
            BitSet missingChunks) {
        this.header = header;
        this.previousVersion = previousVersion;
        this.copy = copy;
        this.pages = pages;
        int last = header.chunkCount() - 1;
        shortLastChunk = missingChunks.get(last) && header.chunkLength(last) < header.chunkBytes() ? last : -1;
        search = newChunkSearch(missingChunks, header, pages, previousVersion.sizeBytes());
    }

    /** Creates a search for the missing full-size chunks in a version of {@code versionBytes} bytes. */
    static ChunkSearch newChunkSearch(BitSet missingChunks, TransferHeader header, Pages pages, long versionBytes) {
        int[] chunks = missingChunks.stream()
                .filter(index -> header.chunkLength(index) == header.chunkBytes())
                .filter(index -> pages.checksumsOf(index) != ChunkSums.UNKNOWN)
                .toArray();
        long[] sums = Arrays.stream(chunks).mapToLong(pages::checksumsOf).toArray();
        return new ChunkSearch(header.chunkBytes(), chunks, sums, versionBytes);
    }

    /** Whether a search without any match has covered enough bytes to give up. */
    static boolean shouldGiveUp(long searchedBytes, long versionBytes) {
        return searchedBytes >= Math.max(GIVE_UP_BYTES, versionBytes / GIVE_UP_DIVISOR);
    }

    /**
     * Opens the previous version that {@link TransferFile#openPreviousVersion} selects; empty if there is none.
     *
     * @param pages the digests of all chunks to search for, as a snapshot that no other thread modifies
     * @param missingChunks the chunks to search for
     */
    static Optional<PreviousVersionSearch> of(
            TransferHeader header, TransferFile newCopy, Pages pages, BitSet missingChunks) throws StoreException {
        return newCopy.openPreviousVersion()
                .map(previous -> new PreviousVersionSearch(header, previous, newCopy, pages, missingChunks));
    }

    /** Whether the search has ended and all duplicates have been copied. */
    boolean isOver() {
        return hasSearchEnded && duplicates.isEmpty();
    }

    /**
     * Whether the search has found a chunk which suggests that the two versions are related. A chunk that consists of
     * one repeated byte does not count, because any file may contain it.
     */
    boolean areVersionsRelated() {
        return areVersionsRelated;
    }

    /**
     * Searches the next range of the previous version. If duplicates of found chunks are waiting to be written, writes
     * those instead.
     *
     * @return the chunks that were found and written to the new copy
     */
    BitSet next() throws StoreException {
        BitSet found = new BitSet();
        if (duplicates.isEmpty()) {
            searchNextRange(found);
        } else {
            writeDuplicates(found);
        }
        return found;
    }

    private void searchNextRange(BitSet found) throws StoreException {
        boolean more = search.next(this::read, new ChunkSearch.CandidateVerifier<StoreException>() {
            @Override
            public boolean verify(int chunk, byte[] bytes, int from, int length) throws StoreException {
                boolean verified = storeIfValid(chunk, Unpooled.wrappedBuffer(bytes, from, length));
                if (verified) {
                    found.set(chunk);
                    areVersionsRelated |=
                            Arrays.mismatch(bytes, from, from + length - 1, bytes, from + 1, from + length) >= 0;
                }
                return verified;
            }

            @Override
            public void duplicate(int verified, int missing) {
                duplicates.add(new Duplicate(verified, missing));
            }
        });
        boolean givesUp = !areVersionsRelated && shouldGiveUp(search.searchedBytes(), previousVersion.sizeBytes());
        hasSearchEnded = !more || givesUp || consecutiveReadFailures >= READ_FAILURES_MAX;
        if (hasSearchEnded && areVersionsRelated && shortLastChunk >= 0) {
            compareLastChunk(found);
        }
    }

    /** Writes only one batch of the duplicates, because a disk image may contain thousands of identical chunks. */
    private void writeDuplicates(BitSet found) throws StoreException {
        ByteBuf content = Unpooled.buffer(header.chunkBytes(), header.chunkBytes());
        long remainingBytes = DUPLICATE_BYTES_PER_STEP;
        int bufferedChunk = -1;
        for (Duplicate next = duplicates.poll(); next != null; next = remainingBytes > 0 ? duplicates.poll() : null) {
            if (bufferedChunk != next.found()) {
                copy.open().read(header.chunkOffset(next.found()), header.chunkBytes(), content.clear());
                bufferedChunk = next.found();
            }
            if (storeIfValid(next.missing(), content)) {
                found.set(next.missing());
            }
            remainingBytes -= header.chunkBytes();
        }
    }

    private boolean storeIfValid(int index, ByteBuf content) throws StoreException {
        if (!pages.matchesDigest(index, content)) {
            return false;
        }
        copy.storeContent(index, content, () -> pages.digests(header.pageOf(index)));
        return true;
    }

    /**
     * Compares the short last chunk with the end of the previous version, because the search itself finds only
     * full-size chunks. Called when the search ends, and only if {@link #areVersionsRelated} is true.
     */
    private void compareLastChunk(BitSet found) throws StoreException {
        int length = header.chunkLength(shortLastChunk);
        if (length <= previousVersion.sizeBytes()) {
            ByteBuf content = Unpooled.buffer(length, length);
            previousVersion.read(previousVersion.sizeBytes() - length, length, content);
            found.set(shortLastChunk, storeIfValid(shortLastChunk, content));
        }
    }

    /**
     * Reads a range, and substitutes zeros if the read fails, so that the search continues. The previous version may be
     * a directory in which one file was modified while the others are still usable.
     */
    private void read(long position, byte[] into, int from, int length) {
        try {
            previousVersion.read(
                    position, length, Unpooled.wrappedBuffer(into, from, length).clear());
            consecutiveReadFailures = 0;
        } catch (StoreException e) {
            LOG.debug(
                    "skipping {} bytes at offset {} of the previous version of {}",
                    length,
                    position,
                    header.fileName(),
                    e);
            Arrays.fill(into, from, from + length, (byte) 0);
            consecutiveReadFailures++;
        }
    }

    void close() throws StoreException {
        previousVersion.close();
    }
}
