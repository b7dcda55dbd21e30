package dev.banyan.overlay.files.fetch;

import dev.banyan.overlay.engine.bulk.DownloadWriter;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.files.fetch.core.DownloadFailure;
import dev.banyan.overlay.files.fetch.origin.OriginException;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs an {@link OriginDownload} on its own thread to feed a transfer to the group, and sends the heartbeats that keep the lease. */
final class Download {
    private static final Logger LOG = LoggerFactory.getLogger(Download.class);

    private static final Duration HEARTBEAT_INTERVAL = Duration.ofMillis(200);
    /** Heartbeats stop while an unexpected silence lasts longer than this, so that another member can take over. */
    private static final Duration SILENCE_MAX = Duration.ofMillis(500);

    private final TransferHeader header;
    private final FetchResources resources;
    private final OriginDownload originDownload;
    private final LongConsumer onHeartbeat;
    private final BiConsumer<DownloadFailure, IOException> onFailure;

    private volatile boolean abandoned;
    private volatile boolean finished;

    /**
     * The callbacks run on any thread, and not after {@link #abandon}.
     *
     * @param onHeartbeat receives the download's position at each heartbeat
     */
    Download(
            TransferHeader header,
            OriginDownload originDownload,
            FetchResources resources,
            LongConsumer onHeartbeat,
            BiConsumer<DownloadFailure, IOException> onFailure) {
        this.header = header;
        this.resources = resources;
        this.originDownload = originDownload;
        this.onHeartbeat = onHeartbeat;
        this.onFailure = onFailure;
    }

    TransferHeader header() {
        return header;
    }

    /** Starts the download and the heartbeats. Does not block. */
    void begin(DownloadWriter writer) {
        try {
            resources.downloadPool().execute(() -> run(writer));
            heartbeatAndReschedule();
        } catch (RejectedExecutionException e) {
            fail(writer, DownloadFailure.CACHE, new IOException(e.getMessage(), e));
        }
    }

    /** Stops the download without reporting a failure. Never blocks. */
    void abandon() {
        abandoned = true;
        originDownload.cancel();
    }

    private void run(DownloadWriter writer) {
        DownloadFailure mismatchFailure = DownloadFailure.WRONG_AFTER_RESUMING;
        try {
            long offset = writer.resume();
            mismatchFailure = offset == 0 ? DownloadFailure.WRONG_CONTENT : mismatchFailure;
            originDownload.run(offset, writer::append);
        } catch (OriginException e) {
            fail(writer, e.isOutage() ? DownloadFailure.OUTAGE : DownloadFailure.REJECTED, e);
        } catch (StoreException e) {
            DownloadFailure failure = writer.hasDigestMismatch() ? mismatchFailure : DownloadFailure.CACHE;
            String culprit = failure == DownloadFailure.WRONG_CONTENT ? "; the origin sent wrong content" : "";
            fail(writer, failure, new IOException(e.getMessage() + culprit, e));
        } catch (IOException e) {
            fail(writer, DownloadFailure.OUTAGE, e);
        } catch (RuntimeException e) {
            LOG.error("the download of {} failed with an internal error", header.fileName(), e);
            fail(writer, DownloadFailure.CACHE, new IOException("internal error: " + e, e));
        } finally {
            finished = true;
        }
    }

    private void fail(DownloadWriter writer, DownloadFailure failure, IOException cause) {
        if (!abandoned) {
            // Report the failure first, because failing the writer ends the transfer.
            onFailure.accept(failure, cause);
            writer.fail(String.valueOf(cause.getMessage()));
        }
    }

    private void heartbeatAndReschedule() {
        if (finished || abandoned) {
            return;
        }
        if (originDownload.isAlive(SILENCE_MAX)) {
            onHeartbeat.accept(originDownload.position());
        }
        // A heartbeat never blocks, so it runs on the timer's thread.
        CompletableFuture.delayedExecutor(HEARTBEAT_INTERVAL.toMillis(), TimeUnit.MILLISECONDS, Runnable::run)
                .execute(this::heartbeatAndReschedule);
    }
}
