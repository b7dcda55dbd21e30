package dev.banyan.overlay.fetch;

import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.FetchedContent;
import dev.banyan.overlay.FetchedContent.From;
import dev.banyan.overlay.bulk.TransferListener;
import dev.banyan.overlay.bulk.TransferRunner;
import dev.banyan.overlay.bulk.coordinator.CoordinatorEffect;
import dev.banyan.overlay.bulk.coordinator.TransferCoordinator;
import dev.banyan.overlay.bulk.disk.StoreException;
import dev.banyan.overlay.bulk.disk.StoredName;
import dev.banyan.overlay.bulk.transfer.FileMetadata;
import dev.banyan.overlay.bulk.transfer.MemberState;
import dev.banyan.overlay.bulk.transfer.OriginFetch;
import dev.banyan.overlay.bulk.transfer.RecipientSet;
import dev.banyan.overlay.bulk.transfer.TransferCore;
import dev.banyan.overlay.bulk.transfer.TransferHeader;
import dev.banyan.overlay.bulk.transfer.TransferId;
import dev.banyan.overlay.fetch.cache.CachedFile;
import dev.banyan.overlay.fetch.cache.ContentCache;
import dev.banyan.overlay.fetch.core.DownloadFailure;
import dev.banyan.overlay.fetch.core.Fallback;
import dev.banyan.overlay.fetch.core.FetchCore;
import dev.banyan.overlay.fetch.core.FetchEffect;
import dev.banyan.overlay.fetch.core.FetchRequest;
import dev.banyan.overlay.fetch.origin.OriginContent;
import dev.banyan.overlay.group.GroupCommand;
import dev.banyan.overlay.group.GroupHost;
import dev.banyan.overlay.group.GroupLoop;
import dev.banyan.overlay.group.GroupSettings;
import dev.banyan.overlay.transfers.GroupTransfers;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The shell of {@link FetchCore}: runs its downloads and transfers. On the group's event loop, except where noted. */
public final class Fetches {
    private static final Logger LOG = LoggerFactory.getLogger(Fetches.class);

    private final GroupLoop group;
    private final GroupHost host;
    private final GroupTransfers transfers;
    private final FetchResources origins;
    private final FetchCore core;
    private final CacheQueries inquiries;
    private final FetchRequests requests;
    private final Preloads preloads;
    /** By the name of the cache entry; any thread may read it. */
    private final Map<String, PendingFetch> wanted = new ConcurrentHashMap<>();
    /** Cached content that is announced and whose transfer has not started. */
    private final Map<TransferId, CachedFile> serving = new HashMap<>();

    /** @param orders takes later commands of the application for transfers */
    public Fetches(GroupLoop group, GroupHost host, GroupTransfers transfers, Consumer<GroupCommand> orders) {
        this.group = group;
        this.host = host;
        this.transfers = transfers;
        this.origins = host.origins();
        this.core = new FetchCore(host.self());
        this.inquiries = new CacheQueries(group, transfers);
        this.requests = new FetchRequests(this, group, origins);
        this.preloads = new Preloads(this, group, host, transfers, orders);
    }

    /** Where clients request content. Any thread. */
    FetchRequests requests() {
        return requests;
    }

    /** See {@link dev.banyan.overlay.Group#fetch}. Any thread. */
    public CompletionStage<FetchedContent> fetch(URI uri, FetchOptions options) {
        return requests.fetch(uri, options);
    }

    /** See {@link FetchRequests#kept}. Any thread. */
    public CompletionStage<FetchedContent> kept(String key) {
        return requests.kept(key);
    }

    /** Where clients preload content. Any thread. */
    public Preloads preloads() {
        return preloads;
    }

    // ---- clients

