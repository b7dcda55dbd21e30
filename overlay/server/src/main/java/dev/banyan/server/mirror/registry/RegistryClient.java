package dev.banyan.server.mirror.registry;

import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.FetchedContent;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.files.fetch.FetchResources;
import dev.banyan.overlay.files.fetch.origin.OriginClient;
import dev.banyan.overlay.files.fetch.origin.OriginContent;
import dev.banyan.overlay.files.fetch.origin.OriginException;
import dev.banyan.overlay.files.fetch.origin.OriginResponse;
import dev.banyan.overlay.files.fetch.origin.core.OriginRequest;
import dev.banyan.overlay.files.fetch.origin.core.Representation;
import dev.banyan.overlay.net.url.HttpUrl;
import dev.banyan.server.mirror.config.Registry;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the mirror's requests to one registry, directly or through the group. They are asynchronous, so that a caller
 * can stop waiting. Their outcomes feed the registry's {@link RegistryHealth}. Thread-safe.
 */
final class RegistryClient {
    private static final Logger LOG = LoggerFactory.getLogger(RegistryClient.class);

    /**
     * The limit of pending requests, each of which holds a thread. It exceeds the server's number of handlers, so
     * it is reached only through requests whose callers have stopped waiting.
     */
    private static final int PENDING_MAX = 512;

    private static final Duration WARNING_INTERVAL = Duration.ofSeconds(10);

    private final Registry registry;
    private final FetchResources resources;
    private final CheckedDownloads group;
    private final AuthorizationCache authorizations;
    private final PublicImages publicImages;
    private final ImageLayers layers;
    private final RegistryHealth health = new RegistryHealth(System::nanoTime, this::probe);
    private final Semaphore pendingPermits = new Semaphore(PENDING_MAX);

    private final AtomicLong requestCount = new AtomicLong();
    private long nextWarningNanos = System.nanoTime();

    /** @param reuseTime how long the registry's permission to read a blob is reused */
    RegistryClient(
            Registry registry,
            FetchResources resources,
            CheckedDownloads group,
            PublicImages publicImages,
            Duration reuseTime) {
        this.publicImages = publicImages;
        this.authorizations = new AuthorizationCache(reuseTime);
        this.registry = registry;
        this.resources = resources;
        this.group = group;
        this.layers = new ImageLayers(
                System::nanoTime,
                authorizations.isEnabled(),
                parts -> group.bundles().ifPresent(bundles -> bundles.startJobFor(parts)));
    }

    /** Whether the node has a certificate of its own with which it might authenticate to the registry. Blocking. */
    boolean hasClientCertificate() {
        return resources.hasClientCertificate(HttpUrl.of(registry.base()));
    }

    Registry registry() {
        return registry;
    }

    /** Returns the counter of client requests, which the caller increments. API version checks are not counted. */
    AtomicLong requestCount() {
        return requestCount;
    }

    PublicImages publicImages() {
        return publicImages;
    }

    ImageLayers layers() {
        return layers;
    }

    AuthorizationCache authorizations() {
        return authorizations;
    }

    RegistryHealth health() {
        return health;
    }

    /** Sends a request to the registry. The future fails with an {@link OriginException} if there is no response. */
    CompletableFuture<OriginResponse> sendDirect(URI uri, FetchOptions options, String method) {
        return send(() -> resources.origin().sendToUri(uri, options, method));
    }

    /** Like {@link #sendDirect}, but only checks read access, with {@link CheckedDownloads#checkAccess}. */
    CompletableFuture<OriginResponse> checkAccess(URI uri, FetchOptions options) {
        return send(() -> CheckedDownloads.checkAccess(resources.origin(), OriginClient.request(uri, options)));
    }

    private interface Request {
        OriginResponse send() throws OriginException;
    }

