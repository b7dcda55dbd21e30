package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.engine.bulk.disk.ChunkRuns;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.net.link.pacing.Alarm;
import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;

/**
 * Writes verified chunks to the file in batches. Small chunks are accumulated, so that they share a disk task.
 * Chunks that arrive during a write form the next batch, so writes grow when the disk is the bottleneck. Chunks that
 * are unwritten when the process dies are received again after the restart. Used on the transfer's event loop.
 */
final class ChunkWrites {
    /** A batch occupies the receive window until it is written, so a larger one would stall the senders. */
    private static final long BATCH_BYTES_MAX = 4 << 20;

    /** Chunks of at least this size are written one by one, because joining them for direct I/O would cost a copy. */
    private static final int SEPARATE_WRITE_CHUNK_BYTES_MIN = 1 << 20;

    /** The file is synced in the background after this many bytes, so that the commit finds little left to sync. */
    private static final long SYNC_INTERVAL_BYTES = 64 << 20;

    /**
     * The thresholds at which a batch is written.
     *
     * @param fullBytes the size at which a batch is full
     * @param delayNanosMax the maximum time that a chunk waits for its batch to fill
     */
    record BatchLimits(long fullBytes, long delayNanosMax) {}

    private final TransferHeader header;
    private final TransferFile file;
    private final DiskQueue disk;
    private final ChunkMemory memory;
    private final Pages digestPages;
    private final IntConsumer onStored;
    private final Consumer<String> onFailed;
    private final BatchLimits batchLimits;
    private final LongSupplier nanoClock;
    private final Alarm flushAlarm;
    private final NavigableMap<Integer, ByteBuf> waiting = new TreeMap<>();
    private final Deque<Runnable> writtenCallbacks = new ArrayDeque<>();
    private long waitingBytes;
    private long unsyncedBytes;
    private int runningWrites;

    /** Whether the waiting chunks are due, and wait only for a running write. */
    private boolean isFlushDue;

    private boolean syncing;
    private boolean closed;
    private boolean abandoned;

    /**
     * @param onStored called with the index of each chunk that has been written
     * @param onFailed called with the reason when a write fails
     */
    ChunkWrites(
            TransferHeader header,
            TransferFile file,
            DiskQueue disk,
            ChunkMemory memory,
            Pages digestPages,
            IntConsumer onStored,
            Consumer<String> onFailed,
            BatchLimits batchLimits,
            Function<Runnable, Alarm> newAlarm,
            LongSupplier nanoClock) {
        this.header = header;
        this.file = file;
        this.disk = disk;
        this.memory = memory;
        this.digestPages = digestPages;
        this.onStored = onStored;
        this.onFailed = onFailed;
        this.batchLimits = batchLimits;
        this.nanoClock = nanoClock;
        this.flushAlarm = newAlarm.apply(this::flush);
    }

    /** Queues a chunk, and takes ownership of its frame. An urgent chunk does not wait for more chunks. */
    void add(int index, ByteBuf frame, boolean urgent) {
        waiting.put(index, frame);
        waitingBytes += TransferFile.content(frame).readableBytes();
        if (urgent || closed || waitingBytes >= batchLimits.fullBytes()) {
            flush();
        } else {
            flushAlarm.fireBy(nanoClock.getAsLong() + batchLimits.delayNanosMax());
        }
    }

    private void flush() {
        flushAlarm.cancel();
        isFlushDue = !waiting.isEmpty();
        // The kernel runs the writes to one file one at a time, so further tasks would only block threads.
        int concurrentWritesMax = header.kind().isDirectory() ? disk.concurrencyPerKind() : 1;
        while (isFlushDue && runningWrites < concurrentWritesMax) {
            write(nextBatch());
            isFlushDue = !waiting.isEmpty();
        }
    }

    private NavigableMap<Integer, ByteBuf> nextBatch() {
        NavigableMap<Integer, ByteBuf> batch = new TreeMap<>();
        long waitingBytesTarget = waitingBytes - BATCH_BYTES_MAX;
        while (!waiting.isEmpty() && waitingBytes > waitingBytesTarget) {
            Map.Entry<Integer, ByteBuf> chunk = waiting.pollFirstEntry();
            batch.put(chunk.getKey(), chunk.getValue());
            int bytes = TransferFile.content(chunk.getValue()).readableBytes();
            waitingBytes -= bytes;
            unsyncedBytes += bytes;
        }
        return batch;
    }

    private void write(NavigableMap<Integer, ByteBuf> batch) {
        runningWrites++;
        disk.runAction(
                () -> store(batch),
                () -> onWriteEnded(batch, () -> {
                    syncIfDue();
                    for (int index : batch.keySet()) {
                        // An abandoned file cannot serve the chunk to peers, so the chunk must stay in memory.
                        if (!abandoned) {
                            memory.release(index);
                        }
                        onStored.accept(index);
                    }
                }),
                e -> onWriteEnded(batch, () -> fail(e)));
    }

    /** Writes the batch, joining consecutive chunks into one write unless they are large. Runs on the disk pool. */
    private void store(NavigableMap<Integer, ByteBuf> batch) throws StoreException {
        int countMax = header.chunkBytes() >= SEPARATE_WRITE_CHUNK_BYTES_MIN ? 1 : batch.size();
        for (List<Integer> run : ChunkRuns.of(List.copyOf(batch.keySet()), countMax)) {
            List<ByteBuf> contents =
                    run.stream().map(batch::get).map(TransferFile::content).toList();
            file.storeConsecutive(run.getFirst(), contents, digestPages::digests);
        }
    }

    private void onWriteEnded(Map<Integer, ByteBuf> batch, Runnable handleResult) {
        batch.values().forEach(ByteBuf::release);
        runningWrites--;
        if (isFlushDue) {
            flush();
        }
        try {
            handleResult.run();
        } finally {
            notifyIfWritten();
        }
    }

    private void syncIfDue() {
        if (unsyncedBytes < SYNC_INTERVAL_BYTES || syncing || closed || abandoned) {
            return;
        }
        unsyncedBytes = 0;
        syncing = true;
        disk.runAction(
                file::sync,
                () -> {
                    syncing = false;
                    notifyIfWritten();
                },
                e -> {
                    syncing = false;
                    fail(e);
                    notifyIfWritten();
                });
    }

    private void fail(StoreException e) {
        onFailed.accept(String.valueOf(e.getMessage()));
    }

    /** Runs the callback once all chunks so far have been written or have failed, and no background sync is running. */
    void whenWritten(Runnable callback) {
        writtenCallbacks.add(callback);
        flush();
        notifyIfWritten();
    }

    private void notifyIfWritten() {
        while (runningWrites == 0 && !syncing && !writtenCallbacks.isEmpty()) {
            writtenCallbacks.remove().run();
        }
    }

    /** Writes the remaining chunks at the end of a run, and later ones at once, so that they need not be received again. */
    void close() {
        closed = true;
        flush();
    }

    /** Marks the file as no longer usable. Written chunks then stay in memory until the core releases them. */
    void abandon() {
        abandoned = true;
    }
}
