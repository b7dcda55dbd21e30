package dev.banyan.overlay.group;

import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.FetchedContent;
import dev.banyan.overlay.FetchedContent.From;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.bulk.GrowingCopy;
import dev.banyan.overlay.bulk.TransferListener;
import dev.banyan.overlay.bulk.TransferRunner;
import dev.banyan.overlay.bulk.directory.DirectoryEffect;
import dev.banyan.overlay.bulk.store.FileOpener;
import dev.banyan.overlay.bulk.store.SourceFile;
import dev.banyan.overlay.bulk.store.StoreException;
import dev.banyan.overlay.bulk.transfer.FileTraits;
import dev.banyan.overlay.bulk.transfer.MemberState;
import dev.banyan.overlay.bulk.transfer.OriginFetch;
import dev.banyan.overlay.bulk.transfer.Takers;
import dev.banyan.overlay.bulk.transfer.TransferCore;
import dev.banyan.overlay.bulk.transfer.TransferHeader;
import dev.banyan.overlay.bulk.transfer.TransferId;
import dev.banyan.overlay.origin.ContentStore;
import dev.banyan.overlay.origin.NotSharedException;
import dev.banyan.overlay.origin.OriginContent;
import dev.banyan.overlay.origin.OriginException;
import dev.banyan.overlay.origin.Origins;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Content from outside the group that clients of this node want: it comes from the node's store, from members that have it or fetch it, or
 * from its server, if the group has this node fetch it. On the group's event loop, except where noted.
 */
final class Fetches {
    private static final Logger LOG = LoggerFactory.getLogger(Fetches.class);

    /** Most content that is on its way to this node at a time. */
    private static final int WANTED_MAX = 256;
    /** How long a client waits that wants only what members have. */
    private static final Duration GROUP_ONLY = Duration.ofSeconds(2);

    private final GroupLoop group;
    private final GroupHost host;
    private final GroupTransfers transfers;
    private final Preloads preloads;
    private final Inquiries inquiries;
    private final Origins origins;
    private final WantedContents wanted = new WantedContents();
    private final RefusedContents refused = new RefusedContents();

    /** Content of the store that this node gives to the group, by transfer. */
    private final Map<TransferId, SourceFile> given = new HashMap<>();

    private final AtomicLong singles = new AtomicLong();

    /** @param orders takes what the application wants of transfers later */
    Fetches(GroupLoop group, GroupHost host, GroupTransfers transfers, Consumer<GroupCommand> orders) {
        this.group = group;
        this.host = host;
        this.transfers = transfers;
        this.preloads = new Preloads(this, group, host, transfers, orders);
        this.inquiries = new Inquiries(group, transfers);
        this.origins = host.origins();
    }

    // ---- what clients ask

    /** See {@link dev.banyan.overlay.Group#fetch}. Any thread. */
    CompletionStage<FetchedContent> fetch(URI uri, FetchOptions options) {
        return begin(uri, options, null).thenApply(content -> content);
    }

    /** Brings content to other members; see {@link dev.banyan.overlay.Group#preload}. Any thread. */
    Preloads preloads() {
        return preloads;
    }

    /** @param preload who else is to get it as soon as this node fetches it; null for nobody. Any thread. */
    CompletionStage<GrowingContent> begin(URI uri, FetchOptions options, Wanted.@Nullable Preload preload) {
        if (options.onlyFromGroup() && options.digest().isPresent()) {
            return kept(options.digest().get());
        }
        ContentStore store = store();
        return CompletableFuture.supplyAsync(() -> look(uri, options, store), origins.blocking())
                .thenCompose(found -> found.content != null
                        ? CompletableFuture.completedFuture(found.content)
                        : take(Objects.requireNonNull(found.wanted), preload, store));
    }

    private ContentStore store() {
        return origins.store()
                .orElseThrow(() -> new OverlayException("this node has no place for what it fetches: set"
                        + " banyan.origin.directory, or banyan.state-directory"));
    }

    private static OverlayException notShared(String name, String why) {
        return new OverlayException("the group cannot share " + name + ": " + why, new NotSharedException(why));
    }

