package dev.banyan.overlay.files.fetch;

import dev.banyan.overlay.FetchedContent.From;
import dev.banyan.overlay.engine.bulk.ContentSink;
import dev.banyan.overlay.engine.bulk.TransferActor;
import dev.banyan.overlay.engine.bulk.TransferActors;
import dev.banyan.overlay.engine.bulk.coordinator.Bundle;
import dev.banyan.overlay.engine.bulk.coordinator.CoordinatorEffect;
import dev.banyan.overlay.engine.bulk.coordinator.TransferCoordinator;
import dev.banyan.overlay.engine.bulk.disk.SourceContent;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.disk.StoredName;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.OriginFetch;
import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.bulk.transfer.TransferCore;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.files.fetch.cache.BundleContent;
import dev.banyan.overlay.files.fetch.cache.CacheSpace;
import dev.banyan.overlay.files.fetch.cache.CachedFile;
import dev.banyan.overlay.files.fetch.cache.ContentCache;
import dev.banyan.overlay.files.fetch.cache.DownloadHistory;
import dev.banyan.overlay.files.fetch.cache.OutputFiles;
import dev.banyan.overlay.files.fetch.cache.StoredBlob;
import dev.banyan.overlay.files.fetch.core.DownloadFailure;
import dev.banyan.overlay.files.fetch.core.Fallback;
import dev.banyan.overlay.files.fetch.core.FetchCore;
import dev.banyan.overlay.files.fetch.core.FetchEffect;
import dev.banyan.overlay.files.fetch.core.FetchRequest;
import dev.banyan.overlay.files.fetch.origin.OriginContent;
import dev.banyan.overlay.files.fetch.origin.core.CacheKeys;
import dev.banyan.overlay.files.transfers.Announcer;
import dev.banyan.overlay.files.transfers.FetchHandler;
import dev.banyan.overlay.files.transfers.PatchHandler;
import dev.banyan.overlay.files.transfers.TransferWiring;
import dev.banyan.overlay.group.GroupContext;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs one group's shared downloads: feeds {@link FetchCore} and executes its effects. On the group's event loop, except where noted. */
public final class Fetches implements FetchHandler, CacheSpace.User {
    private static final Logger LOG = LoggerFactory.getLogger(Fetches.class);

    /**
     * A bundle gets the chunk size of a file this many times larger: about one chunk per bundled blob. Smaller chunks
     * cost more CPU time than they save in latency within a site.
     */
    private static final int BUNDLE_CHUNK_FACTOR = 64;

    private final TransferWiring wiring;
    private final GroupContext group;
    private final FetchResources resources;
    private final FetchCore core;
    private final CacheQueries queries;
    private final CacheLookups lookups = new CacheLookups();
    private final FetchRequests requests;
    private final Preloads preloads;
    private final Bundles bundles;
    private final PatchHandler.Offers patches;
    private final OutputFiles outputs = new OutputFiles(this::outputSegmentDropped);
    /** Keyed by the {@link StoredName} of the cache key. Any thread may read it. */
    private final Map<String, PendingFetch> pendingByName = new ConcurrentHashMap<>();
    /** Cached content that is announced and whose transfer has not started. */
    private final Map<TransferId, SourceContent> announcedContent = new HashMap<>();

    public Fetches(TransferWiring wiring, Announcer announcer, FetchResources resources, PatchHandler.Offers patches) {
        this.patches = patches;
        this.wiring = wiring;
        this.group = wiring.group();
        this.resources = resources;
        this.core = new FetchCore(wiring.self());
        this.queries = new CacheQueries(wiring);
        this.bundles = new Bundles(this, wiring, resources);
        this.requests = new FetchRequests(this, wiring, resources, lookups, outputs);
        this.preloads = new Preloads(this, wiring, announcer, resources);
        resources.contentCache().ifPresent(cache -> cache.space().add(this));
    }

    /** Any thread. */
    public FetchRequests requests() {
        return requests;
    }

    /** Any thread. */
    public Preloads preloads() {
        return preloads;
    }

    /** Any thread. */
    Bundles bundles() {
        return bundles;
    }

    /** Announces cached content under a lease, or gives the lease back if the content is missing. */
    void offerCached(String key, long grant) {
        apply(List.of(new FetchEffect.ServeCached(key, grant)));
    }