    /**
     * Joins the transfer of content that was not in the cache. The caller has reserved room for it.
     *
     * @param limit of a download, in bits per second
     * @return empty if the content has entered the cache meanwhile
     */
    Optional<SharedCopy> join(
            FetchRequest request, OriginContent content, long limit, PendingFetch.@Nullable Preload preload)
            throws SharedCopy.Failure {
        String key = request.key();
        Optional<FetchCore.Rejection> rejection = group.isOver()
                ? Optional.of(new FetchCore.Rejection(GroupLoop.LEFT, Fallback.NONE))
                : core.rejection(now(), request);
        if (core.isCached(key) || (rejection.isPresent() && find(key) == null)) {
            store().space().release(key);
        }
        if (core.isCached(key)) {
            return Optional.empty();
        }
        if (rejection.isPresent()) {
            throw failure(
                    content.request().name(),
                    rejection.get().reason(),
                    rejection.get().fallback(),
                    null);
        }
        PendingFetch want = Objects.requireNonNullElseGet(
                find(key), () -> add(key, content.request().name(), request.bytes()));
        if (want.content == null && request.mode() != FetchRequest.Mode.GROUP_ONLY) {
            want.content = content;
            want.limit = limit;
        }
        want.preload = want.preload == null ? preload : want.preload;
        apply(core.request(now(), request));
        return Optional.of(want.growth);
    }

    /** Asks the group for content of unknown length. Completes with nothing if it has entered the cache meanwhile. */
    void inquire(String key, CompletableFuture<Optional<SharedCopy>> answer) {
        PendingFetch want = find(key);
        if (want == null) {
            inquiries.ask(key, answer);
        } else {
            answer.complete(core.isCached(key) ? Optional.empty() : Optional.of(want.growth));
        }
    }

    /** Whether a file of the cache is being written or read. Any thread. */
    boolean isInUse(Path file) {
        PendingFetch want = wanted.get(ContentCache.nameOf(file));
        return want != null && want.growth.isInUse();
    }

    /** Complete content has left the cache. Any thread. */
    void evicted(String key) {
        later(() -> core.evicted(key));
    }

    /** Ends a download of this node for an operator. Any thread. */
    public void cancel(TransferId id, String reason) {
        group.later(() -> downloadIn(id).ifPresent(header -> apply(core.cancel(now(), header, reason))));
    }

    /** This node has left the group. */
    public void close(String reason) {
        apply(core.close(reason));
        inquiries.close(reason);
    }

    // ---- the group

    /** Another member is about to download content that this node may have cached. */
    public void look(String key) {
        origins.store()
                .ifPresent(store -> origins.blocking().execute(() -> {
                    if (store.has(key)) {
                        later(() -> core.foundInCache(key));
                    }
                }));
    }

    /** This node is to supply the content. */
    public void fetch(CoordinatorEffect.FetchOrigin effect) {
        apply(core.granted(effect.key(), effect.grant()));
    }

    /** A transfer starts here. Returns where its content goes; null if it is no download, or is not stored. */
    @Nullable
    public IncomingCopy growth(TransferHeader header) {
        if (header.origin().isEmpty()) {
            return null;
        }
        apply(core.started(header, whyNotStored(header).isEmpty()));
        if (core.role(header) == FetchCore.Role.PASS_ON) {
            return null;
        }
        return Objects.requireNonNullElseGet(find(FetchCore.keyOf(header)), () -> addUnrequested(header)).growth;
    }

    /** Runs a transfer after {@link #growth}. */
    public TransferRunner start(CoordinatorEffect.Start effect, TransferCore transfer, TransferListener listener) {
        TransferHeader header = effect.header();
        CachedFile cached = serving.remove(header.id());
        if (cached != null) {
            return host.transfers().send(transfer, cached, listener);
        }
        FetchCore.Role role = core.role(header);
        if (role == FetchCore.Role.PASS_ON) {
            String reason = whyNotStored(header).orElse("it is not cached here");
            LOG.warn(
                    "{} from {} is not cached here: {}",
                    header.fileName(),
                    header.source().name(),
                    reason);
            return host.transfers().relay(transfer, reason, listener);
        }
        PendingFetch want = require(FetchCore.keyOf(header));
        if (role == FetchCore.Role.DOWNLOAD) {
            Download download = Objects.requireNonNull(want.download);
            return host.transfers().fetch(transfer, store().directory(), download::begin, listener);
        }
        want.growth.comesFrom(From.GROUP);
        return host.transfers().receive(transfer, store().directory(), want.room, listener);
    }

