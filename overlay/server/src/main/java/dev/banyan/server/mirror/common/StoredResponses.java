package dev.banyan.server.mirror.common;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.base.BlockInputStream;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.files.fetch.CacheEntries;
import dev.banyan.overlay.files.fetch.FetchRequests;
import dev.banyan.overlay.files.fetch.origin.core.OriginRequest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The origins' responses that a node caches to serve during an outage ({@link StoredResponse}). A failure to store one
 * never fails a request. Blocking; thread-safe.
 */
public final class StoredResponses {
    private static final Logger LOG = LoggerFactory.getLogger(StoredResponses.class);
    private static final String KEY_PREFIX = "response ";

    /** The key suffix of the second copy of a tombstone. Members never request that key, so no transfer replaces it. */
    private static final String WITHDRAWAL_SUFFIX = " withdrawn";

    /** Limits the number of responses. The cache limits only bytes, but eviction slows down with more entries. */
    private static final int COUNT_MAX = 10_000;

    private static final int WRITES_PER_TRIM = 500;

    /** The size limit of a body that is stored with its response. */
    private static final int BODY_BYTES_MAX = 8 << 20;

    /** The limit on the total size of the bodies that are buffered while they are received. */
    private static final int BUFFERED_BYTES_MAX = 16 << 20;

    private final Supplier<FetchRequests> fetchRequests;
    private final Semaphore bufferBudget = new Semaphore(BUFFERED_BYTES_MAX);
    private long writeCount;
    private boolean lastWriteFailed;

    public StoredResponses(Supplier<FetchRequests> fetchRequests) {
        this.fetchRequests = fetchRequests;
    }

    public static String keyOf(OriginRequest request) {
        String query = request.url().query().map("?"::concat).orElse("");
        return KEY_PREFIX
                + Sha256.hex(request.url() + query + "\n" + request.headers().getOrDefault("Accept", ""));
    }

    /** Returns the response that this node's cache holds for the request, without asking other members. */
    public Optional<StoredResponse> readLocal(OriginRequest request) {
        return read(request, keyOf(request));
    }

    /** Makes this node refuse all responses to this request that were received before now, including those of other members. */
    public void withdraw(OriginRequest request, long nowMillis) {
        StoredResponse tombstone = StoredResponse.tombstone(nowMillis);
        put(request, tombstone, new byte[0]);
        write(request, keyOf(request) + WITHDRAWAL_SUFFIX, tombstone, new byte[0]);
    }

    /** Whether {@link #withdraw} has invalidated the response. */
    public boolean isWithdrawn(OriginRequest request, StoredResponse response) {
        return read(request, keyOf(request) + WITHDRAWAL_SUFFIX)
                .filter(withdrawal -> response.receivedMillis() < withdrawal.receivedMillis())
                .isPresent();
    }

    private Optional<StoredResponse> read(OriginRequest request, String key) {
        try {
            Optional<byte[]> start =
                    new CacheEntries(fetchRequests.get()).firstBytes(key, StoredResponse.LINE_BYTES_MAX);
            return start.isEmpty() ? Optional.empty() : Optional.of(StoredResponse.parse(start.get()));
        } catch (IOException | OverlayException e) {
            LOG.debug("cannot read the stored response of {}", request, e);
            return Optional.empty();
        }
    }

    /** Stores the response to a request, unless a later response is already stored. */
    public void put(OriginRequest request, StoredResponse response, byte[] body) {
        write(request, keyOf(request), response, body);
    }

    private synchronized void write(OriginRequest request, String key, StoredResponse response, byte[] body) {
        // Keep a later entry, unless its time lies in the future, as it can after the clock was set back.
        if (read(request, key)
                .map(StoredResponse::receivedMillis)
                .filter(millis -> millis > response.receivedMillis() && millis <= System.currentTimeMillis())
                .isPresent()) {
            return;
        }
        try {
            CacheEntries entries = new CacheEntries(fetchRequests.get());
            entries.replace(key, "mirror response", response.toCacheEntry(body));
            lastWriteFailed = false;
            if (writeCount++ % WRITES_PER_TRIM == 0) {
                entries.trim(KEY_PREFIX, COUNT_MAX - WRITES_PER_TRIM);
            }
        } catch (IOException | OverlayException e) {
            if (!lastWriteFailed) {
                LOG.warn("cannot store {} for an outage of its origin: {}", request, e.getMessage());
            }
            lastWriteFailed = true;
        }
    }

    /**
     * Wraps the body in a stream that stores the response once the whole body has been read. Nothing is stored if the
     * body exceeds {@link #BODY_BYTES_MAX} or the free buffer space. The caller closes the stream.
     *
     * @param bytes the length of the body; negative if it is unknown
     */
    public InputStream putWhenRead(OriginRequest request, StoredResponse response, InputStream body, long bytes) {
        if (bytes == 0) {
            put(request, response, new byte[0]);
        }
        return bytes == 0 || bytes > BODY_BYTES_MAX
                ? body
                : new RecordingStream(body, bytes, whole -> put(request, response, whole));
    }

    private final class RecordingStream extends BlockInputStream {
        private final InputStream body;
        private final long bytes;
        private final Consumer<byte[]> store;
        private @Nullable ByteArrayOutputStream buffer = new ByteArrayOutputStream();

        RecordingStream(InputStream body, long bytes, Consumer<byte[]> store) {
            this.body = body;
            this.bytes = bytes;
            this.store = store;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            int count;
            try {
                count = body.read(into, offset, length);
            } catch (IOException e) {
                releaseBuffer();
                throw e;
            }
            ByteArrayOutputStream recorded = buffer;
            int added = Math.max(0, count);
            if (recorded == null || recorded.size() + added > BODY_BYTES_MAX || !bufferBudget.tryAcquire(added)) {
                releaseBuffer();
                return count;
            }
            recorded.write(into, offset, added);
            if (bytes < 0 ? count < 0 : recorded.size() == bytes) {
                store.accept(recorded.toByteArray());
                releaseBuffer();
            }
            return count;
        }

        private void releaseBuffer() {
            if (buffer != null) {
                bufferBudget.release(buffer.size());
                buffer = null;
            }
        }

        @Override
        public void close() throws IOException {
            releaseBuffer();
            body.close();
        }
    }
}