    /** Makes this node forget the content, complete or not, and leave its transfer. */
    void withdraw(String key) {
        apply(core.onDamaged(key));
    }

    // ---- clients

    /**
     * Joins the transfer of content that was not in the cache. The caller has reserved room for it.
     *
     * @param isAuthorized whether the client has proved its right to read the content
     * @param limitBitsPerSecond each member's upload limit for the transfer, in bits per second
     * @return empty if the content has entered the cache meanwhile
     */
    Optional<SharedCopy> join(
            CacheLookups.Lookup lookup,
            FetchRequest request,
            boolean isAuthorized,
            OriginContent content,
            long limitBitsPerSecond,
            PendingFetch.@Nullable Preload preload)
            throws SharedCopy.Failure {
        String key = request.key();
        Optional<FetchCore.Rejection> rejection = group.isOver()
                ? Optional.of(new FetchCore.Rejection(GroupContext.LEFT, Fallback.NONE))
                : core.findRejection(wiring.nowNanos(), request);
        if (mustLookAgain(lookup) || (rejection.isPresent() && findPending(key) == null)) {
            requireCache().space().release(key);
        }
        if (mustLookAgain(lookup)) {
            return Optional.empty();
        }
        if (rejection.isPresent()) {
            throw failure(
                    content.request().name(),
                    rejection.get().reason(),
                    rejection.get().fallback(),
                    null);
        }
        PendingFetch pending = Objects.requireNonNullElseGet(
                findPending(key), () -> addPending(key, content.request().name(), request.bytes()));
        if (pending.originRequest == null && request.mode() != FetchRequest.Mode.GROUP_ONLY) {
            pending.originRequest = content;
            pending.limit = limitBitsPerSecond;
        }
        pending.preload = pending.preload == null ? preload : pending.preload;
        if (isAuthorized && !pending.copy.isComplete()) {
            wiring.tellCoordinator((coordinator, now) -> coordinator.authorize(now, key));
        }
        apply(core.request(wiring.nowNanos(), request));
        return Optional.of(pending.copy);
    }

    /** Requests content by its key alone. {@code answer} is empty if the content has entered the cache meanwhile. */
    void queryGroup(
            CacheLookups.Lookup lookup,
            @Nullable UnsizedDownload download,
            CompletableFuture<Optional<SharedCopy>> answer) {
        PendingFetch pending = findPending(lookup.key());
        if (mustLookAgain(lookup)) {
            answer.complete(Optional.empty());
        } else if (pending == null) {
            queries.ask(lookup.key(), download, answer);
        } else {
            answer.complete(Optional.of(pending.copy));
        }
    }

    /** Whether the content may have entered the cache since the lookup failed to find it there. */
    private boolean mustLookAgain(CacheLookups.Lookup lookup) {
        return core.isCached(lookup.key()) || (lookup.isStale() && findPending(lookup.key()) == null);
    }

    /** Whether the file belongs to an {@link IncomingCopy} that is being written or read. Any thread. */
    @Override
    public boolean isInUse(Path file) {
        PendingFetch pending = pendingByName.get(ContentCache.entryNameOf(file));
        return pending != null && pending.copy.isInUse();
    }

    /** Called when complete content has left the cache, or a stored blob or bundle is unreadable. Any thread. */
    @Override
    public void evicted(String key) {
        applyLater(() -> core.onEvicted(key));
    }

    /** A segmented file has failed its digest check, so its clients bypass the group for a while. Any thread. */
    void receivedWrongSegments(String firstKey) {
        applyLater(() -> core.onWrongSegments(wiring.nowNanos(), firstKey));
    }

    /** Returns why the request must bypass the group, if it must. */
    Optional<String> bypassReason(FetchRequest request) {
        return core.findRejection(wiring.nowNanos(), request)
                .filter(rejection -> rejection.fallback() == Fallback.BYPASS)
                .map(FetchCore.Rejection::reason);
    }

    /** Withdraws a segment that can no longer be served from a client's output file, unless the segment is cached. Any thread. */
    private void outputSegmentDropped(String key) {
        applyLater(() -> core.isCached(key) ? List.of() : core.onEvicted(key));
    }

