package dev.banyan.overlay.files.fetch;

import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.FetchedContent;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.transfer.OriginFetch;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.files.fetch.cache.CachedFile;
import dev.banyan.overlay.files.fetch.cache.ContentCache;
import dev.banyan.overlay.files.fetch.cache.OutputFiles;
import dev.banyan.overlay.files.fetch.core.Fallback;
import dev.banyan.overlay.files.fetch.core.FetchRequest;
import dev.banyan.overlay.files.fetch.origin.OriginClient;
import dev.banyan.overlay.files.fetch.origin.OriginContent;
import dev.banyan.overlay.files.transfers.TransferWiring;
import dev.banyan.overlay.group.GroupContext;
import dev.banyan.overlay.net.url.HttpUrl;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Handles the blocking steps of download requests: the check at the origin, the cache lookup, and waiting for the group. Thread-safe. */
public final class FetchRequests {
    /** The most cache lookups per request. A lookup is repeated if the content enters the cache before the event loop handles the miss. */
    private static final int LOOKUPS_MAX = 4;

    @FunctionalInterface
    interface Task<T> {
        T run() throws IOException;
    }

    @FunctionalInterface
    private interface MissHandler {
        /** Requests content after a cache miss. Returns empty if the content has entered the cache meanwhile. */
        Optional<SharedCopy> join(CacheLookups.Lookup lookup) throws SharedCopy.Failure;
    }

    private final Fetches fetches;
    private final TransferWiring wiring;
    private final GroupContext group;
    private final FetchResources resources;
    private final CacheLookups lookups;
    private final OutputFiles outputs;

    FetchRequests(
            Fetches fetches,
            TransferWiring wiring,
            FetchResources resources,
            CacheLookups lookups,
            OutputFiles outputs) {
        this.outputs = outputs;
        this.lookups = lookups;
        this.fetches = fetches;
        this.wiring = wiring;
        this.group = wiring.group();
        this.resources = resources;
    }

    public Bundles bundles() {
        return fetches.bundles();
    }

    /** See {@link dev.banyan.overlay.Group#fetch}. */
    public CompletionStage<FetchedContent> fetch(URI uri, FetchOptions options) {
        return fetch(uri, options, Optional.empty());
    }

    /**
     * Like {@link #fetch(URI, FetchOptions)}, for a client that may be writing a file.
     *
     * @param output the client's output file on this machine, from which segments are also served. Such a client can wait for the
     *     complete content, so content of unknown length is shared too
     */
    public CompletionStage<FetchedContent> fetch(URI uri, FetchOptions options, Optional<Path> output) {
        if (options.onlyFromGroup() && options.digest().isPresent()) {
            return fetchCached(options.digest().get());
        }
        return submit(() -> {
            OriginClient.ContentAndBody checked = resources.origin().check(OriginClient.request(uri, options));
            Optional<String> unsized = checked.content().representation().unsizedCacheKey();
            if (unsized.isPresent() && output.isPresent() && !options.onlyFromGroup()) {
                return fetchUnsized(unsized.get(), checked.discardBody());
            }
            return createResult(checked, options, output);
        });
    }

    /** Like {@link #fetch(URI, FetchOptions)}, but fails before downloading unless the origin reports this length. */
    public CompletionStage<FetchedContent> fetchOfLength(URI uri, FetchOptions options, long bytes) {
        return submit(() -> {
            OriginClient.ContentAndBody checked = resources.origin().check(OriginClient.request(uri, options));
            if (!checked.content().representation().length().equals(OptionalLong.of(bytes))) {
                checked.discardBody();
                throw new NotSharedException("it does not have the expected " + bytes + " bytes");
            }
            return createResult(checked, options, Optional.empty());
        });
    }

    /**
     * Like {@link #fetch(URI, FetchOptions)}, without a check at the origin. The caller is responsible for the client's authorization.
     * Content of unknown length is returned once it is complete.
     */
    public CompletionStage<FetchedContent> fetchAuthorized(OriginContent content) {
        Optional<String> unsized = content.representation().unsizedCacheKey();
        if (unsized.isPresent()) {
            return submit(() -> fetchUnsized(unsized.get(), content));
        }
        return submit(() -> createResult(
                new OriginClient.ContentAndBody(content, Optional.empty()), FetchOptions.defaults(), Optional.empty()));
    }