    private Optional<String> whyNotStored(TransferHeader header) {
        if (origins.store().isEmpty()) {
            return Optional.of("banyan.origin.directory is not set");
        }
        return store().space().accepts(header.fileBytes())
                ? Optional.empty()
                : Optional.of("it has " + header.fileBytes() + " bytes, more than banyan.origin.limit");
    }

    /** A transfer of this node cannot start. */
    public void refused(TransferId id, String reason) {
        CachedFile cached = serving.remove(id);
        if (cached != null) {
            host.transfers().abandon(cached);
        }
        downloadIn(id).ifPresent(header -> apply(core.downloadRefused(header, reason)));
    }

    /** The state of this node in a transfer of downloaded content has changed. */
    public void stateChanged(TransferHeader header, MemberState state) {
        String key = FetchCore.keyOf(header);
        apply(core.stateChanged(header, state));
        if (core.isCached(key)) {
            store().space().release(key);
            require(key).growth.named();
        }
    }

    /** A transfer of downloaded content has ended here. */
    public void ended(TransferHeader header, CoordinatorEffect.End end) {
        apply(core.ended(now(), header, end));
    }

    /** The header of a new transfer of this node. Any thread. */
    TransferHeader header(String name, long bytes, RecipientSet takers, OriginFetch fetch) {
        GroupSettings settings = host.settings();
        TransferId id = new TransferId(
                host.self().name(),
                host.self().incarnation(),
                host.transferNumbers().incrementAndGet());
        int stripes = settings.stripesForSome(bytes, settings.stripes());
        int chunkBytes = TransferHeader.chunkBytesFor(bytes, settings.preferredChunkBytes(bytes, stripes));
        return new TransferHeader(
                id,
                host.self(),
                name,
                bytes,
                FileMetadata.UNKNOWN,
                chunkBytes,
                stripes,
                Optional.of(takers),
                Optional.of(fetch));
    }

    // ---- what the core tracks

    private PendingFetch addUnrequested(TransferHeader header) {
        String key = FetchCore.keyOf(header);
        PendingFetch want = add(key, header.fileName(), header.fileBytes());
        want.room = CompletableFuture.runAsync(
                () -> requests.reserve(key, want.name, header.fileBytes())
                        .ifPresent(reason -> LOG.warn("{} is received although {}", want.name, reason)),
                origins.blocking());
        return want;
    }

    private PendingFetch add(String key, String name, long bytes) {
        GrowthNews news = new GrowthNews(key);
        PendingFetch want = new PendingFetch(name, new IncomingCopy(store(), key, bytes, news));
        news.want = want;
        wanted.put(StoredName.of(key), want);
        inquiries.found(key, want.growth);
        return want;
    }

    private @Nullable PendingFetch find(String key) {
        return wanted.get(StoredName.of(key));
    }

    private PendingFetch require(String key) {
        return Objects.requireNonNull(find(key), "the core tracks only content that was added");
    }

    private Optional<TransferHeader> downloadIn(TransferId id) {
        return wanted.values().stream()
                .flatMap(want -> Optional.ofNullable(want.download).stream())
                .map(Download::header)
                .filter(header -> header.id().equals(id))
                .findFirst();
    }

    private ContentCache store() {
        return origins.store().orElseThrow();
    }

    private long now() {
        return host.nanoClock().getAsLong();
    }

    private static SharedCopy.Failure failure(
            String name, String reason, Fallback fallback, @Nullable Throwable cause) {
        return new SharedCopy.Failure(
                fallback == Fallback.BYPASS ? reason : "cannot fetch " + name + ": " + reason, fallback, cause);
    }

    private void later(Supplier<List<FetchEffect>> input) {
        group.later(() -> apply(input.get()));
    }

    private void apply(List<FetchEffect> effects) {
        apply(effects, null);
    }

    /** Calls to the directory come last, because it can answer at once with the core's next input. */
    private void apply(List<FetchEffect> effects, @Nullable IOException cause) {
        EffectRunner runner = new EffectRunner(cause);
        effects.forEach(effect -> effect.accept(runner));
        runner.calls.forEach(transfers::tell);
    }

    /** Ignores news of content that the core has forgotten, whose key may belong to a new request by now. */
    private final class GrowthNews implements IncomingCopy.Owner {
        private final String key;
        private @Nullable PendingFetch want;