    /** Ends a download that this node is running, at an operator's request. Any thread. */
    public void cancel(TransferId id, String reason) {
        group.runOnLoop(() -> headerOfDownload(id)
                .ifPresentOrElse(
                        header -> apply(core.cancel(wiring.nowNanos(), header, reason)),
                        () -> queries.cancel(id, reason)));
    }

    @Override
    public void close(String reason) {
        apply(core.close(reason));
        queries.close(reason);
        bundles.close();
        outputs.close();
        resources.contentCache().ifPresent(cache -> cache.space().remove(this));
    }

    // ---- the group

    @Override
    public void lookUp(String key, boolean isAuthorized) {
        Optional<Bundle> bundle = Bundle.parse(key);
        if (bundle.isPresent()) {
            bundles.lookUp(key, bundle.get());
            return;
        }
        if (resources.contentCache().isEmpty()) {
            applyLater(() -> core.onCacheLookup(key, false));
            return;
        }
        CacheLookups.Lookup lookup = lookups.begin(key);
        Runnable search = () -> {
            boolean found = (requireCache().has(key) && !UnsizedDownload.hasFailed(requireCache(), key))
                    || outputs.find(key).isPresent()
                    || resources.blobs().find(key, isAuthorized).isPresent();
            group.runOnLoop(() -> onLookupFinished(lookup, isAuthorized, found));
        };
        if (!resources.downloadPool().offer(search)) {
            group.runOnLoop(() -> onLookupFinished(lookup, isAuthorized, false));
        }
    }

    private void onLookupFinished(CacheLookups.Lookup lookup, boolean isAuthorized, boolean found) {
        lookup.close();
        if (!found && lookup.isStale()) {
            lookUp(lookup.key(), isAuthorized);
        } else {
            apply(core.onCacheLookup(lookup.key(), found));
        }
    }

    @Override
    public void onChosenAsSource(CoordinatorEffect.FetchOrigin grant) {
        if (grant.probeBytes() > 0) {
            if (core.mayDownload(grant.key())) {
                OriginProbe.start(
                        grant, Objects.requireNonNull(requirePending(grant.key()).originRequest), resources, wiring);
            }
        } else if (Bundle.isBundleKey(grant.key())) {
            bundles.onLeaseDecision(grant);
        } else {
            apply(core.onLeaseGranted(grant.key(), grant.grant()));
        }
    }

    @Override
    public ContentSink started(TransferHeader header, CompletionStage<Void> closed) {
        apply(core.onTransferStarted(header, whyNotStored(header).isEmpty()));
        if (core.roleIn(header) == FetchCore.Role.PASS_ON) {
            if (!header.source().equals(wiring.self())) {
                queries.onCannotStore(FetchCore.keyOf(header));
            }
            return ContentSink.NONE;
        }
        PendingFetch pending =
                Objects.requireNonNullElseGet(findPending(FetchCore.keyOf(header)), () -> addUnrequested(header));
        var _ = closed.thenRun(() -> applyLaterIfTracked(pending.copy, (core, _) -> core.onTransferClosed(header)));
        return pending.copy;
    }

    @Override
    public TransferActor createActor(TransferActor.Wiring actorWiring, TransferCore transfer) {
        TransferHeader header = transfer.header();
        SourceContent cached = announcedContent.remove(header.id());
        if (cached != null) {
            return TransferActors.send(actorWiring, transfer, cached);
        }
        FetchCore.Role role = core.roleIn(header);
        if (role == FetchCore.Role.PASS_ON && header.source().equals(wiring.self())) {
            return TransferActors.relayFromMemory(
                    actorWiring, transfer, "the download was withdrawn before it started");
        }
        if (role == FetchCore.Role.PASS_ON) {
            String reason = whyNotStored(header).orElse("this node does not cache it");
            LOG.warn(
                    "not caching {} from {}: {}",
                    header.fileName(),
                    header.source().name(),
                    reason);
            return TransferActors.relayFromMemory(actorWiring, transfer, reason);
        }
        PendingFetch pending = requirePending(FetchCore.keyOf(header));
        CompletableFuture<Void> predecessorsClosed = wiring.factory().predecessorsClosed(header);
        if (role == FetchCore.Role.DOWNLOAD) {
            Download download = Objects.requireNonNull(pending.download);
            return TransferActors.fetch(
                    actorWiring, transfer, requireCache().directory(), predecessorsClosed, download::begin);
        }
        pending.copy.setFrom(From.GROUP);
        // The transfer starts even if no room could be reserved, and fails only if the disk really is full.
        CompletableFuture<Void> ready =
                CompletableFuture.allOf(predecessorsClosed, pending.roomReserved.exceptionally(_ -> null));
        return TransferActors.receive(actorWiring, transfer, requireCache().directory(), Optional.empty(), ready);
    }

