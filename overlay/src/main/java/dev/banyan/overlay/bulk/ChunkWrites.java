package dev.banyan.overlay.bulk;

import dev.banyan.overlay.bulk.disk.StoreException;
import dev.banyan.overlay.bulk.transfer.TransferHeader;
import dev.banyan.overlay.link.pacing.Alarm;
import io.netty.buffer.ByteBuf;
import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;

/**
 * The way of verified chunks to the file. Small ones wait for each other: one task of the disk pool writes several, and one turn of the
 * event loop hears of it. What has not been written when the process dies is fetched again. Used on the transfer's event loop, but for {@link #task}.
 */
final class ChunkWrites {
    private record Chunk(int index, ByteBuf frame) {}

    /**
     * What it writes, and when.
     *
     * @param togetherBytes so much is written at once
     * @param withinNanos and whatever has waited for so long
     */
    record Pace(long togetherBytes, long withinNanos) {}

    private final TransferHeader header;
    private final TransferFile file;
    private final DiskQueue disk;
    private final ChunkMemory memory;
    private final Pages pages;
    private final IntConsumer stored;
    private final Consumer<String> failed;
    private final Pace pace;
    private final LongSupplier nanoClock;
    private final Alarm due;
    private List<Chunk> waiting = new ArrayList<>();
    private long waitingBytes;
    private boolean abandoned;

    /**
     * @param stored told of each chunk that is in the file
     * @param failed told why chunks are not
     */
    ChunkWrites(
            TransferHeader header,
            TransferFile file,
            DiskQueue disk,
            ChunkMemory memory,
            Pages pages,
            IntConsumer stored,
            Consumer<String> failed,
            Pace pace,
            EventExecutor loop,
            LongSupplier nanoClock) {
        this.header = header;
        this.file = file;
        this.disk = disk;
        this.memory = memory;
        this.pages = pages;
        this.stored = stored;
        this.failed = failed;
        this.pace = pace;
        this.nanoClock = nanoClock;
        this.due = new Alarm(loop, nanoClock, this::flush);
    }

    /**
     * Writes the chunk soon.
     *
     * @param frame taken over
     * @param last whether no other is to come as far as that is known now
     */
    void add(int index, ByteBuf frame, boolean last) {
        waiting.add(new Chunk(index, frame));
        waitingBytes += TransferFile.content(frame).readableBytes();
        if (last || waitingBytes >= pace.togetherBytes()) {
            flush();
        } else {
            due.at(nanoClock.getAsLong() + pace.withinNanos());
        }
    }

    private void flush() {
        if (!waiting.isEmpty()) {
            disk.run(rest());
        }
    }

    /** What waits, and then nothing does. */
    private DiskQueue.Task<Boolean> rest() {
        due.cancel();
        List<Chunk> chunks = waiting;
        waiting = new ArrayList<>();
        waitingBytes = 0;
        return task(chunks);
    }

    /** Writes what waits, so that a later life of the node has it, and then calls back, also if that fails. */
    void close(Runnable written) {
        if (waiting.isEmpty()) {
            written.run();
            return;
        }
        DiskQueue.Task<Boolean> rest = rest();
        disk.run(
                rest.work(),
                done -> {
                    rest.done().accept(done);
                    written.run();
                },
                failure -> {
                    rest.failed().accept(failure);
                    written.run();
                });
    }

    /** The file is given up: chunks in hand stay until they are forgotten. */
    void abandon() {
        abandoned = true;
    }

    /** Writes this chunk alone; takes over the frame. Any thread. */
    DiskQueue.Task<Boolean> task(int index, ByteBuf frame) {
        return task(List.of(new Chunk(index, frame)));
    }

    private DiskQueue.Task<Boolean> task(List<Chunk> chunks) {
        return new DiskQueue.Task<>(
                () -> {
                    for (Chunk chunk : chunks) {
                        file.store(chunk.index(), chunk.frame(), () -> pages.digests(header.pageOf(chunk.index())));
                    }
                    return true;
                },
                done -> {
                    release(chunks);
                    for (Chunk chunk : chunks) {
                        // A file that was given up meanwhile does not hold the chunk; the core says when to forget it.
                        if (!abandoned) {
                            memory.letGo(chunk.index());
                        }
                        stored.accept(chunk.index());
                    }
                },
                (StoreException e) -> {
                    release(chunks);
                    failed.accept(String.valueOf(e.getMessage()));
                });
    }

    private static void release(List<Chunk> chunks) {
        chunks.forEach(chunk -> chunk.frame().release());
    }
}
