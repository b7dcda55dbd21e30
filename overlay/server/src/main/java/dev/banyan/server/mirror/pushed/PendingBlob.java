package dev.banyan.server.mirror.pushed;

import dev.banyan.overlay.base.BlockInputStream;
import dev.banyan.overlay.deploy.image.MemberImages;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/**
 * Reads a blob of an image that this member has not stored yet: from the image's background download if that runs or is about to, and otherwise through the
 * group by digest. It changes the source when one fails. The caller verifies the digest. Blocking; one thread.
 */
final class PendingBlob extends BlockInputStream {
    /** How long a large blob waits for a background download to start. */
    private static final Duration START_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration POLL = Duration.ofMillis(20);

    /** Changes of the source without progress. */
    private static final int CHANGES_MAX = 3;

    private final PendingImages images;
    private final String repository;
    private final PendingImages.Part part;
    private Closeable postponement = () -> {};
    private InputStream source;
    private long position;

    /** @throws IOException if no member delivers it */
    PendingBlob(PendingImages images, String repository, PendingImages.Part part) throws IOException {
        this.images = images;
        this.repository = repository;
        this.part = part;
        this.source = open();
    }

    private InputStream open() throws IOException {
        MemberImages member = images.member();
        boolean isLarge = part.bytes() >= PendingImages.LARGE_BYTES;
        long deadlineNanos = System.nanoTime() + START_TIMEOUT.toNanos();
        for (boolean waits = true; waits; LockSupport.parkNanos(waits ? POLL.toNanos() : 0)) {
            // Before the sources, because a download stops being expected when its image is stored.
            waits = isLarge && member.isExpected(repository, part.image()) && System.nanoTime() - deadlineNanos < 0;
            Optional<Path> stored = member.served(repository).stream()
                    .flatMap(image -> image.blob(part.digest()).stream())
                    .findFirst();
            if (stored.isPresent()) {
                InputStream file = Files.newInputStream(stored.get());
                file.skip(position);
                return file;
            }
            Optional<InputStream> arriving = member.arriving(part.digest(), position, isLarge);
            if (arriving.isPresent()) {
                return arriving.get();
            }
        }
        postponement = isLarge ? member.postpone(repository) : postponement;
        try {
            return images.fetch(part.image(), part.digest()).stream(position);
        } catch (IOException | IllegalArgumentException e) {
            postponement.close();
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        for (int changes = 0; position < part.bytes(); changes++) {
            try {
                int count = source.read(into, offset, length);
                if (count < 0) {
                    throw new EOFException(part.digest() + " ended after " + position + " bytes");
                }
                position += count;
                return count;
            } catch (IOException e) {
                close();
                if (changes == CHANGES_MAX) {
                    throw e;
                }
                source = open();
            }
        }
        return -1;
    }

    @Override
    public void close() throws IOException {
        postponement.close();
        source.close();
    }
}