    private Optional<String> whyNotStored(TransferHeader header) {
        if (resources.contentCache().isEmpty()) {
            return Optional.of("banyan.origin.directory is not set");
        }
        String key = FetchCore.keyOf(header);
        // Room for requested content is already reserved.
        return (findPending(key) != null
                        ? requireCache().space().fitsLimit(header.fileBytes())
                        : requireCache().space().fitsLimit(key, header.fileBytes()))
                ? Optional.empty()
                : Optional.of("its " + header.fileBytes() + " bytes exceed banyan.origin.limit, less pinned content");
    }

    @Override
    public void refused(TransferId id, String reason) {
        SourceContent cached = announcedContent.remove(id);
        if (cached != null) {
            wiring.factory().closeUnsent(cached);
        }
        headerOfDownload(id).ifPresent(header -> apply(core.onDownloadRefused(header, reason)));
    }

    @Override
    public void stateChanged(TransferHeader header, MemberState state) {
        String key = FetchCore.keyOf(header);
        apply(core.onMemberStateChanged(header, state));
        if (core.isCached(key)) {
            requireCache().space().release(key);
            requirePending(key).copy.markWriteFinished();
        }
    }

    @Override
    public void ended(TransferHeader header, CoordinatorEffect.End end) {
        apply(core.onTransferEnded(wiring.nowNanos(), header, end));
    }

    /** Creates the header of a new transfer from this node. Any thread. */
    TransferHeader newHeader(String name, long bytes, RecipientSet recipients, OriginFetch fetch) {
        // Several segments are transferred at once, so they can have larger chunks and still keep the links busy.
        int concurrentCount = CacheKeys.isSegment(fetch.key()) ? Segments.READ_WINDOW_SEGMENTS : 1;
        return wiring.downloadHeader(
                name,
                bytes,
                Bundle.isBundleKey(fetch.key()) ? BUNDLE_CHUNK_FACTOR : concurrentCount,
                recipients,
                fetch);
    }

    /** Returns the keys of the download's earlier versions. First waits for fully received manifests to be cached. */
    List<String> earlierVersionsOf(TransferHeader header) {
        DownloadHistory history = requireCache().history();
        for (PendingFetch pending : pendingByName.values()) {
            // The history needs the manifest, which may not be synced to disk yet when a client requests its layers.
            if (pending.copy.isComplete() && pending.copy.isInUse() && history.isManifest(pending.copy.key())) {
                try {
                    pending.copy.awaitCommit();
                } catch (IOException e) {
                    LOG.debug("the manifest {} was not cached", pending.name, e);
                }
            }
        }
        return history.earlierVersionsOf(FetchCore.keyOf(header), header.fileBytes());
    }

    /**
     * Offers patches against earlier versions on a download thread, if that is worthwhile and a thread is free. In any
     * case, then runs {@code announce}, on any thread. Does not block.
     */
    void offerPatchesThen(TransferHeader header, long limitBitsPerSecond, Runnable announce) {
        Runnable offer = () -> {
            try {
                patches.offerForDownload(header, earlierVersionsOf(header), limitBitsPerSecond);
            } finally {
                announce.run();
            }
        };
        boolean isPatchable = header.isWorthReusing() && !Bundle.isBundleKey(FetchCore.keyOf(header));
        if (!isPatchable || !resources.downloadPool().offer(offer)) {
            announce.run();
        }
    }

    // ---- pending fetches

