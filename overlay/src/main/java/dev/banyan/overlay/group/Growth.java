package dev.banyan.overlay.group;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.bulk.ContentSink;
import dev.banyan.overlay.bulk.store.ChunkFile;
import dev.banyan.overlay.bulk.store.StoreException;
import dev.banyan.overlay.bulk.store.VerifiedFile;
import dev.banyan.overlay.origin.Retries;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * How much of some content can be read at this node, while it comes. The last byte cannot before all of it has been checked. Any thread.
 */
final class Growth implements ContentSink {
    private final long bytes;
    /** Fetches of this node may follow each other, when other members tried in between. */
    private final Retries retries = new Retries();

    private long readableBytes;
    private boolean whole;
    private @Nullable ChunkFile file;
    private @Nullable OverlayException failure;
    private int readers;
    private List<CompletableFuture<Void>> waiting = new ArrayList<>();

    /** @param bytes of the whole content */
    Growth(long bytes) {
        this.bytes = bytes;
    }

    /** So much can be read from the begin on. If the file is another one, that may be less than before: who is beyond it waits. */
    void reached(ChunkFile from, long count) {
        retries.came(count, System.nanoTime());
        change(() -> {
            readableBytes = from.equals(file) ? Math.max(readableBytes, count) : count;
            file = from;
        });
    }

    @Override
    public void readable(VerifiedFile from, long count) {
        reached(from, count);
    }

    @Override
    public void complete(VerifiedFile from, boolean digestChecked) {
        whole();
    }

    /** How long its server is asked again. */
    Retries retries() {
        return retries;
    }

    /** All of it is there and right. */
    void whole() {
        change(() -> whole = true);
    }

    /** There will be no more. */
    void failed(OverlayException reason) {
        change(() -> failure = failure == null && !whole ? reason : failure);
    }

    private void change(Runnable how) {
        List<CompletableFuture<Void>> told;
        synchronized (this) {
            how.run();
            if (waiting.isEmpty()) {
                return;
            }
            told = waiting;
            waiting = new ArrayList<>();
        }
        told.forEach(waiter -> waiter.complete(null));
    }

    /** A client begins to read. */
    synchronized void open() {
        readers++;
    }

    /** A client has read what it wants. */
    synchronized void close() {
        readers--;
    }

    /** Whether it still comes, or somebody reads it. */
    synchronized boolean isInUse() {
        return readers > 0 || !whole && failure == null;
    }

    long bytes() {
        return bytes;
    }

    synchronized boolean isWhole() {
        return whole;
    }

    /** Bytes that can be read from a position on now. */
    synchronized long beyond(long position) {
        long end = whole ? bytes : Math.min(readableBytes, bytes - 1);
        return Math.max(0, end - position);
    }

    /** Completes when something has changed since {@link #beyond} was asked for nothing; fails when there will be no more. */
    synchronized CompletableFuture<Void> more(long position) {
        if (failure != null) {
            return CompletableFuture.failedFuture(failure);
        }
        CompletableFuture<Void> waiter = new CompletableFuture<>();
        if (beyond(position) > 0 || whole) {
            waiter.complete(null);
        } else {
            waiting.add(waiter);
        }
        return waiter;
    }

    /**
     * Reads what is there.
     *
     * @return false if the file is closed by now: another one, or the whole content, has its bytes
     */
    boolean read(long position, int length, ByteBuf into) {
        ChunkFile from;
        synchronized (this) {
            from = file;
        }
        if (from == null) {
            return false;
        }
        int begin = into.writerIndex();
        try {
            from.read(position, length, into);
            return true;
        } catch (StoreException e) {
            into.writerIndex(begin);
            return false;
        }
    }
}
