package dev.banyan.overlay.files.fetch;

import dev.banyan.overlay.files.fetch.origin.OriginClient;
import dev.banyan.overlay.files.fetch.origin.OriginContent;
import dev.banyan.overlay.files.fetch.origin.OriginException;
import dev.banyan.overlay.files.fetch.origin.Retries;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Downloads some content and resumes after outages, never mixing versions. One thread runs it; any thread may watch or
 * cancel it.
 */
public final class OriginDownload {
    private static final Logger LOG = LoggerFactory.getLogger(OriginDownload.class);

    private static final int BUFFER_BYTES = 256 * 1024;

    /** Parallel ranges are tried again if they fail after this many bytes. If earlier, one connection is used. */
    private static final long SPORADIC_FAILURE_AFTER_BYTES = 1L << 30;

    /** The pause after parallel ranges fail, so that an origin with a connection limit notices they are closed. */
    private static final Duration FALLBACK_PAUSE = Duration.ofMillis(500);

    /** Receives the content in order. */
    @FunctionalInterface
    public interface Sink {
        void append(byte[] bytes, int length) throws IOException;
    }

    private final FetchWiring wiring;
    private final OriginContent content;
    private final Retries retries;
    private boolean usesParallelRanges = true;

    private volatile long position;
    private volatile boolean cancelled;
    private volatile long lastDataNanos;
    /** Whether silence is expected: at the start, after a Retry-After, during parallel ranges, or while the file is being synced. */
    private volatile boolean expectsSilence = true;

    public OriginDownload(FetchWiring wiring, OriginContent content, Retries retries) {
        this.wiring = wiring;
        this.content = content;
        this.retries = retries;
        this.lastDataNanos = wiring.nanoClock().getAsLong();
    }

    /**
     * Downloads from an offset to the end.
     *
     * @throws OriginException if the origin fails through all retries, or no longer serves this version
     */
    public void run(long offset, Sink sink) throws IOException {
        position = offset;
        if (content.segment().isPresent()) {
            wiring.pause().sleep(content.segment().get().delay());
        }
        while (position < content.bytes()) {
            try {
                downloadRest(sink);
            } catch (OriginException e) {
                Optional<Duration> wait = retries.delayAfterFailure(
                        e, position, wiring.nanoClock().getAsLong());
                if (cancelled || wait.isEmpty()) {
                    throw e;
                }
                expectsSilence = e.retryAfter().isPresent();
                LOG.info("{}; retrying from byte {}", e.getMessage(), position);
                wiring.pause().sleep(wait.get());
            }
        }
    }

    private void downloadRest(Sink sink) throws IOException {
        requireNotCancelled();
        OriginClient origin = wiring.origin().get();
        Optional<InputStream> ranges =
                usesParallelRanges ? origin.openParallel(content, position, wiring.blocking()) : Optional.empty();
        if (ranges.isPresent()) {
            copyRanges(ranges.get(), sink);
        } else {
            drain(origin.open(content, position), sink, false);
        }
    }

    /**
     * Copies parallel ranges to the sink. Origins refuse ranges with all kinds of errors, so after an {@link
     * OriginException} this returns and the caller continues. Only a retryable one with a Retry-After is rethrown.
     */
    private void copyRanges(InputStream ranges, Sink sink) throws IOException {
        long start = position;
        try {
            drain(ranges, sink, true);
        } catch (OriginException e) {
            usesParallelRanges = position - start >= SPORADIC_FAILURE_AFTER_BYTES;
            if (e.isWorthRetrying() && e.retryAfter().isPresent()) {
                throw e;
            }
            LOG.info(
                    "{}; continuing from byte {}{}",
                    e.getMessage(),
                    position,
                    usesParallelRanges ? "" : " on one connection");
            if (position > start) {
                expectsSilence = false;
                wiring.pause().sleep(FALLBACK_PAUSE);
            }
        }
    }

    /** @param isSilenceNormal true for parallel ranges, where no data arrives while the next range is awaited */
    private void drain(InputStream body, Sink sink, boolean isSilenceNormal) throws IOException {
        try (body) {
            byte[] part = new byte[(int) Math.min(BUFFER_BYTES, content.bytes())];
            while (position < content.bytes()) {
                int length = body.read(part, 0, (int) Math.min(part.length, content.bytes() - position));
                requireNotCancelled();
                if (length < 0) {
                    throw OriginException.disconnected(
                            content.request().url(),
                            new EOFException(
                                    "the response ended after " + position + " of " + content.bytes() + " bytes"));
                }
                long end = position + length;
                position = end;
                // The last append syncs the file, which can take long.
                expectsSilence = isSilenceNormal || end == content.bytes();
                lastDataNanos = wiring.nanoClock().getAsLong();
                sink.append(part, length);
            }
        }
    }

    private void requireNotCancelled() throws ClosedChannelException {
        if (cancelled) {
            throw new ClosedChannelException();
        }
    }

    /** The offset of the next byte. */
    long position() {
        return position;
    }

    /** Whether data has arrived within the last {@code silenceMax}, or silence is expected at present. */
    public boolean isAlive(Duration silenceMax) {
        return expectsSilence || wiring.nanoClock().getAsLong() - lastDataNanos < silenceMax.toNanos();
    }

    /** Makes {@link #run} fail before it appends anything more. Never blocks. */
    public void cancel() {
        cancelled = true;
    }
}
