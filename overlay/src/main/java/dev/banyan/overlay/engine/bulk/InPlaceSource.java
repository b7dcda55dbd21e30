package dev.banyan.overlay.engine.bulk;

import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A {@link ChunkSource} for chunks that may already be on disk at their final offsets (<em>candidates</em>). Each
 * candidate is read and verified when its digest is available. One disk task runs at a time, so that other transfers
 * get their share of the disk pool.
 */
abstract class InPlaceSource implements ChunkSource {
    private static final Logger LOG = LoggerFactory.getLogger(InPlaceSource.class);

    /** The maximum number of bytes that one disk task processes, unless a single chunk is larger. */
    static final long TASK_BYTES_MAX = 256 * 1024;

    final TransferParts parts;
    final LocalRecovery recovery;
    private final BitSet awaitingPage = new BitSet();
    /** The unchecked candidates whose digest pages are available. */
    private final BitSet checkQueue = new BitSet();

    private boolean checking;
    private boolean cancelled;

    InPlaceSource(TransferParts parts, LocalRecovery recovery) {
        this.parts = parts;
        this.recovery = recovery;
    }

    /** Called when a disk task has read {@code count} candidates, of which {@code valid} match their digests. */
    abstract void onCandidatesChecked(int count, BitSet valid);

    /** Called when every candidate whose digest page is available has been checked. */
    abstract void onCheckQueueEmpty();

    @Override
    public final void pageArrived(int page) {
        if (queueCandidatesOf(page) && !checking) {
            checkQueuedCandidates();
        }
    }

    @Override
    public void pipedInputEnded() {
        clearBeyondEnd(awaitingPage);
        clearBeyondEnd(checkQueue);
    }

    @Override
    public final void cancel() {
        cancelled = true;
    }

    final boolean isCancelled() {
        return cancelled;
    }

    final void addCandidates(BitSet chunks) {
        awaitingPage.or(chunks);
        clearBeyondEnd(awaitingPage);
    }

    final void dropCandidates() {
        awaitingPage.clear();
        checkQueue.clear();
    }

    /** Returns a copy of the candidates that are still to be checked. */
    final BitSet uncheckedCandidates() {
        BitSet chunks = (BitSet) awaitingPage.clone();
        chunks.or(checkQueue);
        return chunks;
    }

    final boolean awaitsPages() {
        return !awaitingPage.isEmpty();
    }

    /** Clears the chunks beyond the end of piped input, which may turn out to be shorter than the data on disk. */
    final void clearBeyondEnd(BitSet chunks) {
        int end = recovery.header().chunkCount();
        chunks.clear(end, Math.max(end, chunks.length()));
    }

    /** Queues the candidates of an available page for checking, and returns whether there are any. */
    final boolean queueCandidatesOf(int page) {
        int first = recovery.header().firstChunkOfPage(page);
        int end = first + recovery.header().chunkCountOfPage(page);
        boolean any = false;
        for (int index = awaitingPage.nextSetBit(first);
                index >= 0 && index < end;
                index = awaitingPage.nextSetBit(index + 1)) {
            checkQueue.set(index);
            any = true;
        }
        awaitingPage.clear(first, end);
        return any;
    }

    /** Checks the queued candidates, and then calls {@link #onCheckQueueEmpty}. */
    final void checkQueuedCandidates() {
        if (cancelled) {
            return;
        }
        Map<Integer, Pages.ChunkVerifier> batch = takeNextBatch();
        checking = !batch.isEmpty();
        if (!checking) {
            onCheckQueueEmpty();
            return;
        }
        parts.disk()
                .run(
                        () -> parts.file().verifyStored(batch, parts.pages()),
                        valid -> {
                            onCandidatesChecked(batch.size(), valid);
                            checkQueuedCandidates();
                        },
                        recovery::reportStoreFailure);
    }

    private Map<Integer, Pages.ChunkVerifier> takeNextBatch() {
        Map<Integer, Pages.ChunkVerifier> batch = new LinkedHashMap<>();
        long remainingBytes = TASK_BYTES_MAX;
        for (int index = checkQueue.nextSetBit(0); index >= 0; index = checkQueue.nextSetBit(index + 1)) {
            if (recovery.lacks(index)) {
                remainingBytes -= recovery.header().chunkLength(index);
                if (remainingBytes < 0 && !batch.isEmpty()) {
                    break;
                }
                batch.put(index, parts.pages().verifierOf(index));
            }
            checkQueue.clear(index);
        }
        return batch;
    }

    final void logReuse(long candidateBytes) {
        LOG.debug(
                "transfer {} reused {} of the {} bytes already on disk for {}",
                recovery.header().id(),
                recovery.foundBytes(),
                candidateBytes,
                recovery.header().fileName());
    }
}
