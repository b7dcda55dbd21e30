package dev.banyan.overlay.fetch;

import dev.banyan.overlay.FetchedContent;
import dev.banyan.overlay.fetch.cache.CacheMigration;
import dev.banyan.overlay.fetch.cache.ContentCache;
import dev.banyan.overlay.fetch.origin.Origin;
import dev.banyan.overlay.fetch.origin.OriginContent;
import dev.banyan.overlay.fetch.origin.OriginSettings;
import dev.banyan.overlay.fetch.origin.Retries;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/** A node's HTTP client, cache and download threads. The client is created on first use. Any thread. */
public final class FetchResources implements AutoCloseable {
    private final OriginSettings settings;
    private final ExecutorService blocking;
    private final ServedBytes given = new ServedBytes();
    private final Optional<ContentCache> store;
    private final CompletableFuture<Void> migration;
    private final FetchWiring wiring;
    private @Nullable Origin origin;

    /** @param name of the node, for its threads */
    public FetchResources(OriginSettings settings, String name) {
        this.settings = settings;
        this.store = settings.directory().map(directory -> new ContentCache(directory, settings.bytesMax()));
        // One thread for each download and each reading client, which have bounds of their own.
        this.blocking = Executors.newCachedThreadPool(new DefaultThreadFactory("banyan-" + name + "-fetch", true));
        this.wiring = new FetchWiring(this::origin, blocking, given, System::nanoTime, Retries::pause);
        this.migration = store.filter(cache -> cache.directory().toFile().isDirectory())
                .map(cache -> CompletableFuture.runAsync(
                        () -> CacheMigration.upgradeKeys(cache, settings.http().sharing()), blocking))
                .orElseGet(() -> CompletableFuture.completedFuture(null));
    }

    /** Counts the bytes that clients of this node receive. */
    public ServedBytes given() {
        return given;
    }

    /** Runs tasks that wait for an origin or a disk. */
    public Executor blocking() {
        return blocking;
    }

    /** The HTTP client. */
    public synchronized Origin origin() {
        Origin known = origin;
        if (known == null) {
            known = Origin.of(settings);
            origin = known;
        }
        return known;
    }

    /** The cache; empty if no directory is set. */
    public Optional<ContentCache> store() {
        return store;
    }

    /**
     * The content that {@link Origin#check} found. Blocking.
     *
     * @param mayDownload whether the client allows a download from the origin
     * @param sharing called only for shareable content
     * @throws IOException if it cannot be had; a {@link NotSharedException} if the client can download it itself
     */
    public FetchedContent content(Origin.Opened checked, boolean mayDownload, FetchResult.Sharing sharing)
            throws IOException {
        migration.join();
        return FetchResult.of(wiring, checked, mayDownload, sharing);
    }

    /** The content of a key, without contacting its origin. Blocking. */
    public FetchedContent contentOfGroup(String key, FetchResult.Sharing sharing) throws IOException {
        return FetchResult.ofGroup(wiring, key, sharing);
    }

    /** A download of content that a digest or validator identifies. Does not block. */
    public OriginDownload download(OriginContent content, Retries retries) {
        return new OriginDownload(wiring, content, retries);
    }

    /** Ends all downloads. */
    @Override
    public synchronized void close() {
        blocking.shutdownNow();
        if (origin != null) {
            origin.close();
        }
    }
}
