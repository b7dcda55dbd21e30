package dev.banyan.overlay.bulk;

import dev.banyan.overlay.bulk.coordinator.InlineContent;
import dev.banyan.overlay.bulk.disk.ExistingFile;
import dev.banyan.overlay.bulk.disk.IncomingFile;
import dev.banyan.overlay.bulk.disk.PartialCopy;
import dev.banyan.overlay.bulk.disk.StoreException;
import dev.banyan.overlay.bulk.transfer.Bitmap;
import dev.banyan.overlay.bulk.transfer.TransferCore;
import dev.banyan.overlay.bulk.transfer.TransferHeader;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes up what is there of the copy from before: reads back and hashes what is claimed, and tells the core what is right. Nothing that is
 * claimed is believed.
 *
 * <p>At the beginning that is what an earlier life of this node had of this very transfer; a page of which no chunk is right is fetched
 * again, for it may be the page that is wrong. What an earlier transfer of the file left is looked at as the pages of this one come, since
 * only they say what is in the file now. So is, where nothing unfinished is there, the file that has the name already; with the first chunk
 * that differs it is another one, whose begin is copied into the new file. The core takes no chunk that may be here before it is compared.
 *
 * <p>One piece at a time, so that the node's other transfers get their share of the disk pool and the end of this one waits
 * for one piece at most. Used on the transfer's event loop only.
 */
final class Recovery {
    private static final Logger LOG = LoggerFactory.getLogger(Recovery.class);

    /** Bytes read back in one task of the disk pool, or a single chunk. What is found is told after each: it may be on its way. */
    private static final long PIECE_BYTES = 256 * 1024;

    private TransferHeader header;
    private final TransferFile file;
    private final DiskQueue disk;
    private final Pages pages;
    private final TransferMeter meter;
    private final IntPredicate lacks;
    private final Consumer<TransferCore.Call> calls;
    /** Claimed chunks whose pages are held. */
    private final BitSet toCheck = new BitSet();
    /** Claimed chunks whose pages are yet to come. */
    private final BitSet waiting = new BitSet();
    /** Those that were right at the beginning. */
    private final BitSet right = new BitSet();

    private int checkedChunks;
    /** What an earlier transfer left; 0 when nothing more is to be said of it. */
    private long leftBytes;

    private long foundBytes;
    private boolean begun;
    private boolean checking;
    private boolean cancelled;
    /** What is checked is the file that has the name already, and nothing of it has been wrong yet. */
    private boolean comparing;
    /** That file, of which some may have to be copied; null if there was none. */
    private @Nullable ExistingFile existing;
    /** The file is a stream, and its end is known. */
    private boolean streamEnded;

    private boolean copying;
    private Runnable afterCopy = () -> {};
    private final DeltaTransfer reuse;
    private final PatchRestore patch;
    private boolean hasPrevious;

    /** @param lacks whether the core waits for a chunk that has not come yet */
    Recovery(PatchRestore.Wiring parts, TransferMeter meter, IntPredicate lacks) {
        this.header = parts.runner().header();
        this.file = parts.file();
        this.disk = parts.disk();
        this.pages = parts.pages();
        this.meter = meter;
        this.lacks = lacks;
        this.calls = parts.runner()::handle;
        IntPredicate isMissing = index -> lacks.test(index) && !right.get(index);
        this.reuse = new DeltaTransfer(header, file, disk, pages, isMissing, this::tellFound, this::tell);
        this.patch = new PatchRestore(parts, isMissing, this::tellFound, this::continueWithoutPatch);
    }

    /** Begins; the core hears {@link TransferCore#recovered} or {@link TransferCore#storeFailed} in the end, unless this is cancelled. */
    void begin() {
        disk.run(file::open, this::opened, this::failed);
    }

    /** Begins as {@link #begin} does, with all of the file at hand: what was there is overwritten. */
    void fill(InlineContent content) {
        disk.run(
                () -> file.fill(content.bytes(), pages),
                page -> {
                    pages.keep(0, page);
                    meter.came(header.fileBytes(), header.chunkCount());
                    tellRecovered(Bitmap.all(header.chunkCount()), Bitmap.all(header.pageCount()));
                },
                this::failed);
    }

