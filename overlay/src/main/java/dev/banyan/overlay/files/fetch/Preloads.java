package dev.banyan.overlay.files.fetch;

import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.Transfer;
import dev.banyan.overlay.base.storage.DiskBudget;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.disk.StoredName;
import dev.banyan.overlay.engine.bulk.transfer.OriginFetch;
import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.overlay.files.fetch.cache.CachedFile;
import dev.banyan.overlay.files.fetch.cache.ContentCache;
import dev.banyan.overlay.files.fetch.origin.OriginClient;
import dev.banyan.overlay.files.fetch.origin.OriginContent;
import dev.banyan.overlay.files.fetch.origin.OriginException;
import dev.banyan.overlay.files.fetch.origin.Retries;
import dev.banyan.overlay.files.fetch.origin.core.Representation;
import dev.banyan.overlay.files.transfers.Announcer;
import dev.banyan.overlay.files.transfers.GroupTransfers;
import dev.banyan.overlay.files.transfers.OutgoingTransfer;
import dev.banyan.overlay.files.transfers.TransferWiring;
import dev.banyan.overlay.group.GroupContext;
import dev.banyan.overlay.net.url.HttpUrl;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Sends downloaded content to members before their clients request it. */
public final class Preloads {
    private static final Duration RETRY_AFTER_MAX = Duration.ofMinutes(10);
    /** A damaged copy is evicted and downloaded again, once. */
    private static final int ATTEMPTS_MAX = 2;

    /** The most requests to origins that one call of {@link #identify(List)} runs concurrently. */
    private static final int CONCURRENT_CHECKS_MAX = 4;

    /**
     * One of several files that are preloaded together.
     *
     * @param bytes empty if it is not known
     */
    public record Item(URI uri, FetchOptions options, Optional<Long> bytes) {}

    /**
     * The cache entries of files that are preloaded together.
     *
     * @param lengths in bytes, by the file name of the cache entry
     * @param skipped the number of files whose check at the origin failed, or that cannot be shared
     */
    public record Entries(Map<String, Long> lengths, int skipped) {}

    private final Fetches fetches;
    private final TransferWiring wiring;
    private final GroupContext group;
    private final Announcer announcer;
    private final FetchResources resources;
    /** This node's running preloads, by cache key. Accessed by any thread. */
    private final Map<String, Transfer> running = new ConcurrentHashMap<>();

    Preloads(Fetches fetches, TransferWiring wiring, Announcer announcer, FetchResources resources) {
        this.fetches = fetches;
        this.wiring = wiring;
        this.group = wiring.group();
        this.announcer = announcer;
        this.resources = resources;
    }

    /**
     * Sends content to members. If this node downloads the content from its origin, it sends during the download;
     * otherwise it sends once the content is in its cache. Any thread.
     *
     * @param limit the rate at which each member may send it, in bits per second; 0 for no limit
     * @return completes when the transfer has started
     */
    public CompletionStage<Transfer> preload(URI uri, FetchOptions options, RecipientSet recipients, long limit) {
        PendingFetch.Preload preload = new PendingFetch.Preload(recipients, limit, new CompletableFuture<>());
        Optional<String> groupOnlyDigest = options.digest().filter(_ -> options.onlyFromGroup());
        FetchRequests.Task<Boolean> task = groupOnlyDigest.isPresent()
                ? () -> fetchAndSend(
                        groupOnlyDigest.get(),
                        groupOnlyDigest.get(),
                        () -> fetches.requests().findInCacheOrGroup(groupOnlyDigest.get()),
                        preload)
                : () -> fetchAndSend(check(uri, options), options, preload);
        var _ = fetches.requests().submit(task).exceptionally(preload.begun()::completeExceptionally);
        return preload.begun();
    }

    /**
     * Determines files' cache entries without downloading them. Contacts an origin only if a digest or length is unknown. Any thread.
     *
     * @return fails with an {@link OverlayException} if a file is too large for this node's cache
     */
    public CompletionStage<Entries> identify(List<Item> items) {
        Queue<Item> remaining = new ConcurrentLinkedQueue<>(items);
        Map<String, Long> lengths = new ConcurrentHashMap<>();
        AtomicInteger skipped = new AtomicInteger();
        FetchRequests.Task<Boolean> drain = () -> {
            for (Item item = remaining.poll(); item != null; item = remaining.poll()) {
                try {
                    identify(item, lengths);
                } catch (IOException e) {
                    // The later preload of this file will report the cause.
                    skipped.incrementAndGet();
                }
            }
            return true;
        };
        return CompletableFuture.allOf(
                        Stream.generate(() -> fetches.requests().submit(drain).toCompletableFuture())
                                .limit(CONCURRENT_CHECKS_MAX)
                                .toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> new Entries(lengths, skipped.get()));
    }