    /**
     * Content that this node or another member keeps, whatever its server says. Any thread.
     *
     * @return fails if nobody has it
     */
    CompletionStage<GrowingContent> kept(String key) {
        Function<ContentStore.Kept, GrowingContent> found = kept -> whole(key, key, kept);
        return find(key, found, () -> unlessNamed(OriginFetch.requireKey(key), found, answer -> ask(key, answer)));
    }

    /** The content of the store, or else what the other way brings. Any thread. */
    private CompletionStage<GrowingContent> find(
            String key,
            Function<ContentStore.Kept, GrowingContent> found,
            Supplier<CompletionStage<GrowingContent>> otherwise) {
        ContentStore store = store();
        return CompletableFuture.supplyAsync(() -> store.find(key).map(found), origins.blocking())
                .thenCompose(
                        there -> there.isPresent() ? CompletableFuture.completedFuture(there.get()) : otherwise.get());
    }

    /**
     * Goes on with content that was not in the store when the caller looked. It may have got its name there since: then this looks again.
     * The check and {@code otherwise} are one turn of the loop, so that no content gets its name between them. Any thread.
     *
     * @param otherwise runs on the loop, and completes what it is given
     */
    private CompletionStage<GrowingContent> unlessNamed(
            String key,
            Function<ContentStore.Kept, GrowingContent> found,
            Consumer<CompletableFuture<GrowingContent>> otherwise) {
        CompletionStage<CompletionStage<GrowingContent>> way = group.ask(chosen -> {
            Wanted known = wanted.get(key);
            if (known != null && known.named) {
                chosen.complete(find(key, found, () -> {
                    group.later(() -> forgetRemoved(known));
                    return unlessNamed(key, found, otherwise);
                }));
            } else {
                CompletableFuture<GrowingContent> answer = new CompletableFuture<>();
                otherwise.accept(answer);
                chosen.complete(answer);
            }
        });
        return way.thenCompose(content -> content);
    }

    /** Somebody has removed whole content from the store. */
    private void forgetRemoved(Wanted want) {
        if (wanted.has(want)) {
            forget(want);
            transfers.tell((directory, now) -> directory.release(now, want.key));
        }
    }

    private void ask(String key, CompletableFuture<GrowingContent> answer) {
        Wanted present = wanted.get(key);
        if (present == null) {
            inquiries.ask(key, answer);
        } else {
            answer.complete(content(present));
        }
    }

    private GrowingContent whole(String key, String name, ContentStore.Kept kept) {
        Growth whole = new Growth(kept.bytes());
        whole.whole();
        return new GrowingContent(key, name, whole, kept.path(), origins, () -> From.STORE);
    }

    private GrowingContent content(Wanted want) {
        boolean isHere = want.growth.isWhole();
        return new GrowingContent(
                want.key,
                want.name,
                want.growth,
                store().path(want.key),
                origins,
                () -> isHere ? From.STORE : want.from);
    }

    /** One of both is set. */
    private record Found(
            @Nullable GrowingContent content, @Nullable Wanted wanted) {}

    /** Blocks. */
    private Found look(URI uri, FetchOptions options, ContentStore store) {
        try {
            OriginContent content = origins.origin().look(uri, options);
            if (content.bytes() == OriginContent.UNKNOWN) {
                throw notShared(
                        content.request().name(),
                        "the server does not tell how long the file is; fetch it directly, and send it as a stream");
            }
            // What nobody can tell from other content at the same address, nobody can share.
            String key = content.representation()
                    .cacheKey()
                    .orElseGet(() -> content.request() + " " + host.self() + "/" + singles.incrementAndGet());
            Optional<ContentStore.Kept> there = store.find(key).filter(kept -> kept.bytes() == content.bytes());
            if (there.isPresent()) {
                return new Found(whole(key, content.request().name(), there.get()), null);
            }
            // Throws if no member can be told of it.
            OriginFetch.requireKey(key);
            header(content.request().name(), content.bytes(), Takers.ALL, new OriginFetch(key, 1));
            Optional<String> noRoom = store.makeRoom(key, content.bytes(), this::isInUse, this::removed);
            if (noRoom.isPresent()) {
                throw notShared(content.request().name(), noRoom.get());
            }
            store.label(key, content.request().name());
            Wanted want = new Wanted(key, content.request().name(), content.bytes(), content);
            want.options = options;
            return new Found(null, want);
        } catch (OriginException | IllegalArgumentException e) {
            throw new OverlayException(String.valueOf(e.getMessage()), e);
        }
    }

