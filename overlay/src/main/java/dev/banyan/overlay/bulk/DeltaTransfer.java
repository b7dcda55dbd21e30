package dev.banyan.overlay.bulk;

import dev.banyan.overlay.bulk.disk.StoreException;
import dev.banyan.overlay.bulk.transfer.Bitmap;
import dev.banyan.overlay.bulk.transfer.TransferCore;
import dev.banyan.overlay.bulk.transfer.TransferHeader;
import java.util.BitSet;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Searches the previous version of a file for chunks of the new one, at any offset. This needs all digest pages first, which are small
 * compared with the chunks. For a large file, a sample of the first chunks is searched beforehand: if none is found, the member does not
 * wait for the source to read the whole file. Meanwhile the core keeps neighbours from sending chunks, up to a timeout.
 *
 * <p>Used only on the transfer's event loop.
 */
final class DeltaTransfer {
    private static final Logger LOG = LoggerFactory.getLogger(DeltaTransfer.class);

    /** From this size on a sample of chunks is looked for first: a source may need ten seconds for the digests of so much. */
    private static final long SAMPLE_FROM_BYTES = 4L << 30;
    /** Pages of which the sample is made. */
    private static final int SAMPLE_PAGES = 4;

    private enum Stage {
        IDLE,
        SAMPLE,
        ALL,
        OVER
    }

    private final TransferHeader header;
    private final TransferFile file;
    private final DiskQueue disk;
    private final Pages pages;
    private final IntPredicate lacks;
    private final Consumer<BitSet> found;
    private final Consumer<TransferCore.Call> calls;
    private Stage stage = Stage.IDLE;
    private boolean searching;
    /** In the last piece. */
    private boolean foundNothing;

    private boolean stopped;
    private Runnable afterwards = () -> {};
    private long foundBytes;

    /**
     * @param lacks whether the core waits for a chunk that has not come yet
     * @param found hears of chunks that are in the new file now
     */
    DeltaTransfer(
            TransferHeader header,
            TransferFile file,
            DiskQueue disk,
            Pages pages,
            IntPredicate lacks,
            Consumer<BitSet> found,
            Consumer<TransferCore.Call> calls) {
        this.header = header;
        this.file = file;
        this.disk = disk;
        this.pages = pages;
        this.lacks = lacks;
        this.found = found;
        this.calls = calls;
    }

    /**
     * What has the name is another version: perhaps it holds some of the new one. Once; later calls do nothing.
     *
     * @param isAlike whether that is known
     * @return whether it begins
     */
    boolean begin(boolean isAlike) {
        if (!header.supportsDelta() || !header.isWorthReusing() || stage != Stage.IDLE || stopped) {
            return false;
        }
        tellThatAllMayBeHere();
        if (isAlike || header.fileBytes() < SAMPLE_FROM_BYTES) {
            lookForAll();
        } else {
            stage = Stage.SAMPLE;
            wantPages(SAMPLE_PAGES);
        }
        return true;
    }

    private void tellThatAllMayBeHere() {
        Bitmap wanted = Bitmap.of(header.chunkCount(), lacking(header.chunkCount()));
        calls.accept((core, now) -> core.mayHave(now, wanted));
    }

    private void wantPages(int count) {
        calls.accept((core, now) -> core.pagesWanted(now, Math.min(count, header.pageCount())));
        pageCame();
    }

    /** A page has come and is held. */
    void pageCame() {
        if (searching || stopped) {
            return;
        }
        if (stage == Stage.SAMPLE && isSampleHeld()) {
            BitSet lacking = lacking(Math.min(header.chunkCount(), SAMPLE_PAGES * header.chunksPerPage()));
            if (lacking.isEmpty()) {
                lookForAll();
            } else {
                search(lacking);
            }
        } else if (stage == Stage.ALL && pages.areAllHeld()) {
            search(lacking(header.chunkCount()));
        }
    }

    private boolean isSampleHeld() {
        return IntStream.range(0, Math.min(SAMPLE_PAGES, header.pageCount())).allMatch(pages::has);
    }

    private void lookForAll() {
        stage = Stage.ALL;
        wantPages(header.pageCount());
    }

    private BitSet lacking(int end) {
        BitSet lacking = new BitSet();
        for (int index = 0; index < end; index++) {
            lacking.set(index, lacks.test(index));
        }
        return lacking;
    }

    private void search(BitSet lacking) {
        searching = true;
        Pages held = pages.snapshot();
        disk.run(
                () -> PreviousVersion.of(header, file, held, lacking),
                previous -> previous.ifPresentOrElse(this::goOn, this::end),
                this::failed);
    }

    private void goOn(PreviousVersion previous) {
        boolean isAlike = stage == Stage.SAMPLE && previous.isAlike();
        if (stopped || previous.isOver() || isAlike) {
            disk.run(previous::close, closed -> searched(isAlike), this::failed);
            return;
        }
        disk.run(
                previous::next,
                chunks -> {
                    took(chunks);
                    goOn(previous);
                },
                failure -> {
                    LOG.info("stopped reusing the previous version of {}: {}", header.fileName(), failure.getMessage());
                    disk.run(previous::close, closed -> end(), this::failed);
                });
    }

    private void took(BitSet chunks) {
        foundBytes += chunks.stream().mapToLong(header::chunkLength).sum();
        if (!stopped && !chunks.isEmpty()) {
            found.accept(chunks);
            if (foundNothing) {
                // The core may have lost its patience meanwhile.
                tellThatAllMayBeHere();
            }
        }
        foundNothing = chunks.isEmpty();
    }

    private void searched(boolean isAlike) {
        if (isAlike && !stopped) {
            searching = false;
            lookForAll();
        } else {
            end();
        }
    }

    private void failed(StoreException failure) {
        LOG.info("cannot reuse the previous version of {}: {}", header.fileName(), failure.getMessage());
        end();
    }

    private void end() {
        searching = false;
        stage = Stage.OVER;
        if (!stopped) {
            LOG.info(
                    "transfer {} reused {} of {} bytes from the previous version of {}",
                    header.id(),
                    foundBytes,
                    header.fileBytes(),
                    header.fileName());
            calls.accept((core, now) -> core.mayHave(now, Bitmap.none(header.chunkCount())));
        }
        Runnable next = afterwards;
        afterwards = () -> {};
        next.run();
    }

    /** Looks for nothing more. */
    void cancel() {
        stopped = true;
    }

    /** Looks for nothing more, and does this when nothing is written any more. */
    void stop(Runnable then) {
        stopped = true;
        if (searching) {
            afterwards = then;
        } else {
            then.run();
        }
    }
}
