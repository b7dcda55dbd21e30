package dev.banyan.overlay.files.fetch;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.base.storage.DiskBudget;
import dev.banyan.overlay.base.storage.StorageArea;
import dev.banyan.overlay.base.threads.Lazy;
import dev.banyan.overlay.files.fetch.cache.CacheMigration;
import dev.banyan.overlay.files.fetch.cache.ContentCache;
import dev.banyan.overlay.files.fetch.cache.StoredBlobs;
import dev.banyan.overlay.files.fetch.origin.OriginClient;
import dev.banyan.overlay.files.fetch.origin.OriginContent;
import dev.banyan.overlay.files.fetch.origin.OriginSettings;
import dev.banyan.overlay.files.fetch.origin.Retries;
import dev.banyan.overlay.files.fetch.origin.TlsFiles;
import dev.banyan.overlay.net.url.HttpUrl;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/** A node's HTTP client, cache and download threads. The HTTP client is created on first use. Thread-safe. */
public final class FetchResources implements AutoCloseable {
    /** A client occupies a thread while its request is checked at the origin, and while it waits for or reads a block. */
    private static final int CLIENT_THREADS_MAX = 1024;

    /** A group runs at most 256 downloads. The other threads serve cache work and downloads being abandoned. */
    private static final int DOWNLOAD_THREADS_MAX = 512;

    private final OriginSettings settings;
    private final FetchPool clientPool;
    private final FetchPool downloadPool;
    private final ServedBytes served = new ServedBytes();
    private final Optional<ContentCache> contentCache;
    private final DiskBudget budget;
    private final StoredBlobs blobs;
    private final CompletableFuture<Void> cacheKeyMigration;
    private final FetchWiring wiring;
    private final Lazy<OriginClient> origin = new Lazy<>(this::createOrigin);
    private volatile TlsFiles.Source registryTls = _ -> TlsFiles.NONE;
    private volatile Predicate<HttpUrl> isTrustedRegistry = _ -> false;

    /** @param name the node's name, used in thread names */
    public FetchResources(OriginSettings settings, String name, DiskBudget budget) {
        this.settings = settings;
        this.contentCache =
                settings.directory().map(directory -> new ContentCache(directory, settings.bytesMax(), budget));
        this.budget = budget;
        this.blobs = new StoredBlobs(budget.index());
        this.clientPool = new FetchPool("banyan-" + name + "-fetch", CLIENT_THREADS_MAX, "download clients");
        this.downloadPool = new FetchPool("banyan-" + name + "-download", DOWNLOAD_THREADS_MAX, "downloads");
        this.wiring = new FetchWiring(this::origin, clientPool, served, System::nanoTime, Retries::pause);
        this.cacheKeyMigration = contentCache
                .filter(cache -> cache.directory().toFile().isDirectory())
                .map(cache -> CompletableFuture.runAsync(
                        () -> CacheMigration.upgradeKeys(cache, settings.http().sharing()), downloadPool))
                .orElseGet(() -> CompletableFuture.completedFuture(null));
    }

    public ServedBytes served() {
        return served;
    }

    /** Returns the pool for clients' blocking work: requests to origins, and reads. It rejects a task if all its threads are busy. */
    public Executor clientPool() {
        return clientPool;
    }

    /** Returns the pool for downloads and cache work. It is separate, so that clients cannot starve the downloads that they wait for. */
    FetchPool downloadPool() {
        return downloadPool;
    }

    public OriginClient origin() {
        return origin.get();
    }

    private OriginClient createOrigin() {
        try {
            return OriginClient.of(settings.withTls(server -> registryTls.of(server)));
        } catch (NoClassDefFoundError e) {
            throw new OverlayException(missingDependencyMessage(), e);
        }
    }

    private static String missingDependencyMessage() {
        return FetchResources.class.getResource("origin/ApacheTransport.class") != null
                        && ModuleLayer.boot().findModule("jdk.net").isEmpty()
                ? "downloads need the module jdk.net; start Java with --add-modules jdk.net"
                : "downloads need Apache HttpClient 5, which banyan-overlay-slim lacks; depend on dev.banyan:banyan-overlay instead";
    }

    /** Sets the certificates of mirrored registries, for new connections. */
    public void useRegistryTls(TlsFiles.Source source) {
        registryTls = source;
    }

    /** Sets the trusted registries. A client that one of them authorizes for a blob may also read it from {@link StoredBlobs}. */
    public void trustRegistries(Predicate<HttpUrl> urls) {
        isTrustedRegistry = urls;
    }

    /**
     * Whether the request names a blob by digest at a trusted registry. Only then does the origin's approval prove a
     * right to read that blob, because other servers could claim any digest.
     */
    boolean isAuthorizedByRegistry(OriginContent content) {
        HttpUrl url = content.request().url();
        return url.path().endsWith("/blobs/" + content.cacheKey().orElseThrow())
                && isTrustedRegistry.test(url)
                && !content.request().headers().containsKey("Host");
    }

    /** Adds a source of {@link StoredBlobs}. */
    public void addBlobSource(StorageArea area) {
        budget.addArea(area);
    }

    StoredBlobs blobs() {
        return blobs;
    }

    /** Returns whether the node may authenticate to this server with a certificate. Blocking. */
    public boolean hasClientCertificate(HttpUrl server) {
        return !settings.tls()
                        .of(server)
                        .mergedWith(registryTls.of(server))
                        .clients()
                        .isEmpty()
                || (server.isSecure()
                        && !System.getProperty("javax.net.ssl.keyStore", "").isEmpty());
    }

    public OriginSettings settings() {
        return settings;
    }

    /** The cache; empty if no directory is set. */
    public Optional<ContentCache> contentCache() {
        return contentCache;
    }

    void awaitMigration() {
        cacheKeyMigration.join();
    }

    FetchWiring wiring() {
        return wiring;
    }

    /** Opens a copy for the node's own use, without counting its bytes as served. */
    InputStream openUncounted(String key, SharedCopy copy) throws IOException {
        FetchWiring uncountedWiring =
                new FetchWiring(this::origin, clientPool, new ServedBytes(), System::nanoTime, Retries::pause);
        return FetchResult.ofGroup(uncountedWiring, key, () -> copy).stream(0);
    }

    @Override
    public void close() {
        clientPool.close();
        downloadPool.close();
        // A method reference would load the HTTP client's classes, which fails where that library is missing.
        origin.ifStarted().ifPresent(client -> client.close());
    }
}