    private boolean isInUse(Path file) {
        Wanted known = wanted.of(file);
        return known != null && known.growth.isInUse();
    }

    /** A file had to go: nobody is to take it from here any more. */
    private void removed(Path file) {
        Wanted known = wanted.of(file);
        if (known != null) {
            group.later(() -> transfers.tell((directory, now) -> directory.release(now, known.key)));
        }
    }

    private CompletionStage<GrowingContent> take(Wanted mine, Wanted.@Nullable Preload preload, ContentStore store) {
        Function<ContentStore.Kept, GrowingContent> found = kept -> {
            store.release(mine.key);
            return whole(mine.key, mine.name, kept);
        };
        return unlessNamed(mine.key, found, begun -> take(mine, preload, store, begun));
    }

    private void take(
            Wanted mine,
            Wanted.@Nullable Preload preload,
            ContentStore store,
            CompletableFuture<GrowingContent> begun) {
        Wanted present = wanted.get(mine.key);
        String refusal = refusal(mine.key, present == null);
        if (refusal != null) {
            if (present == null) {
                store.release(mine.key);
            }
            begun.completeExceptionally(new OverlayException(refusal));
            return;
        }
        Wanted want = present == null ? mine : present;
        want.content = want.content == null ? mine.content : want.content;
        want.preload = want.preload == null ? preload : want.preload;
        begun.complete(content(want));
        if (!want.growth.isWhole()) {
            begin(want, store, mine.options.onlyFromGroup());
        }
    }

    /** Why content cannot be had now; null if it can. */
    private @Nullable String refusal(String key, boolean isNew) {
        if (group.isOver()) {
            return "this node is not in the group any more";
        }
        String known = refused.reason(key, host.nanoClock().getAsLong());
        if (known != null) {
            return known;
        }
        return isNew && wanted.comingCount() >= WANTED_MAX
                ? "this node fetches " + WANTED_MAX + " files already; try again when some have come"
                : null;
    }

    private void begin(Wanted want, ContentStore store, boolean onlyFromGroup) {
        wanted.add(want, store.path(want.key));
        inquiries.found(content(want));
        want.mayFetch |= !onlyFromGroup;
        transfers.tell((directory, now) -> want.preload == null
                ? directory.want(now, want.key, !onlyFromGroup)
                : directory.preload(now, want.key));
        if (onlyFromGroup) {
            requireTaken(want, "no member has it, and it was not to be fetched");
        }
    }

    /** Content that this node is not to fetch must soon come from a member. */
    private void requireTaken(Wanted want, String otherwise) {
        group.loop()
                .schedule(
                        () -> group.run(() -> {
                            boolean isWaiting = wanted.has(want) && !want.growth.isWhole();
                            if (isWaiting && want.from == From.UNDECIDED && !want.mayFetch) {
                                fail(want, otherwise);
                            }
                        }),
                        GROUP_ONLY.toNanos(),
                        TimeUnit.NANOSECONDS);
    }

    private void fail(Wanted want, String reason) {
        if (forget(want)) {
            transfers.tell((directory, now) -> directory.unwant(now, want.key));
        }
        want.growth.failed(new OverlayException("cannot fetch " + want.name + ": " + reason));
    }

    private boolean forget(Wanted want) {
        origins.store().ifPresent(store -> store.release(want.key));
        return wanted.remove(want);
    }

    // ---- what the group decides

    /** Another member begins to fetch content: if it is in the store here, this node can give it to the group. */
    void look(String key) {
        ContentStore store = origins.store().orElse(null);
        if (store == null || wanted.get(key) != null) {
            return;
        }
        origins.blocking().execute(() -> {
            if (Files.isRegularFile(store.path(key))) {
                group.later(() -> transfers.tell((directory, now) -> directory.keeps(now, key)));
            }
        });
    }