    private void identify(Item item, Map<String, Long> lengths) throws IOException {
        OriginContent content =
                item.options().digest().isPresent() && item.bytes().isPresent()
                        ? null
                        : check(item.uri(), item.options());
        String key = (content == null ? item.options().digest() : content.cacheKey())
                .orElseThrow(() -> new NotSharedException("it has no cache key"));
        long bytes = content == null ? item.bytes().orElseThrow() : content.bytes();
        ContentCache cache = fetches.requests().requireCache();
        if (!cache.space().fitsLimit(key, bytes) && !cache.has(key)) {
            throw new OverlayException(HttpUrl.of(item.uri()) + " has " + DiskBudget.formatSize(bytes)
                    + " and must pass through this node's cache, which has room for "
                    + DiskBudget.formatSize(cache.space().unpinnedLimitBytes())
                    + "; raise banyan.origin.limit, or preload from another node");
        }
        lengths.put(StoredName.of(key), bytes);
    }

    /** Checks the request at the origin, waiting through short outages. Blocks. */
    private OriginContent check(URI uri, FetchOptions options) throws IOException {
        Retries retries = Retries.forClient(RETRY_AFTER_MAX);
        while (true) {
            try {
                return resources
                        .origin()
                        .check(OriginClient.request(uri, options))
                        .discardBody();
            } catch (OriginException e) {
                Retries.pause(retries.delayAfterFailure(e, 0, System.nanoTime()).orElseThrow(() -> e));
            }
        }
    }

    private boolean fetchAndSend(OriginContent content, FetchOptions options, PendingFetch.Preload preload)
            throws IOException {
        Representation representation = content.representation();
        String key = representation
                .cacheKey()
                .orElseThrow(() -> new NotSharedException(
                        representation.restriction().orElseThrow() + "; members could not use a preloaded copy"
                                + (representation.length().isPresent() ? " unless its digest is given" : "")));
        return fetchAndSend(
                key,
                content.request().name(),
                () -> fetches.requests().obtainSharedCopy(content, options, preload),
                preload);
    }

    /** Gets the content into the cache, then sends the cached copy, unless a download has already started the transfer. Blocks. */
    private boolean fetchAndSend(
            String key, String name, FetchResult.SharedCopyProvider copyProvider, PendingFetch.Preload preload)
            throws IOException {
        for (int attempt = 1; ; attempt++) {
            if (copyProvider.join() instanceof IncomingCopy copy) {
                copy.awaitCommit();
            }
            if (preload.begun().isDone()) {
                return true;
            }
            try {
                // Verify first: damage that is found now costs only a download, but during the transfer it would fail
                // the preload.
                CachedFile file = fetches.requests().openVerified(key);
                TransferHeader draft =
                        fetches.newHeader(name, file.sizeBytes(), preload.recipients(), new OriginFetch(key, 1, true));
                fetches.offerPatchesThen(
                        draft, preload.limit(), () -> afterEarlierPreloads(key, () -> send(key, draft, file, preload)));
                return true;
            } catch (StoreException e) {
                if (attempt == ATTEMPTS_MAX) {
                    throw e;
                }
            }
        }
    }

    /** Runs {@code next} once no preload of the key is running. A second transfer would supersede the first before it has finished. */
    private void afterEarlierPreloads(String key, Runnable next) {
        Transfer earlier = running.get(key);
        if (earlier == null || earlier.completion().toCompletableFuture().isDone()) {
            next.run();
        } else {
            earlier.completion().whenComplete((_, _) -> afterEarlierPreloads(key, next));
        }
    }

    /** Starts sending a cached file on the event loop, after filling in the lease epoch of {@code draft}. */
    private void send(String key, TransferHeader draft, CachedFile file, PendingFetch.Preload preload) {
        boolean accepted = group.runOnLoop(() -> {
            OriginFetch fetch = new OriginFetch(key, group.core().nextLeaseEpoch(key), true);
            send(file, draft.withNameAndKind(draft.fileName(), new TransferKind.Fetched(fetch)), preload);
            wiring.tellCoordinator((coordinator, now) -> coordinator.downloadCompleted(now, key));
        });
        if (!accepted) {
            file.close();
            preload.begun().completeExceptionally(new OverlayException(GroupContext.STOPPED));
        }
    }

    /**
     * Starts the transfer. On the group's event loop.
     *
     * @param file null if this node is still downloading the content
     */
    void send(@Nullable CachedFile file, TransferHeader header, PendingFetch.Preload preload) {
        OutgoingTransfer transfer = new OutgoingTransfer(header, wiring);
        String key = header.kind().cacheKey().orElseThrow();
        running.put(key, transfer);
        transfer.completion().whenComplete((_, _) -> running.remove(key, transfer));
        announcer.send(new GroupTransfers.Sending(file, transfer), Optional.empty(), preload.limit());
        preload.begun().complete(transfer);
    }
}
