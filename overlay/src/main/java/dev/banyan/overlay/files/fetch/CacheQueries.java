package dev.banyan.overlay.files.fetch;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.base.threads.Futures;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.files.transfers.TransferWiring;
import dev.banyan.overlay.group.GroupContext;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Requests content from the group by key alone, or runs an {@link UnsizedDownload}. On the group's event loop. */
final class CacheQueries {
    private static final Logger LOG = LoggerFactory.getLogger(CacheQueries.class);
    private static final int OPEN_QUERIES_MAX = 256;
    private static final Duration OFFER_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration LEASE_RENEWAL_INTERVAL = Duration.ofMillis(200);

    /** An operator has cancelled the download, so its clients must not fall back to the origin. */
    static final class CancelledException extends IOException {
        private static final long serialVersionUID = 1;

        CancelledException(String reason) {
            super(reason);
        }
    }

    private final TransferWiring wiring;
    private final Map<String, CompletableFuture<Optional<SharedCopy>>> openQueries = new HashMap<>();

    /** By key, the downloads that open queries will start if this node gets the lease. */
    private final Map<String, UnsizedDownload> pendingDownloads = new HashMap<>();

    /** The keys of the open queries whose downloads have started. */
    private final Map<TransferId, String> keysByRunningDownload = new HashMap<>();

    CacheQueries(TransferWiring wiring) {
        this.wiring = wiring;
    }

    /**
     * Requests content. {@code answer} completes with the arriving copy, or empty once {@code download} has cached the content.
     *
     * @param download runs if this node gets the lease; if null, {@code answer} fails if no member offers the content in time
     */
    void ask(String key, @Nullable UnsizedDownload download, CompletableFuture<Optional<SharedCopy>> answer) {
        CompletableFuture<Optional<SharedCopy>> existing = openQueries.get(key);
        if (existing != null) {
            var _ = existing.whenComplete((content, failure) -> Futures.complete(answer, content, failure));
            return;
        }
        if (wiring.group().isOver() || openQueries.size() >= OPEN_QUERIES_MAX) {
            answer.completeExceptionally(new OverlayException("cannot query the group for " + key + ": "
                    + (openQueries.size() >= OPEN_QUERIES_MAX
                            ? OPEN_QUERIES_MAX + " queries are pending; try again later"
                            : GroupContext.LEFT)));
            return;
        }
        openQueries.put(key, answer);
        if (download == null) {
            // If no member has the content, the root replies only with a lease. That is useless without a download, so
            // the query needs a timeout.
            wiring.group().runOnLoop(OFFER_TIMEOUT, () -> failAsNotCached(key, answer));
        } else {
            pendingDownloads.put(key, download);
            // Queries complete on the event loop, so this callback may access the map.
            var _ = answer.whenComplete((_, _) -> {
                pendingDownloads.remove(key, download);
                download.cancel();
            });
        }
        wiring.tellCoordinator((coordinator, now) -> coordinator.want(now, key, true));
    }

    /**
     * Starts the download of a query, now that this node has the lease.
     *
     * @param announceCached announces the cached content; runs on the download's thread
     * @return false if there is no download to start
     */
    boolean startDownload(String key, Executor threads, Runnable announceCached) {
        UnsizedDownload download = pendingDownloads.remove(key);
        CompletableFuture<Optional<SharedCopy>> answer = openQueries.get(key);
        if (download == null || answer == null) {
            return false;
        }
        TransferId id = wiring.nextId();
        keysByRunningDownload.put(id, key);
        wiring.history().addUnannounced(id, () -> download.status(id));
        var _ = answer.whenComplete((_, _) -> {
            keysByRunningDownload.remove(id);
            wiring.history().removeUnannounced(id);
        });
        try {
            threads.execute(() -> {
                try {
                    download.run();
                    announceCached.run();
                    wiring.group().runOnLoop(() -> {
                        openQueries.remove(key, answer);
                        wiring.tellCoordinator((coordinator, now) -> coordinator.unwant(now, key));
                        answer.complete(Optional.empty());
                    });
                } catch (IOException | RuntimeException e) {
                    LOG.debug("the download of {} has ended", key, e);
                    wiring.group().runOnLoop(() -> failAsNotCached(key, answer));
                }
            });
            scheduleLeaseRenewal(key, download, answer);
        } catch (RejectedExecutionException e) {
            wiring.group().runOnLoop(() -> failAsNotCached(key, answer));
        }
        return true;
    }

    /** Ends a running download at an operator's request. Its clients fail with a {@link CancelledException}; another member that waits takes over. */
    void cancel(TransferId id, String reason) {
        Optional.ofNullable(keysByRunningDownload.get(id))
                .ifPresent(
                        key -> fail(key, Objects.requireNonNull(openQueries.get(key)), new CancelledException(reason)));
    }

    private void scheduleLeaseRenewal(
            String key, UnsizedDownload download, CompletableFuture<Optional<SharedCopy>> answer) {
        wiring.group().runOnLoop(LEASE_RENEWAL_INTERVAL, () -> {
            if (!answer.isDone()) {
                if (download.isAlive()) {
                    wiring.tellCoordinator((coordinator, now) -> coordinator.downloadProgressed(now, key));
                }
                scheduleLeaseRenewal(key, download, answer);
            }
        });
    }

    /** Fails the open query, if any, because this node cannot store the content that another member offers. */
    void onCannotStore(String key) {
        Optional.ofNullable(openQueries.get(key))
                .ifPresent(answer -> wiring.group().runOnLoop(() -> {
                    failAsNotCached(key, answer);
                    // Leave the transfer, or the next query would not learn of it and would start a competing download.
                    wiring.tellCoordinator((coordinator, now) -> coordinator.contentEvicted(now, key));
                }));
    }

    private void failAsNotCached(String key, CompletableFuture<Optional<SharedCopy>> answer) {
        fail(key, answer, new OverlayException("no member has " + key + " in its cache"));
    }

    private void fail(String key, CompletableFuture<Optional<SharedCopy>> answer, Exception failure) {
        if (openQueries.remove(key, answer)) {
            wiring.tellCoordinator((coordinator, now) -> coordinator.unwant(now, key));
            answer.completeExceptionally(failure);
        }
    }

    /** Completes the open query, if any, with the copy that will receive the content from a transfer. */
    void onIncomingCopy(String key, SharedCopy content) {
        CompletableFuture<Optional<SharedCopy>> answer = openQueries.remove(key);
        if (answer != null) {
            answer.complete(Optional.of(content));
        }
    }

    /** Fails all open queries, because this node has left the group. */
    void close(String reason) {
        openQueries.forEach((key, answer) -> answer.completeExceptionally(
                new OverlayException("cannot query the group for " + key + ": " + reason)));
        openQueries.clear();
    }
}
