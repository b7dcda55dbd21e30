package dev.banyan.overlay.deploy.image;

import dev.banyan.overlay.base.BlockInputStream;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.engine.bulk.ContentSink;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.disk.VerifiedFile;
import dev.banyan.overlay.files.release.manifest.ManifestEntry;
import dev.banyan.overlay.files.release.manifest.ManifestReader;
import dev.banyan.overlay.files.release.store.StoredImages;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** An image that a transfer is still writing. Pulls can read its blobs as they arrive. Thread-safe. */
final class ArrivingImage implements ContentSink {
    /** If no chunk arrives for this long, pulls use another source until the transfer continues. */
    static final Duration STALL_TIMEOUT = Duration.ofSeconds(30);

    /** The length of the transfer's manifest, the list of files with which the stream begins. It is not the OCI manifest. */
    private final long manifestBytes;

    private final LongSupplier nanoClock;
    private @Nullable VerifiedFile file;
    private long readableBytes;
    private long stallDeadlineNanos;
    private boolean hasEnded;

    ArrivingImage(long manifestBytes, LongSupplier nanoClock) {
        this.manifestBytes = manifestBytes;
        this.nanoClock = nanoClock;
        onProgress();
    }

    @Override
    public synchronized void onProgress() {
        stallDeadlineNanos = nanoClock.getAsLong() + STALL_TIMEOUT.toNanos();
    }

    @Override
    public synchronized void onReadable(VerifiedFile source, long bytes) {
        file = source;
        readableBytes = Math.max(readableBytes, bytes);
        onProgress();
        notifyAll();
    }

    @Override
    public void onComplete(VerifiedFile source, boolean digestChecked) {
        onReadable(source, source.sizeBytes());
    }

    /** Records that the transfer has ended or cannot be read. Readers that are waiting for data then fail. */
    synchronized void end() {
        hasEnded = true;
        notifyAll();
    }

    synchronized boolean hasEnded() {
        return hasEnded;
    }

    /** Whether the transfer is running, but its list of files has not arrived yet. */
    synchronized boolean isStarting() {
        return readableBytes < manifestBytes && isMakingProgress();
    }

    private synchronized boolean isMakingProgress() {
        return !hasEnded && nanoClock.getAsLong() - stallDeadlineNanos < 0;
    }

    /**
     * Opens a blob at an offset; empty if the blob is unavailable. An incomplete blob is available only if {@code
     * mayWait} is set and the transfer is making progress; reads then block until the data arrives.
     */
    Optional<InputStream> openBlob(String digest, long position, boolean mayWait) {
        VerifiedFile source;
        long available;
        synchronized (this) {
            source = hasEnded ? null : file;
            available = readableBytes;
        }
        if (source == null || available < manifestBytes) {
            return Optional.empty();
        }
        try {
            for (ManifestReader entries = new ManifestReader(source::read, 0, manifestBytes, 0); entries.hasNext(); ) {
                ManifestEntry entry = entries.next();
                long start = manifestBytes + entries.contentOffset();
                long end = start + entry.sizeBytes();
                if (StoredImages.digestOf(entry).map(Sha256.PREFIX::concat).equals(Optional.of(digest))) {
                    return end <= available || (mayWait && isMakingProgress())
                            ? Optional.of(new Reader(source, start + position, end))
                            : Optional.empty();
                }
            }
        } catch (IOException e) {
            end();
        }
        return Optional.empty();
    }

    /** Waits until the readable prefix extends beyond the position, and returns the length of that prefix. */
    private synchronized long awaitReadableBeyond(long position) throws IOException, InterruptedException {
        while (readableBytes <= position) {
            if (!isMakingProgress()) {
                throw new IOException("the download of the image has stopped");
            }
            TimeUnit.NANOSECONDS.timedWait(this, stallDeadlineNanos - nanoClock.getAsLong());
        }
        return readableBytes;
    }

    private final class Reader extends BlockInputStream {
        private final VerifiedFile source;
        private final long end;
        private long position;

        Reader(VerifiedFile source, long position, long end) {
            this.source = source;
            this.position = position;
            this.end = end;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            if (position >= end) {
                return -1;
            }
            try {
                int count = (int) Math.min(length, Math.min(end, awaitReadableBeyond(position)) - position);
                source.readUnverified(
                        position,
                        count,
                        Unpooled.wrappedBuffer(into, offset, count).clear());
                position += count;
                return count;
            } catch (StoreException e) {
                end();
                throw e;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted");
            }
        }
    }
}