        GrowthNews(String key) {
            this.key = key;
        }

        private void tell(Supplier<List<FetchEffect>> input) {
            later(() -> Objects.equals(find(key), want) ? input.get() : List.of());
        }

        @Override
        public void completed() {
            tell(() -> core.completed(key));
        }

        @Override
        public void damaged() {
            tell(() -> core.damaged(key));
        }

        @Override
        public void receivedWrongContent(String reason) {
            tell(() -> core.receivedWrongContent(now(), key, reason));
        }
    }

    private record DownloadNews(Fetches fetches, TransferHeader header) implements Download.Listener {
        @Override
        public void alive() {
            fetches.later(() -> fetches.core.downloadAlive(header));
        }

        @Override
        public void failed(DownloadFailure failure, IOException cause) {
            String reason = String.valueOf(cause.getMessage());
            fetches.group.later(
                    () -> fetches.apply(fetches.core.downloadFailed(fetches.now(), header, failure, reason), cause));
        }
    }

    private final class EffectRunner implements FetchEffect.Visitor {
        final Deque<TransferCoordinator.Call> calls = new ArrayDeque<>();
        private final @Nullable IOException cause;

        EffectRunner(@Nullable IOException cause) {
            this.cause = cause;
        }

        @Override
        public void tellDirectory(FetchEffect.TellDirectory effect) {
            calls.add(effect.call());
        }

        @Override
        public void startDownload(FetchEffect.StartDownload effect) {
            PendingFetch want = require(effect.key());
            OriginContent content = Objects.requireNonNull(want.content);
            PendingFetch.Preload preload = effect.preloads() ? want.preload : null;
            TransferHeader header = header(
                    want.name,
                    content.bytes(),
                    preload == null ? RecipientSet.ALL : preload.takers(),
                    new OriginFetch(effect.key(), effect.grant(), preload != null));
            want.growth.comesFrom(From.ORIGIN);
            want.download = new Download(
                    header, content, origins, want.growth.retries(), new DownloadNews(Fetches.this, header));
            group.later(() -> {
                if (core.isDownload(header) && preload != null) {
                    want.preload = null;
                    preloads.send(null, header, preload);
                } else if (core.isDownload(header)) {
                    transfers.tell((directory, now) -> directory.send(now, header, want.limit, Optional.empty()));
                }
            });
        }

        @Override
        public void stopDownload(FetchEffect.StopDownload effect) {
            PendingFetch want = require(effect.key());
            Objects.requireNonNull(want.download).abandon();
            want.download = null;
        }

        @Override
        public void serveCached(FetchEffect.ServeCached effect) {
            origins.store().ifPresent(store -> origins.blocking().execute(() -> serve(store, effect)));
        }

        @Override
        public void fail(FetchEffect.Fail effect) {
            PendingFetch want = require(effect.key());
            want.growth.fail(failure(want.name, effect.reason(), effect.fallback(), cause));
        }

        @Override
        public void forget(FetchEffect.Forget effect) {
            wanted.remove(StoredName.of(effect.key()));
            store().space().release(effect.key());
        }

        @Override
        public void wake(FetchEffect.Wake effect) {
            var unused = group.loop()
                    .schedule(
                            () -> group.run(() -> apply(core.tick(now()))), effect.delayNanos(), TimeUnit.NANOSECONDS);
        }
    }

    /** Blocks. */
    private void serve(ContentCache store, FetchEffect.ServeCached effect) {
        String key = effect.key();
        CachedFile file;
        try {
            file = store.open(key, () -> evicted(key));
        } catch (StoreException e) {
            // The grant lapses, and a member that waits for the content downloads it.
            LOG.debug("{} is no longer cached", key, e);
            return;
        }
        TransferHeader header =
                header("cached content", file.sizeBytes(), RecipientSet.ALL, new OriginFetch(key, effect.grant()));
        boolean taken = group.later(() -> {
            serving.put(header.id(), file);
            transfers.tell((directory, now) -> directory.send(now, header, 0, Optional.empty()));
            transfers.tell((directory, now) -> directory.fetched(now, key));
        });
        if (!taken) {
            file.close();
        }
    }
}
