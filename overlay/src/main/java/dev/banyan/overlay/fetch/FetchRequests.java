package dev.banyan.overlay.fetch;

import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.FetchedContent;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.bulk.transfer.OriginFetch;
import dev.banyan.overlay.bulk.transfer.TransferHeader;
import dev.banyan.overlay.fetch.cache.ContentCache;
import dev.banyan.overlay.fetch.core.Fallback;
import dev.banyan.overlay.fetch.core.FetchRequest;
import dev.banyan.overlay.fetch.origin.Origin;
import dev.banyan.overlay.fetch.origin.OriginContent;
import dev.banyan.overlay.group.GroupContext;
import java.io.IOException;
import java.net.URI;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The blocking part of a client's request: checks it at the origin, looks in the cache, and joins the group's transfer. Any thread. */
public final class FetchRequests {
    /** Content can enter and leave the cache between the lookup and the event loop's turn. */
    private static final int LOOKUPS_MAX = 4;

    /** Blocking work. */
    @FunctionalInterface
    interface Task<T> {
        T run() throws IOException;
    }

    @FunctionalInterface
    private interface Miss {
        /** Empty if the content has entered the cache meanwhile. */
        Optional<SharedCopy> join(CacheLookups.Lookup lookup) throws SharedCopy.Failure;
    }

    private final Fetches fetches;
    private final GroupContext group;
    private final FetchResources resources;
    private final CacheLookups lookups;

    FetchRequests(Fetches fetches, GroupContext group, FetchResources resources, CacheLookups lookups) {
        this.lookups = lookups;
        this.fetches = fetches;
        this.group = group;
        this.resources = resources;
    }

    /** See {@link dev.banyan.overlay.Group#fetch}. */
    public CompletionStage<FetchedContent> fetch(URI uri, FetchOptions options) {
        if (options.onlyFromGroup() && options.digest().isPresent()) {
            return cached(options.digest().get());
        }
        return submit(() -> {
            Origin.Opened checked = resources.origin().check(Origin.request(uri, options));
            return resources.content(checked, !options.onlyFromGroup(), () -> share(checked.content(), options, null));
        });
    }

    /** Content that this node or another member has cached, without contacting its origin. Fails if none has. */
    public CompletionStage<FetchedContent> cached(String key) {
        return submit(() -> resources.contentOfGroup(OriginFetch.requireKey(key), () -> inquire(key)));
    }

    /**
     * Runs a task on a client thread. The result fails with an {@link OverlayException}.
     *
     * @throws OverlayException if the node has no cache
     */
    <T> CompletionStage<T> submit(Task<T> task) {
        store();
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
                    resources.blocking());
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(new OverlayException(String.valueOf(e.getMessage()), e));
        }
    }

    ContentCache store() {
        return resources
                .store()
                .orElseThrow(() -> new OverlayException(
                        "this node has no cache; set banyan.origin.directory or banyan.state-directory"));
    }

    /**
     * The cached copy of shareable content, or the one that the group is about to supply. Blocks.
     *
     * @param preload starts with this node's download, if there is one
     */
    SharedCopy share(OriginContent content, FetchOptions options, PendingFetch.@Nullable Preload preload)
            throws SharedCopy.Failure {
        String key = content.representation().cacheKey().orElseThrow();
        FetchRequest.Mode mode = preload == null ? FetchRequest.Mode.DOWNLOAD : FetchRequest.Mode.PRELOAD;
        FetchRequest request = new FetchRequest(
                key,
                content.bytes(),
                content.request().toString(),
                options.onlyFromGroup() ? FetchRequest.Mode.GROUP_ONLY : mode);
        return cachedOr(key, lookup -> {
            Optional<String> noRoom =
                    content.bytes() > (long) TransferHeader.CHUNKS_MAX * TransferHeader.CHUNK_BYTES_MAX
                            ? Optional.of("it exceeds the maximum size of a transfer")
                            : reserve(key, content.request().name(), content.bytes());
            if (noRoom.isPresent()) {
                throw new SharedCopy.Failure(noRoom.get(), Fallback.BYPASS, new NotSharedException(noRoom.get()));
            }
            return onLoop(answer -> {
                try {
                    answer.complete(fetches.join(lookup, request, content, options.limitBitsPerSecond(), preload));
                } catch (SharedCopy.Failure e) {
                    answer.completeExceptionally(e);
                }
            });
        });
    }

    /** The cached copy, or one that another member has cached. Blocks. */
    SharedCopy inquire(String key) throws SharedCopy.Failure {
        return cachedOr(key, lookup -> onLoop(answer -> fetches.inquire(lookup, answer)));
    }

    private SharedCopy cachedOr(String key, Miss miss) throws SharedCopy.Failure {
        for (int attempt = 0; attempt < LOOKUPS_MAX; attempt++) {
            try (CacheLookups.Lookup lookup = lookups.begin(key)) {
                Optional<CachedCopy> cached = CachedCopy.find(store(), key, () -> fetches.evicted(key));
                if (cached.isPresent()) {
                    return cached.get();
                }
                if (attempt > 0) {
                    // It should have been in the cache, so the file has been removed.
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

    /** Reserves room in the cache and labels the entry. Returns why that is impossible. Blocks. */
    Optional<String> reserve(String key, String name, long bytes) {
        Optional<String> noRoom = store().space().reserve(key, bytes, fetches::isInUse, fetches::evicted);
        if (noRoom.isEmpty()) {
            store().label(key, name);
        }
        return noRoom;
    }

    private Optional<SharedCopy> onLoop(Consumer<CompletableFuture<Optional<SharedCopy>>> how)
            throws SharedCopy.Failure {
        try {
            return group.ask(how).join();
        } catch (CompletionException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw cause instanceof SharedCopy.Failure known
                    ? known
                    : new SharedCopy.Failure(String.valueOf(cause.getMessage()), Fallback.NONE, cause);
        }
    }
}
