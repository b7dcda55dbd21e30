package dev.banyan.overlay.files.fetch.origin;

import dev.banyan.overlay.net.url.HttpUrl;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.hc.core5.concurrent.Cancellable;
import org.apache.hc.core5.http.HttpEntity;
import org.apache.hc.core5.http.io.HttpClientConnection;
import org.apache.hc.core5.util.Timeout;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The body of a response of {@link ApacheTransport}. At its end the connection returns to the pool; closing the body
 * earlier aborts the connection, unless the rest is short enough to read and discard.
 */
final class ResponseBody extends HttpTransport.Body {
    private static final Logger LOG = LoggerFactory.getLogger(ResponseBody.class);

    /** The read timeout once a resumable body has begun to arrive. */
    private static final Timeout STALL_TIMEOUT = Timeout.ofSeconds(10);
    /** Reading this much of a redirect or an error page is cheaper than a new connection. */
    private static final int DRAIN_BYTES_MAX = 4096;

    private static final Timeout DRAIN_TIMEOUT = Timeout.ofMilliseconds(200);

    private final HttpUrl url;
    private final Cancellable request;
    private final InputStream content;
    private final HttpClientConnection connection;
    private final ReentrantLock readLock = new ReentrantLock();
    /** Negative if the length is unknown. */
    private long remainingBytes;

    private boolean hasReadData;
    private boolean needsStallTimeout;
    /** Whether the body has ended or been aborted. The connection may then belong to another request. */
    private volatile boolean ended;

    /** @param entity null for a response without a body */
    ResponseBody(HttpUrl url, Cancellable request, @Nullable HttpEntity entity, HttpClientConnection connection)
            throws IOException {
        this.url = url;
        this.request = request;
        this.connection = connection;
        this.ended = entity == null || !entity.isStreaming();
        this.content = entity == null ? InputStream.nullInputStream() : entity.getContent();
        this.remainingBytes = entity == null ? 0 : entity.getContentLength();
    }

    @Override
    void markResumable() {
        needsStallTimeout = true;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws OriginException {
        readLock.lock();
        try {
            int count = content.read(into, offset, length);
            if (count < 0) {
                ended = true;
            } else if (needsStallTimeout && !ended) {
                needsStallTimeout = false;
                connection.setSocketTimeout(STALL_TIMEOUT);
            }
            hasReadData = true;
            remainingBytes -= Math.max(0, count);
            return count;
        } catch (IOException e) {
            ended = true;
            request.cancel();
            if (e instanceof SocketTimeoutException && !hasReadData) {
                throw new OriginException(
                        OriginException.Kind.TIMEOUT,
                        url + " sent no data in time (banyan.origin.first-byte-timeout)",
                        e);
            }
            throw OriginException.disconnected(url, e);
        } finally {
            readLock.unlock();
        }
    }

    @Override
    public void close() {
        if (readLock.tryLock()) {
            try {
                drain();
            } finally {
                readLock.unlock();
            }
        }
        if (!ended) {
            ended = true;
            request.cancel();
        }
    }

    private void drain() {
        if (ended || remainingBytes < 0 || remainingBytes > DRAIN_BYTES_MAX) {
            return;
        }
        try {
            connection.setSocketTimeout(DRAIN_TIMEOUT);
            content.readAllBytes();
            ended = true;
        } catch (IOException e) {
            LOG.debug("the connection to {} is not reused", url.authority(), e);
        }
    }
}