    /** The end of the stream is known: what was claimed behind it is none of it. */
    void endsAt(TransferHeader exact) {
        header = exact;
        streamEnded = true;
        List.of(waiting, toCheck, right).forEach(this::clearBehindTheEnd);
        compareLength();
    }

    /** A file that has the name already may be longer or shorter than the stream, and its begin right all the same. */
    private void compareLength() {
        if (streamEnded && existing != null) {
            existing.endsAt(header.fileBytes());
        }
    }

    private void clearBehindTheEnd(BitSet chunks) {
        chunks.clear(header.chunkCount(), Math.max(header.chunkCount(), chunks.length()));
    }

    /** A page has come and is held: the core hears {@link TransferCore#chunksFound} for what an earlier transfer left of it, if that is right. */
    void pageCame(int page) {
        if (release(page) && !checking) {
            checkNext();
        }
        patch.pageCame();
        reuse.pageCame();
    }

    /** Looks at nothing more and tells nothing. */
    void cancel() {
        cancelled = true;
        abandon();
    }

    /** The file is given up: what may be here is of no use any more. */
    void abandon() {
        patch.cancel();
        reuse.cancel();
    }

    /** Does it when all that was found is in the file that is to be finished. */
    void whenInPlace(Runnable action) {
        patch.stop(() -> reuse.stop(() -> whenCopied(action)));
    }

    private void whenCopied(Runnable action) {
        if (existing == null) {
            action.run();
        } else if (copying) {
            afterCopy = () -> whenCopied(action);
        } else {
            afterCopy = action;
            copyNext();
        }
    }

    private void opened(IncomingFile receiving) {
        hasPrevious = receiving.hasPrevious();
        receiving.earlier().ifPresent(this::takeUp);
        receiving.existing().ifPresent(this::compare);
        tellWhatMayBeHere();
        checkNext();
    }

    private void compare(ExistingFile previous) {
        existing = previous;
        comparing = true;
        waiting.set(0, previous.chunkCount());
        clearBehindTheEnd(waiting);
        leftBytes = previous.sizeBytes();
        compareLength();
    }

    /** Tells the core which chunks are claimed and not compared yet. */
    private void tellWhatMayBeHere() {
        BitSet left = (BitSet) waiting.clone();
        left.or(toCheck);
        Bitmap chunks = Bitmap.of(header.chunkCount(), left);
        tell((core, now) -> core.mayHave(now, chunks));
    }

    private void takeUp(PartialCopy earlier) {
        waiting.or(earlier.claimed());
        // What was left of a stream may be longer than the one that comes.
        clearBehindTheEnd(waiting);
        earlier.pages().headMap(header.pageCount()).forEach((page, digests) -> {
            pages.keep(page, pages.frameOf(page, digests));
            release(page);
        });
        leftBytes = bytesOf(waiting);
    }

    /** The page is held: what is claimed of it can be checked. @return whether anything is */
    private boolean release(int page) {
        int first = header.firstChunk(page);
        int end = first + header.pageChunks(page);
        BitSet claimed = waiting.get(first, end);
        claimed.stream().forEach(offset -> toCheck.set(first + offset));
        waiting.clear(first, end);
        return !claimed.isEmpty();
    }

    private void checkNext() {
        if (cancelled) {
            return;
        }
        Map<Integer, Pages.ChunkCheck> piece = nextPiece();
        checking = !piece.isEmpty();
        if (checking) {
            disk.run(() -> file.takeUp(piece, pages), found -> checked(piece.size(), found), this::failed);
        } else if (!begun) {
            begun = true;
            if (waiting.isEmpty()) {
                reusePrevious();
            }
            tellRecovered();
        } else if (waiting.isEmpty() && leftBytes > 0) {
            LOG.info(
                    "transfer {} reused {} of the {} bytes in the partial copy of {}",
                    header.id(),
                    foundBytes,
                    leftBytes,
                    header.fileName());
            leftBytes = 0;
            if (!comparing) {
                reusePrevious();
            }
        }
    }