    private PendingFetch addUnrequested(TransferHeader header) {
        String key = FetchCore.keyOf(header);
        PendingFetch pending = addPending(key, header.fileName(), header.fileBytes());
        try {
            pending.roomReserved = CompletableFuture.runAsync(
                    () -> requests.reserve(key, pending.name, header.fileBytes())
                            .ifPresent(reason -> LOG.warn("receiving {} although {}", pending.name, reason)),
                    resources.downloadPool());
        } catch (RejectedExecutionException e) {
            LOG.warn("receiving {} without reserving room in the cache: {}", pending.name, e.getMessage());
        }
        return pending;
    }

    private PendingFetch addPending(String key, String name, long bytes) {
        PendingFetch pending =
                new PendingFetch(name, new IncomingCopy(requireCache(), key, bytes, this::applyLaterIfTracked));
        pendingByName.put(StoredName.of(key), pending);
        queries.onIncomingCopy(key, pending.copy);
        bundles.onIncomingCopy(key, pending.copy);
        return pending;
    }

    private @Nullable PendingFetch findPending(String key) {
        return pendingByName.get(StoredName.of(key));
    }

    private PendingFetch requirePending(String key) {
        return Objects.requireNonNull(findPending(key), "the core tracks only content that was added");
    }

    private Optional<TransferHeader> headerOfDownload(TransferId id) {
        return pendingByName.values().stream()
                .flatMap(pending -> Optional.ofNullable(pending.download).stream())
                .map(Download::header)
                .filter(header -> header.id().equals(id))
                .findFirst();
    }

    private void downloadFailed(TransferHeader header, DownloadFailure failure, IOException cause) {
        apply(core.onDownloadFailed(wiring.nowNanos(), header, failure, String.valueOf(cause.getMessage())), cause);
    }

    private ContentCache requireCache() {
        return resources.contentCache().orElseThrow();
    }

    private static SharedCopy.Failure failure(
            String name, String reason, Fallback fallback, @Nullable Throwable cause) {
        return new SharedCopy.Failure(
                fallback == Fallback.BYPASS ? reason : "cannot fetch " + name + ": " + reason, fallback, cause);
    }

    private void applyLater(Supplier<List<FetchEffect>> input) {
        group.runOnLoop(() -> apply(input.get()));
    }

    /** Applies the input on the event loop, unless the copy is no longer tracked: its key may have been reused. */
    private void applyLaterIfTracked(IncomingCopy copy, IncomingCopy.CoreInput input) {
        applyLater(() -> {
            PendingFetch pending = findPending(copy.key());
            return pending != null && pending.copy.equals(copy) ? input.on(core, wiring.nowNanos()) : List.of();
        });
    }

    private void apply(List<FetchEffect> effects) {
        apply(effects, null);
    }

    /** Executes effects. Calls to the coordinator come last, because it may respond synchronously with the core's next input. */
    private void apply(List<FetchEffect> effects, @Nullable IOException cause) {
        List<TransferCoordinator.Call> coordinatorCalls = new ArrayList<>();
        for (FetchEffect effect : effects) {
            switch (effect) {
                case FetchEffect.TellCoordinator tell -> coordinatorCalls.add(tell.call());
                case FetchEffect.StartDownload start -> startDownload(start);
                case FetchEffect.StopDownload stop -> stopDownload(stop);
                case FetchEffect.ServeCached serve -> serveCached(serve);
                case FetchEffect.Fail fail -> fail(fail, cause);
                case FetchEffect.Forget forget -> forget(forget);
                case FetchEffect.Wake wake ->
                    group.runOnLoop(Duration.ofNanos(wake.delayNanos()), () -> apply(core.tick(wiring.nowNanos())));
            }
        }
        coordinatorCalls.forEach(wiring::tellCoordinator);
    }

