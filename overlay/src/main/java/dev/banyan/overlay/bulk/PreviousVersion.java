package dev.banyan.overlay.bulk;

import dev.banyan.overlay.bulk.delta.ChunkSearch;
import dev.banyan.overlay.bulk.delta.ChunkSums;
import dev.banyan.overlay.bulk.disk.SourceContent;
import dev.banyan.overlay.bulk.disk.StoreException;
import dev.banyan.overlay.bulk.transfer.TransferHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The previous version of a file during a delta transfer. Chunks that are found in it are written to the new copy. Blocking; one thread of
 * the disk pool at a time.
 */
final class PreviousVersion {
    private static final Logger LOG = LoggerFactory.getLogger(PreviousVersion.class);

    /** After so much without a hit the two have nothing in common, as with compressed archives; or after an eighth, if that is more. */
    private static final long IN_VAIN_BYTES = 64L << 20;

    private static final int IN_VAIN_PART = 8;
    /** Bytes of chunks that are alike and are copied in one go, or a single chunk. */
    private static final long COPY_BYTES = 1 << 20;
    /** A file that cannot be read so often in a row was changed as a whole. */
    private static final int UNREADABLE_MAX = 64;

    /** A chunk that is like one that was found. */
    private record Copy(int found, int other) {}

    private final TransferHeader header;
    private final SourceContent file;
    private final TransferFile copy;
    private final Pages pages;
    private final ChunkSearch search;
    /** The last chunk if it is lacking and shorter than others, else -1. */
    private final int shorter;

    private final ArrayDeque<Copy> copies = new ArrayDeque<>();
    private int unreadable;
    private boolean alike;
    private boolean searched;

    private PreviousVersion(TransferHeader header, SourceContent file, TransferFile copy, Pages pages, BitSet lacking) {
        this.header = header;
        this.file = file;
        this.copy = copy;
        this.pages = pages;
        int last = header.chunkCount() - 1;
        shorter = lacking.get(last) && header.chunkLength(last) < header.chunkBytes() ? last : -1;
        search = searchFor(lacking, header, pages, file.sizeBytes());
    }

    /** Looks for whole chunks in a version of so many bytes. */
    static ChunkSearch searchFor(BitSet lacking, TransferHeader header, Pages pages, long versionBytes) {
        int[] chunks = lacking.stream()
                .filter(index -> header.chunkLength(index) == header.chunkBytes())
                .filter(index -> pages.sumsOf(index) != ChunkSums.UNKNOWN)
                .toArray();
        long[] sums = new long[chunks.length];
        for (int entry = 0; entry < chunks.length; entry++) {
            sums[entry] = pages.sumsOf(chunks[entry]);
        }
        return new ChunkSearch(header.chunkBytes(), chunks, sums, versionBytes);
    }

    /** Whether so much was searched without a hit that the two have nothing in common. */
    static boolean isInVain(long searchedBytes, long versionBytes) {
        return searchedBytes >= Math.max(IN_VAIN_BYTES, versionBytes / IN_VAIN_PART);
    }

    /**
     * Opens what has the name now; empty if nothing has.
     *
     * @param pages hold the digests of all chunks that are looked for; for this alone
     * @param lacking the chunks that are looked for
     */
    static Optional<PreviousVersion> of(TransferHeader header, TransferFile file, Pages pages, BitSet lacking)
            throws StoreException {
        return file.previous().map(previous -> new PreviousVersion(header, previous, file, pages, lacking));
    }

    /** Whether all was gone through that may hold anything. */
    boolean isOver() {
        return searched && copies.isEmpty();
    }

    /** Whether it has something of the new file that not every file may have, as one byte over and over. */
    boolean isAlike() {
        return alike;
    }

    /**
     * Goes through the next piece of it.
     *
     * @return the chunks that were found, which are in the new file now
     */
    BitSet next() throws StoreException {
        BitSet found = new BitSet();
        if (copies.isEmpty()) {
            search(found);
        } else {
            copy(found);
        }
        return found;
    }

    private void search(BitSet found) throws StoreException {
        boolean more = search.next(this::read, new ChunkSearch.Hit<StoreException>() {
            @Override
            public boolean isRight(int chunk, byte[] bytes, int from, int length) throws StoreException {
                boolean right = isTaken(chunk, Unpooled.wrappedBuffer(bytes, from, length));
                if (right) {
                    found.set(chunk);
                    alike |= Arrays.mismatch(bytes, from, from + length - 1, bytes, from + 1, from + length) >= 0;
                }
                return right;
            }

            @Override
            public void alike(int right, int other) {
                copies.add(new Copy(right, other));
            }
        });
        boolean inVain = !alike && isInVain(search.searchedBytes(), file.sizeBytes());
        searched = !more || inVain || unreadable >= UNREADABLE_MAX;
        if (searched && alike && shorter >= 0) {
            lookAtTheEnd(found);
        }
    }

    /** A disk image may hold thousands of the same chunk. */
    private void copy(BitSet found) throws StoreException {
        ByteBuf content = Unpooled.buffer(header.chunkBytes(), header.chunkBytes());
        long room = COPY_BYTES;
        int held = -1;
        for (Copy next = copies.poll(); next != null; next = room > 0 ? copies.poll() : null) {
            if (held != next.found()) {
                copy.open().read(header.chunkOffset(next.found()), header.chunkBytes(), content.clear());
                held = next.found();
            }
            if (isTaken(next.other(), content)) {
                found.set(next.other());
            }
            room -= header.chunkBytes();
        }
    }

    private boolean isTaken(int index, ByteBuf content) throws StoreException {
        if (!pages.isRight(index, content)) {
            return false;
        }
        copy.storeContent(index, content, () -> pages.digests(header.pageOf(index)));
        return true;
    }

    /** The last chunk, which is shorter than the window of the search, usually matches the end of the previous version. */
    private void lookAtTheEnd(BitSet found) throws StoreException {
        int length = header.chunkLength(shorter);
        if (length <= file.sizeBytes()) {
            ByteBuf content = Unpooled.buffer(length, length);
            file.read(file.sizeBytes() - length, length, content);
            found.set(shorter, isTaken(shorter, content));
        }
    }

    /** Somebody may have changed a file of a directory since it came; the others are of use all the same. */
    private void read(long position, byte[] into, int from, int length) {
        try {
            file.read(
                    position, length, Unpooled.wrappedBuffer(into, from, length).clear());
            unreadable = 0;
        } catch (StoreException e) {
            LOG.debug(
                    "skipping {} bytes at offset {} of the previous version of {}",
                    length,
                    position,
                    header.fileName(),
                    e);
            Arrays.fill(into, from, from + length, (byte) 0);
            unreadable++;
        }
    }

    /** Closes the file. @return nothing of interest */
    boolean close() throws StoreException {
        file.close();
        return true;
    }
}
