package dev.banyan.overlay.files.fetch;

import dev.banyan.overlay.TransferStatus;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.base.platform.SparseOutputStream;
import dev.banyan.overlay.engine.bulk.disk.Digests;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.files.fetch.cache.ContentCache;
import dev.banyan.overlay.files.fetch.origin.OriginClient;
import dev.banyan.overlay.files.fetch.origin.OriginContent;
import dev.banyan.overlay.files.fetch.origin.OriginException;
import dev.banyan.overlay.files.fetch.origin.core.CacheKeys;
import dev.banyan.overlay.files.fetch.origin.core.Representation;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Downloads content of unknown length into the cache, from which the group then receives it like any cached file. If
 * the download fails, an empty cache entry is stored to mark the failure. That sends all waiting members to the origin
 * at once; otherwise each would repeat the attempt in turn.
 */
final class UnsizedDownload {
    static final Duration FAILURE_RETENTION = Duration.ofSeconds(30);

    private static final Duration SILENCE_MAX = Duration.ofSeconds(30);
    private static final Logger LOG = LoggerFactory.getLogger(UnsizedDownload.class);
    private static final int BUFFER_BYTES = 64 * 1024;
    private static final int RESERVATION_STEP_BYTES = 16 << 20;

    private final String key;
    private final OriginContent content;
    private final FetchResources resources;
    private final FetchRequests requests;
    private volatile Optional<InputStream> responseBody = Optional.empty();
    private volatile long receivedBytes;
    private volatile boolean cancelled;
    private volatile boolean succeeded;
    private volatile long lastDataNanos = System.nanoTime();

    UnsizedDownload(String key, OriginContent content, FetchResources resources, FetchRequests requests) {
        this.key = key;
        this.content = content;
        this.resources = resources;
        this.requests = requests;
    }

    /** Stores the content, or an empty entry on failure. Stores nothing, and throws, if cancelled. Blocking. */
    void run() throws IOException {
        lastDataNanos = System.nanoTime();
        ContentCache cache = requests.requireCache();
        try {
            cache.add(key, this::downloadTo);
            succeeded = true;
        } catch (IOException e) {
            if (cancelled) {
                throw e;
            }
            LOG.warn("cannot share {}: {}", content.request(), e.getMessage());
            cache.writeLabel(key, content.request().name());
            cache.add(key, _ -> {});
        } finally {
            if (!requests.isInUse(key)) {
                cache.space().release(key);
            }
        }
    }

    private void downloadTo(Path file) throws IOException {
        OriginClient.ContentAndBody response = resources.origin().get(content.request());
        responseBody = response.body();
        Optional<String> digest = content.request().digest();
        try (DigestInputStream body = new DigestInputStream(response.body().orElseThrow(), Sha256.create());
                OutputStream out = SparseOutputStream.appendingTo(file)) {
            Representation found = response.content().representation();
            if (!found.isSameAs(content.representation())
                    || found.cacheKey().or(found::unsizedCacheKey).isEmpty()) {
                throw OriginException.changed(content.request().url());
            }
            body.on(digest.isPresent());
            byte[] part = new byte[BUFFER_BYTES];
            long bytes = 0;
            long reservedBytes = 0;
            for (int length = body.read(part); length >= 0; length = body.read(part)) {
                if (cancelled) {
                    throw new ClosedChannelException();
                }
                lastDataNanos = System.nanoTime();
                bytes += length;
                reservedBytes = bytes > reservedBytes ? reserve(bytes) : reservedBytes;
                out.write(part, 0, length);
                receivedBytes = bytes;
            }
            if (digest.isPresent()) {
                Digests.requireMatchesKey(digest.get(), body.getMessageDigest());
            }
        }
    }

    private long reserve(long bytes) throws NotSharedException {
        if (!requests.requireCache().space().fitsLimit(2 * bytes)) {
            throw new NotSharedException("it has no stated length, and exceeds half of banyan.origin.limit");
        }
        long wanted = bytes + Math.min(bytes / 4, RESERVATION_STEP_BYTES);
        Optional<String> noRoom = requests.reserve(key, content.request().name(), wanted);
        if (noRoom.isPresent()) {
            throw new NotSharedException(noRoom.get());
        }
        return wanted;
    }

    /** Returns whether the entry records a failed download. Blocking. */
    static boolean hasFailed(ContentCache cache, String key) {
        return key.startsWith(CacheKeys.UNSIZED_PREFIX)
                && cache.find(key).filter(entry -> entry.bytes() == 0).isPresent();
    }

    /** Returns whether the entry records a failure that is older than {@link #FAILURE_RETENTION}, which can happen after a restart. Blocking. */
    static boolean hasExpiredFailure(ContentCache cache, String key) {
        return hasFailed(cache, key)
                && System.currentTimeMillis() - cache.path(key).toFile().lastModified() > FAILURE_RETENTION.toMillis();
    }

    /** Returns false if the origin has stalled, so that another member should try. Any thread. */
    boolean isAlive() {
        return System.nanoTime() - lastDataNanos < SILENCE_MAX.toNanos();
    }

    /** Returns whether this download stored the content. Any thread. */
    boolean hasSucceeded() {
        return succeeded;
    }

    /** Returns this download's entry in the list of transfers. Any thread. */
    TransferStatus status(TransferId id) {
        long bytes = receivedBytes;
        return new TransferStatus(
                id.toString(),
                id.source(),
                content.request().name(),
                bytes,
                bytes,
                0,
                TransferStatus.State.RECEIVING,
                0,
                0,
                0,
                0,
                0,
                0,
                Duration.ZERO,
                "",
                Optional.empty(),
                Optional.empty(),
                false,
                true,
                Optional.empty());
    }

    /** Stops the download. Any thread; never blocks. */
    void cancel() {
        cancelled = true;
        responseBody.ifPresent(body -> resources.downloadPool().offer(() -> OriginClient.close(body)));
    }
}
