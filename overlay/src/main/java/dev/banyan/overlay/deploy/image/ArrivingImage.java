package dev.banyan.overlay.deploy.image;

import dev.banyan.overlay.base.BlockInputStream;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.engine.bulk.ContentSink;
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
import org.jspecify.annotations.Nullable;

/** The stream of an image while a transfer writes it, from which pulls read blobs. Thread-safe. */
final class ArrivingImage implements ContentSink {
    /** The time without progress after which readers turn to another source. */
    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(30);

    /** The length of the list of files with which the stream begins. */
    private final long manifestBytes;

    private @Nullable VerifiedFile file;
    private long readableBytes;
    private boolean hasEnded;

    ArrivingImage(long manifestBytes) {
        this.manifestBytes = manifestBytes;
    }

    @Override
    public synchronized void readable(VerifiedFile source, long bytes) {
        file = source;
        readableBytes = Math.max(readableBytes, bytes);
        notifyAll();
    }

    @Override
    public void complete(VerifiedFile source, boolean digestChecked) {
        readable(source, source.sizeBytes());
    }

    /** Wakes the readers, because the transfer has ended or cannot be read. */
    synchronized void end() {
        hasEnded = true;
        notifyAll();
    }

    /** As {@link MemberImages#arriving}. */
    Optional<InputStream> open(String digest, long position, boolean mayWait) {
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
                long start = manifestBytes + entries.contentAt();
                long end = start + entry.sizeBytes();
                if (StoredImages.digestOf(entry).map(Sha256.PREFIX::concat).equals(Optional.of(digest))) {
                    return mayWait || end <= available
                            ? Optional.of(new Reader(source, start + position, end))
                            : Optional.empty();
                }
            }
        } catch (IOException e) {
            end();
        }
        return Optional.empty();
    }

    /** Returns the length of the readable prefix, once it exceeds the position. */
    private synchronized long awaitBeyond(long position) throws IOException, InterruptedException {
        long seen = -1;
        long deadlineNanos = 0;
        while (readableBytes <= position) {
            deadlineNanos = readableBytes > seen ? System.nanoTime() + STALL_TIMEOUT.toNanos() : deadlineNanos;
            seen = readableBytes;
            if (hasEnded || System.nanoTime() - deadlineNanos >= 0) {
                throw new IOException("the download of the image has stopped");
            }
            TimeUnit.NANOSECONDS.timedWait(this, deadlineNanos - System.nanoTime());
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
                int count = (int) Math.min(length, Math.min(end, awaitBeyond(position)) - position);
                source.readUnverified(
                        position,
                        count,
                        Unpooled.wrappedBuffer(into, offset, count).clear());
                position += count;
                return count;
            } catch (IOException e) {
                end();
                throw e;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted");
            }
        }
    }
}
