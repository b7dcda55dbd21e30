package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.engine.bulk.coordinator.InlineContent;
import dev.banyan.overlay.engine.bulk.disk.IncomingFile;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.transfer.Bitmap;
import dev.banyan.overlay.engine.bulk.transfer.TransferCore;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Opens the file into which this node receives a transfer (the copy), and fills it from local data, so that peers need to send only
 * the remaining chunks. The {@link ChunkSource}s supply that data. Used on the transfer's event loop only.
 */
final class LocalRecovery {
    private final TransferParts parts;
    private final BitSet stored;
    private final PartialCopySource partialCopy;
    /** The local sources of chunks (not the transfer's sender), in the order in which they are tried. */
    private final List<ChunkSource> sources;

    private @Nullable IncomingFile copy;
    private int nextSourceIndex;
    private long foundBytes;
    private boolean cancelled;

    /**
     * @param patches empty after a restart, which neither adopts files nor applies a patch: those steps cannot be
     *     repeated. It must compare an existing file again, because that source copies the matching chunks.
     */
    LocalRecovery(TransferParts parts, Optional<PatchSupplier> patches) {
        this.parts = parts;
        this.stored = parts.checkpoint().storedChunks;
        this.partialCopy = new PartialCopySource(parts, this);
        ChunkSource existing = new ExistingFileSource(parts, this);
        ChunkSource sameFile = new SameFileSource(parts, this);
        ChunkSource delta = new DeltaSource(parts, this);
        this.sources = patches.map(supplier -> List.of(
                        partialCopy,
                        existing,
                        new AdoptedFilesSource(parts, this),
                        sameFile,
                        new PatchSource(parts, this, supplier),
                        delta))
                .orElseGet(() -> List.of(partialCopy, existing, sameFile, delta));
    }

    /**
     * Opens the copy. Unless cancelled, this eventually calls {@link TransferCore#recovered} or {@link
     * TransferCore#storeFailed}.
     */
    void begin() {
        parts.disk().run(parts.file()::open, this::onOpened, this::reportStoreFailure);
    }

    /** Called instead of {@link #begin} for a small file whose content came with its announcement. Tries no source. */
    void storeInlineContent(InlineContent content) {
        parts.disk()
                .run(
                        () -> parts.file().storeInlineContent(content.bytes(), parts.pages()),
                        this::onInlineContentStored,
                        this::reportStoreFailure);
    }

    private void onInlineContentStored(byte[] page) {
        parts.pages().hold(0, page);
        if (stored.isEmpty()) {
            parts.meter().addVerified(header().fileBytes(), header().chunkCount());
            stored.set(0, header().chunkCount());
        }
        reportComplete();
    }

    /** Reports that the copy has all chunks. Called instead of {@link #begin} if an earlier run has completed it. */
    void reportComplete() {
        callCore((core, now) ->
                core.recovered(now, Bitmap.all(header().chunkCount()), Bitmap.all(header().pageCount())));
    }

    private void onOpened(IncomingFile opened) {
        copy = opened;
        partialCopy.resume(opened, () -> {
            // The order matters: reportResumed makes the core permit peers to send, so the first source must have
            // called holdBack by then.
            tryNextSource();
            partialCopy.reportResumed();
            // The pages from before a restart do not arrive again.
            parts.pages().held().stream().forEach(this::pageArrived);
        });
    }

    /** Notifies the sources that piped input has ended. */
    void pipedInputEnded() {
        sources.forEach(ChunkSource::pipedInputEnded);
    }

    void pageArrived(int page) {
        // Piped input and downloads call this method for every chunk, so avoid allocating an iterator.
        for (int i = 0; i < sources.size(); i++) {
            sources.get(i).pageArrived(page);
        }
    }

    /** Stops the sources, and runs the action once all chunks that they found have been written to the copy. */
    void finishSources(Runnable action) {
        finishFrom(sources.size() - 1, action);
    }

    /**
     * Finishes the sources from the last to the first, so that a source later in the list cannot start work while an
     * earlier one completes its writes.
     */
    private void finishFrom(int index, Runnable action) {
        sources.get(index).finish(index == 0 ? action : () -> finishFrom(index - 1, action));
    }

    /** Stops the sources, and passes nothing more to the core. Idempotent. */
    void cancel() {
        cancelled = true;
        sources.forEach(ChunkSource::cancel);
    }

    // ---- Methods for the sources

    /** Starts the next source that has something to supply. If none is left, peers may send every missing chunk. */
    void tryNextSource() {
        while (!cancelled && nextSourceIndex < sources.size()) {
            if (sources.get(nextSourceIndex++).begin(Objects.requireNonNull(copy))) {
                return;
            }
        }
        holdBack(new BitSet());
    }

    TransferHeader header() {
        return parts.run().header();
    }

    /** Whether the chunk has been neither received from a peer nor supplied by a source. */
    boolean lacks(int index) {
        return parts.run().core.lacks(index) && !stored.get(index);
    }

    /** The missing chunks from {@code from}, inclusive, to {@code to}, exclusive. */
    BitSet missingChunks(int from, int to) {
        BitSet lacking = new BitSet();
        IntStream.range(from, to).filter(this::lacks).forEach(lacking::set);
        return lacking;
    }

    /**
     * Keeps peers from sending these chunks, and lifts the previous call's restriction. The new restriction expires if
     * no progress is made for the time set by {@code compare-patience}. Another call, or the arrival of a digest page
     * or a chunk, counts as progress.
     */
    void holdBack(BitSet chunks) {
        Bitmap heldBack = Bitmap.of(header().chunkCount(), chunks);
        callCore((core, now) -> core.holdBackChunks(now, heldBack));
    }

    /** Reports verified chunks that can now be read from disk, except those that a peer has delivered meanwhile. */
    void reportFound(BitSet found) {
        BitSet lacking = new BitSet();
        found.stream().filter(parts.run().core::lacks).forEach(lacking::set);
        if (!lacking.isEmpty() && !cancelled) {
            long bytes = bytesOf(lacking);
            foundBytes += bytes;
            stored.or(lacking);
            parts.meter().countRecovered(bytes, lacking.cardinality());
            Bitmap chunks = Bitmap.of(header().chunkCount(), lacking);
            callCore((core, now) -> core.chunksFound(now, chunks));
        }
    }

    /** The total size of the chunks that {@link #reportFound} has accepted. */
    long foundBytes() {
        return foundBytes;
    }

    /** Whether any source has supplied a chunk, including chunks of a partial copy from before a restart. */
    boolean hasFoundAny() {
        return foundBytes > 0 || partialCopy.hasResumedAny();
    }

    long bytesOf(BitSet chunks) {
        return chunks.stream().mapToLong(header()::chunkLength).sum();
    }

    /** Reports that the copy is unusable, so that this node only relays chunks from memory. */
    void reportStoreFailure(StoreException failure) {
        callCore((core, now) -> core.storeFailed(now, String.valueOf(failure.getMessage())));
    }

    /** Makes the given call on the core, unless {@link #cancel} has been called. */
    void callCore(TransferCore.Call call) {
        if (!cancelled) {
            parts.run().input(call);
        }
    }
}
