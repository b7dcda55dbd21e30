package dev.banyan.server.admin.registry;

import dev.banyan.server.admin.registry.RegistryException.Code;
import dev.banyan.server.mirror.common.Status;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.SinkQueueWithCancel;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/** Reads the entity of a Pekko request on a thread that may block. */
final class PekkoBody implements RequestBody {
    /** An unread body up to this size is drained, so the connection stays usable and the client sees the response. */
    private static final long DRAIN_BYTES_MAX = 8 << 20;

    private final HttpEntity entity;
    private final Materializer materializer;
    private final Duration stallTimeout;
    private @Nullable SinkQueueWithCancel<ByteString> partQueue;
    private boolean isComplete;
    private boolean hasFailed;

    PekkoBody(HttpEntity entity, Materializer materializer, Duration stallTimeout) {
        this.entity = entity;
        this.materializer = materializer;
        this.stallTimeout = stallTimeout;
        this.isComplete = entity.isKnownEmpty();
    }

    @Override
    public OptionalLong length() {
        return entity.getContentLengthOption();
    }

    private SinkQueueWithCancel<ByteString> partQueue() {
        if (partQueue == null) {
            partQueue = entity.withoutSizeLimit().getDataBytes().runWith(Sink.queue(), materializer);
        }
        return partQueue;
    }

    @Override
    public Optional<byte[]> next() throws IOException {
        if (isComplete) {
            return Optional.empty();
        }
        hasFailed = true; // reset below if the read succeeds
        try {
            Optional<ByteString> part =
                    partQueue().pull().toCompletableFuture().get(stallTimeout.toMillis(), TimeUnit.MILLISECONDS);
            hasFailed = false;
            isComplete = part.isEmpty();
            return part.map(ByteString::toArray);
        } catch (TimeoutException e) {
            throw new RegistryException(
                    Status.REQUEST_TIMEOUT,
                    Code.BLOB_UPLOAD_INVALID,
                    "no data has arrived for " + stallTimeout.toSeconds() + " s");
        } catch (ExecutionException e) {
            throw new RegistryException(Status.BAD_REQUEST, Code.BLOB_UPLOAD_INVALID, "the body is incomplete");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
    }

    void drainIfSmall() throws IOException {
        try {
            long bytes = length().orElse(0) > DRAIN_BYTES_MAX ? Long.MAX_VALUE : 0;
            while (bytes <= DRAIN_BYTES_MAX && !isComplete && !hasFailed) {
                bytes += next().map(part -> part.length).orElse(0);
            }
        } catch (RegistryException e) {
            // The failure of a discarded body must not replace the response.
        }
    }

    /** Whether some of the body has not been read, so that the connection cannot carry another request. */
    boolean isUnfinished() {
        return !isComplete;
    }

    /** Releases the stream of an unfinished body. */
    void close() {
        if (partQueue != null && !isComplete) {
            partQueue.cancel();
        }
    }
}