    private void startDownload(FetchEffect.StartDownload effect) {
        PendingFetch pending = requirePending(effect.key());
        OriginContent content = Objects.requireNonNull(pending.originRequest);
        PendingFetch.Preload preload = effect.preloads() ? pending.preload : null;
        TransferHeader header = newHeader(
                pending.name,
                content.bytes(),
                preload == null ? RecipientSet.ALL : preload.recipients(),
                new OriginFetch(effect.key(), effect.leaseEpoch(), preload != null));
        pending.copy.setFrom(From.ORIGIN);
        pending.download = new Download(
                header,
                new OriginDownload(resources.wiring(), content, pending.copy.retries()),
                resources,
                offset -> applyLater(() -> core.onDownloadHeartbeat(header, offset)),
                (failure, why) -> group.runOnLoop(() -> downloadFailed(header, failure, why)));
        offerPatchesThen(
                header,
                preload == null ? pending.limit : preload.limit(),
                () -> group.runOnLoop(() -> {
                    if (core.isOwnDownload(header) && preload != null) {
                        pending.preload = null;
                        preloads.send(null, header, preload);
                    } else if (core.isOwnDownload(header)) {
                        wiring.tellCoordinator(
                                (coordinator, now) -> coordinator.send(now, header, pending.limit, Optional.empty()));
                    } else {
                        patches.withdraw(header.id());
                    }
                }));
    }

    private void stopDownload(FetchEffect.StopDownload effect) {
        PendingFetch pending = requirePending(effect.key());
        Objects.requireNonNull(pending.download).abandon();
        pending.download = null;
    }

    /** Announces the content from a download thread. A query's {@link UnsizedDownload}, if any, runs first. */
    private void serveCached(FetchEffect.ServeCached effect) {
        Runnable offer = () -> resources.contentCache().ifPresent(cache -> openAndAnnounce(cache, effect));
        if (!queries.startDownload(effect.key(), resources.downloadPool(), offer)) {
            resources.downloadPool().offer(offer);
        }
    }

    private void fail(FetchEffect.Fail effect, @Nullable IOException cause) {
        PendingFetch pending = requirePending(effect.key());
        pending.copy.fail(failure(pending.name, effect.reason(), effect.fallback(), cause));
    }

    private void forget(FetchEffect.Forget effect) {
        PendingFetch pending = requirePending(effect.key());
        pendingByName.remove(StoredName.of(effect.key()));
        if (pending.copy.isComplete()) {
            pending.copy.markWriteFinished();
            lookups.markStale(effect.key());
        }
        if (!pending.roomReserved.isDone()) {
            var _ = pending.roomReserved.whenComplete((_, _) -> group.runOnLoop(() -> releaseIfUnused(effect.key())));
        }
        releaseIfUnused(effect.key());
    }

    private void releaseIfUnused(String key) {
        if (findPending(key) == null) {
            requireCache().space().release(key);
        }
    }

    /** Announces content that this node has, or declines the lease if the content cannot be opened. Blocks. */
    private void openAndAnnounce(ContentCache cache, FetchEffect.ServeCached effect) {
        String key = effect.key();
        SourceContent file;
        try {
            file = open(cache, key);
        } catch (StoreException e) {
            LOG.debug("{} is no longer cached", key, e);
            wiring.tellCoordinatorLater((coordinator, now) -> coordinator.declineLease(now, key, effect.leaseEpoch()));
            return;
        }
        TransferHeader header = newHeader(
                Bundle.isBundleKey(key) ? "image layers" : "cached content",
                file.sizeBytes(),
                RecipientSet.ALL,
                new OriginFetch(key, effect.leaseEpoch()));
        offerPatchesThen(header, 0, () -> announce(key, header, file));
    }

    private SourceContent open(ContentCache cache, String key) throws StoreException {
        Optional<Bundle> bundle = Bundle.parse(key).filter(found -> BundleContent.isCached(cache, found));
        if (bundle.isPresent()) {
            return new BundleContent(cache, bundle.get(), () -> evicted(key));
        }
        Optional<StoredBlob> blob =
                cache.has(key) ? Optional.empty() : resources.blobs().find(key, false);
        if (blob.isPresent()) {
            return blob.get().open(() -> evicted(key));
        }
        Optional<CachedFile> output = cache.has(key) ? Optional.empty() : outputs.find(key);
        return output.isPresent() ? output.get() : cache.open(key, () -> evicted(key));
    }

    private void announce(String key, TransferHeader header, SourceContent file) {
        boolean accepted = group.runOnLoop(() -> {
            announcedContent.put(header.id(), file);
            wiring.tellCoordinator((coordinator, now) -> coordinator.send(now, header, 0, Optional.empty()));
            wiring.tellCoordinator((coordinator, now) -> coordinator.downloadCompleted(now, key));
        });
        if (!accepted) {
            wiring.factory().closeUnsent(file);
        }
    }
}