    private Map<Integer, Pages.ChunkCheck> nextPiece() {
        Map<Integer, Pages.ChunkCheck> piece = new LinkedHashMap<>();
        long room = PIECE_BYTES;
        for (int index = toCheck.nextSetBit(0); index >= 0; index = toCheck.nextSetBit(index + 1)) {
            if (lacks.test(index)) {
                room -= header.chunkLength(index);
                if (room < 0 && !piece.isEmpty()) {
                    break;
                }
                piece.put(index, pages.checkOf(index));
            }
            toCheck.clear(index);
        }
        return piece;
    }

    private void checked(int count, BitSet found) {
        if (begun) {
            tellFound(found);
        } else {
            checkedChunks += count;
            right.or(found);
        }
        if (found.cardinality() < count) {
            if (comparing) {
                differs();
            } else {
                tellWhatMayBeHere();
            }
        }
        checkNext();
    }

    private void differs() {
        comparing = false;
        toCheck.clear();
        waiting.clear();
        leftBytes = foundBytes == 0 ? 0 : leftBytes;
        if (!reusePrevious()) {
            tellWhatMayBeHere();
        }
        copyNext();
    }

    /** @return whether the core was told that any chunk may be in it */
    private boolean reusePrevious() {
        return patch.begin() || searchPrevious();
    }

    private boolean searchPrevious() {
        return hasPrevious && reuse.begin(foundBytes > 0 || !right.isEmpty());
    }

    private void continueWithoutPatch() {
        if (!searchPrevious()) {
            tellWhatMayBeHere();
        }
    }

    private void copyNext() {
        copying = !cancelled;
        if (copying) {
            disk.run(() -> file.copyOver(PIECE_BYTES, pages), this::copied, this::failed);
        }
    }

    private void copied(boolean more) {
        if (more) {
            copyNext();
            return;
        }
        copying = false;
        Runnable next = afterCopy;
        afterCopy = () -> {};
        next.run();
    }

    private void tellRecovered() {
        BitSet held = new BitSet();
        for (int page = 0; page < pages.end(); page++) {
            int first = header.firstChunk(page);
            int firstRight = right.nextSetBit(first);
            if (firstRight >= 0 && firstRight < first + header.pageChunks(page)) {
                held.set(page);
            } else {
                pages.forget(page);
            }
        }
        long bytes = bytesOf(right);
        meter.resumed(bytes, right.cardinality());
        if (checkedChunks > 0) {
            LOG.info(
                    "transfer {} resumes with {} of {} bytes of {}; {} stored chunks failed verification",
                    header.id(),
                    bytes,
                    header.fileBytes(),
                    header.fileName(),
                    checkedChunks - right.cardinality());
        }
        tellRecovered(Bitmap.of(header.chunkCount(), right), Bitmap.of(header.pageCount(), held));
    }

    private void tellRecovered(Bitmap chunks, Bitmap held) {
        tell((core, now) -> core.recovered(now, chunks, held));
    }

    private void tellFound(BitSet found) {
        // Others have come while they were read back.
        BitSet lacking = new BitSet();
        found.stream().filter(lacks).forEach(lacking::set);
        if (!lacking.isEmpty() && !cancelled) {
            long bytes = bytesOf(lacking);
            foundBytes += bytes;
            meter.resumed(bytes, lacking.cardinality());
            Bitmap chunks = Bitmap.of(header.chunkCount(), lacking);
            tell((core, now) -> core.chunksFound(now, chunks));
        }
    }

    private long bytesOf(BitSet chunks) {
        return chunks.stream().mapToLong(header::chunkLength).sum();
    }

    private void failed(StoreException failure) {
        tell((core, now) -> core.storeFailed(now, String.valueOf(failure.getMessage())));
    }

    private void tell(TransferCore.Call call) {
        if (!cancelled) {
            calls.accept(call);
        }
    }
}