    private FetchResult createResult(OriginClient.ContentAndBody checked, FetchOptions options, Optional<Path> output)
            throws IOException {
        resources.awaitMigration();
        return FetchResult.of(
                resources.wiring(),
                checked,
                !options.onlyFromGroup(),
                sharedCopyProvider(checked.content(), options, output));
    }

    private FetchResult.SharedCopyProvider sharedCopyProvider(
            OriginContent content, FetchOptions options, Optional<Path> output) {
        return new FetchResult.SharedCopyProvider() {
            @Override
            public SharedCopy join() throws SharedCopy.Failure {
                return obtainSharedCopy(content, options, null);
            }

            @Override
            public Optional<Segments> segments() throws IOException {
                int bytes = resources.settings().segmentBytes();
                if (content.bytes() <= bytes
                        || !requireCache().space().fitsLimit((Segments.READ_WINDOW_SEGMENTS + 1L) * bytes)) {
                    return Optional.empty();
                }
                Segments segments = new Segments(
                        resources.origin().checkSegments(content),
                        options,
                        bytes,
                        FetchRequests.this,
                        () -> output.flatMap(outputs::open));
                FetchRequest first = new FetchRequest(
                        segments.firstKey(), bytes, content.request().toString(), FetchRequest.Mode.DOWNLOAD);
                Optional<String> bypassReason = callOnEventLoop(answer -> answer.complete(fetches.bypassReason(first)));
                if (bypassReason.isPresent()) {
                    throw new NotSharedException(bypassReason.get());
                }
                return Optional.of(segments);
            }
        };
    }

    /** Fetches content of unknown length. Waits until it is complete, so that the client can fall back to the origin after any failure. */
    private FetchedContent fetchUnsized(String key, OriginContent content) throws IOException {
        String problem = content.representation().restriction().orElseThrow() + ", and the group could not cache it";
        UnsizedDownload download = new UnsizedDownload(key, content, resources, this);
        if (UnsizedDownload.hasExpiredFailure(requireCache(), key)) {
            evict(key);
        }
        try {
            SharedCopy copy = findCachedOrElse(
                    key, lookup -> callOnEventLoop(answer -> fetches.queryGroup(lookup, download, answer)));
            // An empty entry records a failed download. Evict it after a while, so that the download is retried.
            if (copy.bytes() == 0) {
                Runnable expire = () -> {
                    if (UnsizedDownload.hasFailed(requireCache(), key)) {
                        evict(key);
                    }
                };
                group.runOnLoop(() -> group.runOnLoop(
                        UnsizedDownload.FAILURE_RETENTION,
                        () -> resources.downloadPool().offer(expire)));
                throw new NotSharedException(problem);
            }
            if (copy instanceof IncomingCopy incoming) {
                incoming.awaitCommit();
            }
            FetchResult result = FetchResult.ofGroup(resources.wiring(), key, () -> findInCacheOrGroup(key));
            if (result.bytes() != copy.bytes()) {
                // The empty entry of a failed download has replaced the content.
                throw new NotSharedException(problem);
            }
            result.setFrom(download.hasSucceeded() ? FetchedContent.From.ORIGIN : copy.from());
            return result;
        } catch (SharedCopy.Failure e) {
            throw e.getCause() instanceof CacheQueries.CancelledException
                    ? e
                    : new NotSharedException(problem + ": " + e.getMessage());
        }
    }

    /** Fetches content from this node's or another member's cache, without contacting its origin. Fails if no member has it. */
    public CompletionStage<FetchedContent> fetchCached(String key) {
        FetchResult.SharedCopyProvider sharedCopyProvider = () -> findCachedOrElse(key, lookup -> {
            Optional<SharedCopy> stored = findStoredBlob(key, false);
            return stored.isPresent() ? stored : callOnEventLoop(answer -> fetches.queryGroup(lookup, null, answer));
        });
        return submit(() -> FetchResult.ofGroup(resources.wiring(), OriginFetch.requireKey(key), sharedCopyProvider));
    }