    private CompletableFuture<OriginResponse> send(Request request) {
        return limitAndTrack(() -> CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return request.send();
                    } catch (OriginException e) {
                        throw new CompletionException(e);
                    }
                },
                resources.clientPool()));
    }

    /** Like {@link #fetch}, for a manifest whose digest or tag has just passed {@link #checkAccess}. */
    CompletableFuture<FetchedContent> fetchCheckedManifest(
            URI uri, FetchOptions options, OriginResponse checkResponse) {
        OriginRequest request = OriginClient.request(uri, options);
        Representation manifest = resources.origin().describe(request, checkResponse);
        // The access check requests one byte, and may get it with status 200, so a length of 1 is unreliable.
        if (manifest.restriction().isPresent() || manifest.length().orElse(0) <= 1) {
            return fetch(uri, options);
        }
        publicImages.observe(request, checkResponse);
        return fetchAuthorized(uri, options, manifest.length().getAsLong());
    }

    /** Gets content through the group. The future fails with a {@link GroupException}. */
    CompletableFuture<FetchedContent> fetch(URI uri, FetchOptions options) {
        Supplier<CompletableFuture<FetchedContent>> request = () -> fromGroup(() -> group.fetch(uri, options));
        return options.onlyFromGroup() ? request.get() : limitAndTrack(request);
    }

    /** Like {@link #fetch}, but fails without a download if the blob has another size. */
    CompletableFuture<FetchedContent> fetchOfLength(URI uri, FetchOptions options, long bytes) {
        return limitAndTrack(() -> fromGroup(() -> group.fetchOfLength(uri, options, bytes)));
    }

    /** Like {@link #fetch}, for content of known size, without asking the registry for authorization. */
    CompletableFuture<FetchedContent> fetchAuthorized(URI uri, FetchOptions options, long bytes) {
        Representation blob = new Representation(
                OptionalLong.of(bytes), options.digest().map(Representation.ByDigest::new), Optional.empty());
        return fromGroup(() -> group.fetchAuthorized(new OriginContent(OriginClient.request(uri, options), blob)));
    }

    private static CompletableFuture<FetchedContent> fromGroup(Supplier<CompletionStage<FetchedContent>> request) {
        try {
            return request.get().toCompletableFuture().exceptionally(fault -> {
                throw new CompletionException(new GroupException(unwrap(fault)));
            });
        } catch (OverlayException e) {
            return CompletableFuture.failedFuture(new GroupException(e));
        }
    }

    private CompletableFuture<?> probe() {
        return sendDirect(registry.pingUrl(), FetchOptions.defaults(), "GET").thenAccept(OriginResponse::close);
    }

    private <T> CompletableFuture<T> limitAndTrack(Supplier<CompletableFuture<T>> request) {
        if (!pendingPermits.tryAcquire()) {
            return CompletableFuture.failedFuture(
                    new IOException(registry.name() + " has not responded to " + PENDING_MAX + " requests"));
        }
        long startNanos = System.nanoTime();
        // Start the request inside thenCompose, so that the permit is also released if starting it throws.
        return CompletableFuture.completedFuture(request)
                .thenCompose(Supplier::get)
                .whenComplete((_, fault) -> {
                    pendingPermits.release();
                    recordOutcome(fault, startNanos);
                });
    }

    private void recordOutcome(@Nullable Throwable fault, long startNanos) {
        Optional<OriginException> failure = Optional.ofNullable(fault).flatMap(OriginException::findIn);
        if (failure.isPresent() && isUnanswered(failure.get())) {
            health.recordFailure(startNanos);
        } else if (fault == null
                || failure.isPresent()
                || unwrap(fault).getCause() instanceof CheckedDownloads.RefusedException) {
            health.recordResponse();
        }
    }

    /** Whether the registry itself, and not the target of a redirect, failed to respond. */
    private static boolean isUnanswered(OriginException failure) {
        return failure.isOutage()
                && failure.status() == 0
                && failure.redirectTarget().isEmpty();
    }

    private static Throwable unwrap(Throwable fault) {
        return fault instanceof CompletionException && fault.getCause() != null ? fault.getCause() : fault;
    }

    /** Logs a problem, unless one was logged recently. Needed because clients silently bypass a failing mirror. */
    synchronized void warn(String message) {
        long now = System.nanoTime();
        if (now - nextWarningNanos >= 0) {
            nextWarningNanos = now + WARNING_INTERVAL.toNanos();
            LOG.warn("mirror of {}: {}", registry.name(), message);
        }
    }
}
