package dev.banyan.server.mirror.registry;

import dev.banyan.overlay.FetchedContent;
import dev.banyan.overlay.FetchedContent.From;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.files.fetch.origin.OriginException;
import dev.banyan.overlay.files.fetch.origin.OriginResponse;
import dev.banyan.server.mirror.common.ByteRange;
import dev.banyan.server.mirror.common.Status;
import dev.banyan.server.mirror.oci.RegistryPath;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads a range of a blob for one response. The bytes normally come from the group. They come from the registry if the
 * range is far ahead of the group's download, or if that download fails midway. Used by the handler's thread only.
 */
final class BlobReader implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(BlobReader.class);

    /** A range that ends with the blob waits for the download if it starts at most this far ahead of it. */
    private static final long WAIT_BYTES_MAX = 256 * 1024;
    /** Any range waits if, at the download's current rate, the bytes that it needs arrive within this time. */
    private static final Duration WAIT_MAX = Duration.ofSeconds(2);

    private static final Duration SAMPLE_INTERVAL = Duration.ofMillis(200);
    /** How many times one response may be resumed from the registry, though never twice at the same position. */
    private static final int RESUMES_MAX = 8;

    private final Pull pull;
    private final RegistryPath path;
    private final FetchedContent content;
    private final ByteRange range;
    private final boolean onlyCached;
    private final boolean isUnverified;
    /**
     * The digest of the bytes read; present for a whole blob that is still being downloaded. Switching to the registry
     * skips the group's verification, so this digest must detect corrupt bytes from the group.
     */
    private final Optional<MessageDigest> digest;

    private InputStream stream = InputStream.nullInputStream();
    private boolean isFromRegistry;
    private long position;
    private long resumedAt = -1;
    private int resumeCount;

    /** @param onlyCached whether the registry must not be asked */
    BlobReader(Pull pull, RegistryPath path, FetchedContent content, ByteRange range, boolean onlyCached) {
        this.pull = pull;
        this.path = path;
        this.content = content;
        this.range = range;
        this.onlyCached = onlyCached;
        this.isUnverified = content.available() < content.bytes();
        this.digest =
                isUnverified && range.bytes() == content.bytes() ? Optional.of(Sha256.create()) : Optional.empty();
        this.position = range.from();
    }

    /** The current source of the bytes. */
    From source() {
        return isFromRegistry ? From.ORIGIN : content.from();
    }

    /**
     * Chooses the source and reads the first bytes.
     *
     * @return the number of bytes, or -1 if the range is empty
     * @throws GroupException if the source fails
     */
    int readFirst(byte[] buffer) throws IOException {
        // The group withholds only the last bytes of a blob until it is verified. A range that stops before those bytes
        // would be unverified, so it must wait for the whole blob.
        boolean needsWhole = isUnverified && range.to() < content.bytes();
        long needed = needsWhole ? content.bytes() : position - WAIT_BYTES_MAX;
        boolean isRegistryOpen = !onlyCached && !awaitIfArrivingSoon(needed) && openRegistry(false);
        try {
            if (!isRegistryOpen) {
                stream = openGroup(needsWhole);
            }
            return updateAndCheckDigest(buffer, readSource(buffer));
        } catch (IOException e) {
            throw new GroupException(e);
        }
    }

    private InputStream openGroup(boolean awaitVerification) throws IOException {
        if (awaitVerification) {
            try (InputStream end = content.stream(content.bytes() - 1)) {
                end.readAllBytes();
            }
            if (content.available() < content.bytes()) {
                // Some segments have been evicted. Reading the range would fetch them again, and would end before the
                // blob's digest is checked again.
                throw new IOException("the verified blob does not fit into the cache");
            }
        }
        return content.stream(position);
    }

    /**
     * Reads the next bytes.
     *
     * @return the number of bytes, or -1 at the end of the range
     * @throws IOException if no source has the rest, or if the blob does not match its digest, in which case its last
     *     bytes are not returned
     */
    int read(byte[] buffer) throws IOException {
        try {
            return updateAndCheckDigest(buffer, readResuming(buffer));
        } catch (IOException e) {
            LOG.warn("aborting the response for {} at byte {}: {}", path, position, e.getMessage());
            throw e;
        }
    }

    private int readResuming(byte[] buffer) throws IOException {
        while (true) {
            try {
                return readSource(buffer);
            } catch (IOException e) {
                // After a switch to the registry, only the digest can check the unverified bytes read from the group.
                boolean isSafeToResume = isFromRegistry || !isUnverified || digest.isPresent();
                if (onlyCached
                        || !isSafeToResume
                        || position == resumedAt
                        || ++resumeCount > RESUMES_MAX
                        || !openRegistry(true)) {
                    throw e;
                }
                resumedAt = position;
                LOG.info("continuing {} from the registry at byte {}: {}", path, position, e.getMessage());
            }
        }
    }

    private int readSource(byte[] buffer) throws IOException {
        if (position == range.to()) {
            return -1;
        }
        int count = stream.read(buffer, 0, (int) Math.min(buffer.length, range.to() - position));
        if (count < 0) {
            throw new EOFException("the blob ended after " + position + " of " + content.bytes() + " bytes");
        }
        position += count;
        return count;
    }

    private int updateAndCheckDigest(byte[] buffer, int count) throws IOException {
        if (count > 0 && digest.isPresent()) {
            digest.get().update(buffer, 0, count);
            if (position == range.to()
                    && !Sha256.formatDigest(digest.get().digest()).equalsIgnoreCase(path.reference())) {
                throw new IOException("the content does not match its digest");
            }
        }
        return count;
    }

    /**
     * Waits until the download has {@code needed} bytes. Returns false as soon as its current rate shows that this
     * would take longer than {@link #WAIT_MAX}. A lazy pull, which first reads the end of a layer, must not wait for a
     * slow download, but parallel range requests should share a fast one.
     */
    private boolean awaitIfArrivingSoon(long needed) {
        long available = content.available();
        for (long samples = WAIT_MAX.dividedBy(SAMPLE_INTERVAL); available < needed; samples--) {
            LockSupport.parkNanos(SAMPLE_INTERVAL.toNanos());
            long before = available;
            available = content.available();
            if (needed - available > Math.max(0, available - before) * (samples - 1)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Switches to the registry at the current position.
     *
     * @param maySkip whether to accept a response with the whole blob, and discard its bytes before the position
     * @return false if the registry does not deliver the range
     */
    private boolean openRegistry(boolean maySkip) throws IOException {
        OriginResponse response;
        try {
            response = pull.get(pull.uri(path), new ByteRange(position, range.to()));
        } catch (OriginException e) {
            LOG.debug("the registry does not deliver a range of {}", path, e);
            return false;
        }
        boolean isRange = response.status() == Status.PARTIAL_CONTENT
                && response.header("Content-Range")
                        .orElse("")
                        .matches("bytes " + position + "-\\d+/(\\*|" + content.bytes() + ")");
        boolean isEncoded =
                !response.header("Content-Encoding").orElse("identity").equalsIgnoreCase("identity");
        if (isEncoded || !(isRange || (maySkip && response.status() == Status.OK))) {
            response.close();
            return false;
        }
        InputStream former = stream;
        stream = response.body();
        isFromRegistry = true;
        former.close();
        stream.skipNBytes(isRange ? 0 : position);
        return true;
    }

    @Override
    public void close() throws IOException {
        stream.close();
    }
}