    /** Completes when the cache has an intact copy of the content. A missing or damaged one is replaced from the group, never from the origin. */
    public CompletionStage<?> ensureCached(String key) {
        return submit(() -> {
            try {
                openVerified(key).close();
            } catch (StoreException e) {
                if (findInCacheOrGroup(OriginFetch.requireKey(key)) instanceof IncomingCopy copy) {
                    copy.awaitCommit();
                }
            }
            return key;
        });
    }

    /** Opens a cache entry and verifies all of it. A damaged entry is evicted, and the call throws. Blocks. */
    CachedFile openVerified(String key) throws StoreException {
        CachedFile file = requireCache().open(key, () -> fetches.evicted(key));
        try {
            file.verify();
            return file;
        } catch (StoreException e) {
            file.close();
            throw e;
        }
    }

    /** Returns the keys of the cached earlier versions of a download, newest first. Blocks. */
    public List<String> earlierVersionsOf(TransferHeader download) {
        return resources.contentCache().isEmpty() ? List.of() : fetches.earlierVersionsOf(download);
    }

    /**
     * Runs a task on the client pool. I/O and argument errors fail the result with an {@link OverlayException}.
     *
     * @throws OverlayException if the node has no cache
     */
    <T> CompletionStage<T> submit(Task<T> task) {
        requireCache();
        try {
            return CompletableFuture.supplyAsync(
                    () -> {
                        try {
                            return task.run();
                        } catch (NotSharedException e) {
                            throw new OverlayException("the group cannot share the file: " + e.getMessage(), e);
                        } catch (IOException | IllegalArgumentException e) {
                            throw new OverlayException(String.valueOf(e.getMessage()), e);
                        }
                    },
                    resources.clientPool());
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(new OverlayException(String.valueOf(e.getMessage()), e));
        }
    }

    ContentCache requireCache() {
        return resources
                .contentCache()
                .orElseThrow(() -> new OverlayException(
                        "this node has no cache; set banyan.origin.directory or banyan.state-directory"));
    }

    /**
     * Returns the cached copy of shareable content. After a miss, requests the content and returns the copy that will receive it. Blocks.
     *
     * @param preload the preload to start if this node downloads the content; null for an ordinary request
     */
    SharedCopy obtainSharedCopy(OriginContent content, FetchOptions options, PendingFetch.@Nullable Preload preload)
            throws SharedCopy.Failure {
        String key = content.cacheKey().orElseThrow();
        migrateEntryWithOldKey(content, key);
        boolean isAuthorized = resources.isAuthorizedByRegistry(content);
        if (isAuthorized && preload != null) {
            importStoredLayer(content, key);
        }
        HttpUrl url = content.request().url();
        requireCache().history().recordRequest(url.server(), url.path(), key, content.bytes());
        FetchRequest.Mode mode = preload == null ? FetchRequest.Mode.DOWNLOAD : FetchRequest.Mode.PRELOAD;
        FetchRequest request = new FetchRequest(
                key,
                content.bytes(),
                content.request().toString(),
                options.onlyFromGroup() ? FetchRequest.Mode.GROUP_ONLY : mode);
        return findCachedOrElse(key, lookup -> {
            // A preload must leave a copy in the cache, so a blob outside the cache does not satisfy it.
            Optional<SharedCopy> stored = preload == null ? findStoredBlob(key, isAuthorized) : Optional.empty();
            if (stored.isPresent()) {
                return stored;
            }
            Optional<String> noRoomReason =
                    content.bytes() > (long) TransferHeader.CHUNKS_MAX * TransferHeader.CHUNK_BYTES_MAX
                            ? Optional.of("it exceeds the maximum size of a transfer")
                            : reserve(key, content.request().name(), content.bytes());
            if (noRoomReason.isPresent()) {
                throw new SharedCopy.Failure(
                        noRoomReason.get(), Fallback.BYPASS, new NotSharedException(noRoomReason.get()));
            }
            return callOnEventLoop(answer -> {
                try {
                    answer.complete(fetches.join(
                            lookup, request, isAuthorized, content, options.limitBitsPerSecond(), preload));
                } catch (SharedCopy.Failure e) {
                    answer.completeExceptionally(e);
                }
            });
        });
    }

    private Optional<SharedCopy> findStoredBlob(String key, boolean isAuthorized) {
        return resources
                .blobs()
                .find(key, isAuthorized)
                .flatMap(blob -> CachedCopy.of(blob, () -> fetches.evicted(key)));
    }

