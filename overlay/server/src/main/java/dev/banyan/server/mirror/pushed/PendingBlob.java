package dev.banyan.server.mirror.pushed;

import dev.banyan.overlay.FetchedContent;
import dev.banyan.overlay.base.BlockInputStream;
import dev.banyan.overlay.deploy.image.MemberImages;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Reads a blob of an image that this member has not stored yet: from the image's background download if that is
 * running or about to start, and otherwise by fetching the blob from another member. A large blob is never read both
 * ways at once, so that this member receives it only once. If its source fails, the stream opens another. The caller
 * verifies the digest. Blocking; not thread-safe.
 */
final class PendingBlob extends BlockInputStream {
    /** How long a read of a large blob waits for a background download to start; below the clients' 30 s timeout. */
    private static final Duration START_TIMEOUT = Duration.ofSeconds(20);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    /** How many times one read may switch to another source before it fails. */
    private static final int SWITCHES_MAX = 3;

    private final PendingImages pendingImages;
    private final MemberImages memberImages;
    private final String repository;
    private final PendingImages.Part blob;
    private @Nullable InputStream source;
    private long position;

    /** @throws IOException if no member delivers the blob */
    PendingBlob(PendingImages pendingImages, String repository, PendingImages.Part blob) throws IOException {
        this.pendingImages = pendingImages;
        this.memberImages = pendingImages.memberImages();
        this.repository = repository;
        this.blob = blob;
        this.source = open();
    }

    /** Opens a source. Returns null if a download that may contain the blob is starting; the caller then tries again. */
    private @Nullable InputStream open() throws IOException {
        if (blob.bytes() < PendingImages.LARGE_BYTES) {
            InputStream local = openStoredOrArriving(false);
            return local != null ? local : fromPosition(pendingImages.fetch(blob.image(), blob.digest()));
        }
        long deadlineNanos = System.nanoTime() + START_TIMEOUT.toNanos();
        for (boolean keepWaiting = true;
                keepWaiting;
                LockSupport.parkNanos(keepWaiting ? POLL_INTERVAL.toNanos() : 0)) {
            // Call isExpected before isDownloadStarting: a download that starts between the two calls would
            // otherwise be missed by both.
            keepWaiting = memberImages.isExpected(repository, blob.image()) && System.nanoTime() - deadlineNanos < 0;
            boolean isStarting = memberImages.isDownloadStarting(repository);
            InputStream local = openStoredOrArriving(true);
            if (local != null || isStarting) {
                return local;
            }
        }
        Runnable resumeDownloads = memberImages.postponeDownloads(repository);
        try {
            // A download may have started just before the postponement.
            boolean isStarting = memberImages.isDownloadStarting(repository);
            InputStream local = openStoredOrArriving(true);
            return local != null || isStarting ? local : fromPosition(pendingImages.fetchLarge(repository, blob));
        } finally {
            resumeDownloads.run();
        }
    }

    /** Opens the content at the current position, or at its end if the content is truncated before that position. */
    private InputStream fromPosition(FetchedContent content) {
        return content.stream(Math.min(position, content.bytes()));
    }

    private @Nullable InputStream openStoredOrArriving(boolean mayWait) throws IOException {
        Optional<Path> stored = memberImages.servedImages(repository).stream()
                .flatMap(image -> image.blob(blob.digest()).stream())
                .findFirst();
        return stored.isPresent()
                ? Channels.newInputStream(Files.newByteChannel(stored.get()).position(position))
                : memberImages
                        .openArrivingBlob(blob.digest(), position, mayWait)
                        .orElse(null);
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        for (int switches = 0; position < blob.bytes(); switches++) {
            while (source == null) {
                LockSupport.parkNanos(POLL_INTERVAL.toNanos());
                source = open();
            }
            try {
                int count = source.read(into, offset, length);
                if (count < 0) {
                    throw new EOFException(blob.digest() + " ended after " + position + " bytes");
                }
                position += count;
                return count;
            } catch (IOException e) {
                close();
                if (switches == SWITCHES_MAX) {
                    throw e;
                }
            }
        }
        return -1;
    }

    @Override
    public void close() throws IOException {
        if (source != null) {
            source.close();
            source = null;
        }
    }
}