    /** This node is to fetch it, or to give it from its store. */
    void fetch(DirectoryEffect.FetchOrigin effect) {
        Wanted want = wanted.get(effect.key());
        OriginContent content = want == null ? null : want.content;
        if (want == null || content == null) {
            origins.blocking().execute(() -> give(effect));
            return;
        }
        Wanted.Preload preload = want.preload;
        TransferHeader header = header(
                want.name,
                content.bytes(),
                preload == null ? Takers.ALL : preload.takers(),
                new OriginFetch(effect.key(), effect.grant(), preload != null));
        want.from = From.ORIGIN;
        if (want.download != null) {
            want.download.abandon();
        }
        want.download = new Download(
                header.id(),
                content,
                origins,
                want.growth.retries(),
                () -> group.later(() -> transfers.tell((directory, now) -> directory.fetching(now, want.key))),
                (reason, isWrong) -> group.later(() -> brokeOff(want, header.id(), reason, isWrong)));
        long limit = want.options.limitBitsPerSecond();
        group.later(() -> {
            if (!isFetching(want, header.id())) {
                LOG.debug("{} is not fetched any more", want.key);
            } else if (preload != null) {
                want.preload = null;
                preloads.send(null, header, preload);
            } else {
                transfers.tell((directory, now) -> directory.send(now, header, limit, Optional.empty()));
            }
        });
    }

    /** Whether nothing has ended the fetch, or begun another, since it was decided. */
    private boolean isFetching(Wanted want, TransferId id) {
        return wanted.has(want) && want.isFetchedIn(id);
    }

    /** Blocks. */
    private void give(DirectoryEffect.FetchOrigin effect) {
        Path path = origins.store().orElseThrow().path(effect.key());
        SourceFile file;
        try {
            file = SourceFile.open(path, FileOpener.SYSTEM);
        } catch (StoreException e) {
            // It had to go meanwhile: whoever fetches it goes on.
            LOG.debug("{} is not kept any more", effect.key(), e);
            return;
        }
        TransferHeader header =
                header("kept content", file.sizeBytes(), Takers.ALL, new OriginFetch(effect.key(), effect.grant()));
        group.later(() -> {
            given.put(header.id(), file);
            transfers.tell((directory, now) -> directory.send(now, header, 0, Optional.empty()));
            transfers.tell((directory, now) -> directory.fetched(now, effect.key()));
        });
    }

