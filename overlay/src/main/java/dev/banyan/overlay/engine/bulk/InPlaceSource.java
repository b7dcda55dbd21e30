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
    static final long PIECE_BYTES = 256 * 1024;

    final TransferParts parts;
    final Recovery recovery;
    private final BitSet waiting = new BitSet();
    /** The unchecked candidates whose digest pages are available. */
    private final BitSet toCheck = new BitSet();

    private boolean checking;
    private boolean cancelled;

    InPlaceSource(TransferParts parts, Recovery recovery) {
        this.parts = parts;
        this.recovery = recovery;
    }

    /** Called when a disk task has read {@code count} candidates, of which {@code valid} match their digests. */
    abstract void checked(int count, BitSet valid);

    /** Called when every candidate whose page is available has been checked. */
    abstract void caughtUp();

    @Override
    public final void pageArrived(int page) {
        if (queueCandidatesOf(page) && !checking) {
            checkNext();
        }
    }

    @Override
    public void streamEnded() {
        clearBeyondEnd(waiting);
        clearBeyondEnd(toCheck);
    }

    @Override
    public final void cancel() {
        cancelled = true;
    }

    final boolean isCancelled() {
        return cancelled;
    }

    final void addCandidates(BitSet chunks) {
        waiting.or(chunks);
        clearBeyondEnd(waiting);
    }

    final void dropCandidates() {
        waiting.clear();
        toCheck.clear();
    }

    /** Returns a copy of the candidates that are still to be checked. */
    final BitSet candidates() {
        BitSet chunks = (BitSet) waiting.clone();
        chunks.or(toCheck);
        return chunks;
    }

    final boolean awaitsPages() {
        return !waiting.isEmpty();
    }

    /** Clears the chunks beyond the end of piped input, which may turn out to be shorter than the data on disk. */
    final void clearBeyondEnd(BitSet chunks) {
        int end = recovery.header().chunkCount();
        chunks.clear(end, Math.max(end, chunks.length()));
    }

    /** Queues the candidates of an available page for checking, and returns whether there are any. */
    final boolean queueCandidatesOf(int page) {
        int first = recovery.header().firstChunk(page);
        int end = first + recovery.header().pageChunks(page);
        boolean any = false;
        for (int index = waiting.nextSetBit(first); index >= 0 && index < end; index = waiting.nextSetBit(index + 1)) {
            toCheck.set(index);
            any = true;
        }
        waiting.clear(first, end);
        return any;
    }

    /** Checks the queued candidates, and then calls {@link #caughtUp}. */
    final void checkNext() {
        if (cancelled) {
            return;
        }
        Map<Integer, Pages.ChunkCheck> piece = nextPiece();
        checking = !piece.isEmpty();
        if (!checking) {
            caughtUp();
            return;
        }
        parts.disk()
                .run(
                        () -> parts.file().verifyStored(piece, parts.pages()),
                        valid -> {
                            checked(piece.size(), valid);
                            checkNext();
                        },
                        recovery::failed);
    }

    private Map<Integer, Pages.ChunkCheck> nextPiece() {
        Map<Integer, Pages.ChunkCheck> piece = new LinkedHashMap<>();
        long room = PIECE_BYTES;
        for (int index = toCheck.nextSetBit(0); index >= 0; index = toCheck.nextSetBit(index + 1)) {
            if (recovery.lacks(index)) {
                room -= recovery.header().chunkLength(index);
                if (room < 0 && !piece.isEmpty()) {
                    break;
                }
                piece.put(index, parts.pages().checkOf(index));
            }
            toCheck.clear(index);
        }
        return piece;
    }

    final void logReuse(long candidateBytes) {
        LOG.info(
                "transfer {} reused {} of the {} bytes in the partial copy of {}",
                recovery.header().id(),
                recovery.foundBytes(),
                candidateBytes,
                recovery.header().fileName());
    }
}