    boolean hasStoredBlob(String key) {
        return resources.blobs().exists(key);
    }

    private void importStoredLayer(OriginContent content, String key) {
        if (isInUse(key)) {
            return;
        }
        for (Path layer : requireCache().findOutsideCache(key, content.bytes())) {
            if (requireCache().importFile(key, content.request().name(), layer)) {
                return;
            }
        }
    }

    private void migrateEntryWithOldKey(OriginContent content, String key) {
        Optional<String> oldKey = content.representation()
                .formerKey()
                .filter(known -> content.segment().isEmpty() && !isInUse(known) && !isInUse(key));
        String name = content.request().name();
        if (oldKey.isPresent() && content.representation().digest().isPresent()) {
            // The old key rests on an HTTP validator, which proves less than a digest. So import the old entry, which
            // verifies the digest, instead of renaming it.
            if (requireCache().has(oldKey.get())
                    && !requireCache().has(key)
                    && requireCache().importFile(key, name, requireCache().path(oldKey.get()))) {
                evict(oldKey.get());
            }
        } else if (oldKey.isPresent() && requireCache().rename(oldKey.get(), key, name)) {
            fetches.evicted(oldKey.get());
        }
    }

    /** Returns the cached copy, or a copy that is arriving from the group. Never contacts the origin. Blocks. */
    SharedCopy findInCacheOrGroup(String key) throws SharedCopy.Failure {
        return findCachedOrElse(key, lookup -> callOnEventLoop(answer -> fetches.queryGroup(lookup, null, answer)));
    }

    private SharedCopy findCachedOrElse(String key, MissHandler miss) throws SharedCopy.Failure {
        try {
            bundles().awaitPart(key);
        } catch (InterruptedIOException e) {
            throw new SharedCopy.Failure(GroupContext.STOPPED, Fallback.NONE, e);
        }
        for (int attempt = 0; attempt < LOOKUPS_MAX; attempt++) {
            try (CacheLookups.Lookup lookup = lookups.begin(key)) {
                Optional<CachedCopy> cached = CachedCopy.find(requireCache(), key, () -> fetches.evicted(key));
                if (cached.isPresent()) {
                    return cached.get().withSource(() -> bundles().takeReportedSource(key));
                }
                if (attempt > 0) {
                    // The previous attempt reported the content as cached, so its file must have been removed since.
                    fetches.evicted(key);
                }
                Optional<SharedCopy> joined = miss.join(lookup);
                if (joined.isPresent()) {
                    return joined.get();
                }
            }
        }
        throw new SharedCopy.Failure(
                "it is evicted as fast as it is cached; raise banyan.origin.limit", Fallback.BYPASS, null);
    }

    /** Makes requests for the file use the origin for a while, because its segments did not match its digest. */
    void rejectSegments(Segments segments) {
        fetches.receivedWrongSegments(segments.firstKey());
    }

    /** Removes a cache entry and withdraws it from the group, unless it is in use. Blocks. */
    void evict(String key) {
        if (!isInUse(key) && requireCache().removeEntry(key)) {
            fetches.evicted(key);
        }
    }

    OptionalInt deliveryCountOf(String key) {
        return wiring.history().deliveriesOf(wiring.self(), key);
    }

    /** Returns whether the entry's {@link IncomingCopy} is still being written or read. */
    boolean isInUse(String key) {
        return fetches.isInUse(requireCache().path(key));
    }

    /** Reserves room in the cache and records the entry's name. Returns the reason if there is no room. Blocks. */
    Optional<String> reserve(String key, String name, long bytes) {
        Optional<String> noRoomReason = requireCache().space().reserve(key, name, bytes);
        if (noRoomReason.isEmpty()) {
            requireCache().writeLabel(key, name);
        }
        return noRoomReason;
    }

    private <T> T callOnEventLoop(Consumer<CompletableFuture<T>> query) throws SharedCopy.Failure {
        try {
            return group.ask(query).join();
        } catch (CompletionException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw cause instanceof SharedCopy.Failure known
                    ? known
                    : new SharedCopy.Failure(String.valueOf(cause.getMessage()), Fallback.NONE, cause);
        }
    }
}