    /** Of a transfer of this node with fetched content. Any thread. */
    TransferHeader header(String name, long bytes, Takers takers, OriginFetch fetch) {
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
                FileTraits.UNKNOWN,
                chunkBytes,
                stripes,
                Optional.of(takers),
                Optional.of(fetch));
    }

    /** The fetch of this node has failed for good. */
    private void brokeOff(Wanted want, TransferId id, String reason, boolean isWrong) {
        if (want.isFetchedIn(id)) {
            want.download = null;
            if (isWrong) {
                refuse(want, reason);
            }
            fail(want, reason);
        }
    }

    /** Takes part in the transfer of fetched content, as who fetches it or as one of those that take it. */
    TransferRunner start(DirectoryEffect.Start effect, TransferCore core, TransferListener listener) {
        TransferHeader header = effect.header();
        Wanted want = wanted.get(keyOf(header));
        Optional<Path> directory = origins.store().map(ContentStore::directory);
        SourceFile kept = given.get(header.id());
        if (kept != null) {
            return host.transfers().send(core, kept, listener);
        }
        Download download = want == null ? null : want.download;
        if (header.source().equals(host.self()) && download != null) {
            return host.transfers().fetch(core, directory.orElseThrow(), download::begin, listener);
        }
        if (want == null) {
            // There is no place for it here: others get it through this node all the same.
            return host.transfers().relay(core, noPlace(header).orElse("it is not kept here"), listener);
        }
        want.from = From.GROUP;
        return host.transfers().receive(core, directory.orElseThrow(), want.room, listener);
    }

    private static String keyOf(TransferHeader header) {
        return header.origin().orElseThrow().key();
    }

    /**
     * Where the bytes of a transfer go as they come, for clients that wait for them or come later; null if they are not kept, or are here
     * already.
     */
    @Nullable
    Growth growth(TransferHeader header) {
        if (header.origin().isEmpty()) {
            return null;
        }
        Wanted want = wanted.get(keyOf(header));
        if (want == null && !header.source().equals(host.self())) {
            want = preloaded(header);
        }
        return want == null ? null : want.growth;
    }

    /** Nobody here has asked for it: another member has it brought here. @return null if there is no place for it */
    private @Nullable Wanted preloaded(TransferHeader header) {
        Optional<String> noPlace = noPlace(header);
        if (noPlace.isPresent()) {
            LOG.warn(
                    "{} is not kept here, where {} brings it: {}",
                    header.fileName(),
                    header.source().name(),
                    noPlace.get());
            return null;
        }
        ContentStore store = store();
        Wanted want = new Wanted(keyOf(header), header.fileName(), header.fileBytes(), null);
        wanted.add(want, store.path(want.key));
        want.room = CompletableFuture.runAsync(
                () -> {
                    store.makeRoom(want.key, want.growth.bytes(), this::isInUse, this::removed)
                            .ifPresent(why -> LOG.warn("{} comes all the same: {}", want.name, why));
                    store.label(want.key, want.name);
                },
                origins.blocking());
        inquiries.found(content(want));
        return want;
    }

    /** Why this node cannot keep the content at all; empty if it can. */
    private Optional<String> noPlace(TransferHeader header) {
        if (origins.store().isEmpty()) {
            return Optional.of("banyan.origin.directory is not set");
        }
        return origins.store().get().takes(header.fileBytes())
                ? Optional.empty()
                : Optional.of("it has " + header.fileBytes() + " bytes, more than banyan.origin.limit");
    }

    /** A transfer of this node cannot begin. */
    void refused(TransferId id, String reason) {
        SourceFile kept = given.remove(id);
        if (kept != null) {
            host.transfers().abandon(kept);
        }
        Wanted want = wanted.fetchedIn(id);
        if (want != null) {
            want.download = null;
            fail(want, reason);
        }
    }

    /** An operator wants no more of what this node fetches: its clients hear the reason, also if they ask again at once. Any thread. */
    void cancel(TransferId id, String reason) {
        group.later(() -> {
            Wanted want = wanted.fetchedIn(id);
            if (want != null) {
                refuse(want, reason);
                transfers.tell((directory, now) -> directory.end(now, id, reason));
            }
        });
    }

    private void refuse(Wanted want, String reason) {
        refused.add(
                want.key,
                "cannot fetch " + want.name + ": " + reason,
                host.nanoClock().getAsLong());
    }

    /** How far a transfer of fetched content is here. */
    void stateChanged(TransferHeader header, MemberState state) {
        Wanted want = wanted.get(keyOf(header));
        if (want == null || !state.isFinal()) {
            return;
        }
        want.named = state instanceof MemberState.Verified;
        origins.store().ifPresent(store -> store.release(want.key));
        if (state instanceof MemberState.Failed failed) {
            boolean isOwn = header.source().equals(host.self());
            if (!isOwn) {
                fail(want, failed.reason());
            }
            return;
        }
        transfers.tell((directory, now) ->
                want.from == From.ORIGIN ? directory.fetched(now, want.key) : directory.unwant(now, want.key));
    }

    /**
     * A transfer has ended here. What has come whole lies in the store from now on; the rest may come from another member.
     *
     * @param goesOn whether another transfer may bring it
     */
    void ended(TransferHeader header, String reason, boolean goesOn) {
        given.remove(header.id());
        Wanted want = wanted.get(keyOf(header));
        if (want == null) {
            return;
        }
        boolean isOwn = want.isFetchedIn(header.id());
        if (want.download != null && isOwn) {
            want.download.abandon();
            want.download = null;
        }
        if (want.growth.isWhole()) {
            forget(want);
        } else if (isOwn && !goesOn || GrowingCopy.isWrong(reason)) {
            fail(want, reason);
        } else if (!want.mayFetch) {
            want.from = From.UNDECIDED;
            requireTaken(want, "the member that had it has stopped: " + reason);
        }
    }

    /** A transfer has ended here. */
    void ended(TransferHeader header, DirectoryEffect.End end) {
        ended(header, end.reason(), end.mayReturn());
    }

    /** This node has left the group. */
    void close(String reason) {
        for (Wanted want : wanted.removeAll()) {
            Download download = want.download;
            if (download != null) {
                download.abandon();
            }
            want.growth.failed(new OverlayException("cannot fetch " + want.name + ": " + reason));
        }
        inquiries.close(reason);
    }
}
