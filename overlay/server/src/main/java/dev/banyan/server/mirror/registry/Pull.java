package dev.banyan.server.mirror.registry;

import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.FetchedContent;
import dev.banyan.overlay.files.fetch.origin.OriginClient;
import dev.banyan.overlay.files.fetch.origin.OriginResponse;
import dev.banyan.server.http.HttpExchange;
import dev.banyan.server.mirror.common.ByteRange;
import dev.banyan.server.mirror.common.MirroredHeaders;
import dev.banyan.server.mirror.config.Registry;
import dev.banyan.server.mirror.oci.RegistryPath;
import dev.banyan.server.mirror.oci.RegistryQuery;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * One HTTP request of a container client to the mirror, and the blocking calls to the registry and the group on its
 * behalf. The calls carry the client's credentials and no others, and stop waiting when the client disconnects. Used by
 * the handler's thread only.
 */
final class Pull {
    /** The registry has not responded within the limit that {@link #limitWait} set. */
    static final class StalledException extends IOException {
        private static final long serialVersionUID = 1;
    }

    private final HttpExchange exchange;
    private final RegistryClient registryClient;
    private Optional<Duration> waitLimit = Optional.empty();

    Pull(HttpExchange exchange, RegistryClient registryClient) {
        this.exchange = exchange;
        this.registryClient = registryClient;
    }

    HttpExchange exchange() {
        return exchange;
    }

    /** Returns the mirror's own client for the registry, not the requesting client. */
    RegistryClient registryClient() {
        return registryClient;
    }

    Registry registry() {
        return registryClient.registry();
    }

    /** The URL of a path at the registry, with the client's query except for its {@code ns} parameter. */
    URI uri(RegistryPath path) {
        String query = RegistryQuery.withoutNamespace(exchange);
        return registry().apiUrl(path + (query.isEmpty() ? "" : "?" + query));
    }

    /** Limits each later wait, unless the response to the client has begun. If empty, only download timeouts apply. */
    void limitWait(Optional<Duration> limit) {
        waitLimit = limit;
    }

    /** Reports the registry's response for a tag, or its refusal, to {@link PublicImages}. */
    void reportToPublicImages(RegistryPath path, OriginResponse response) {
        registryClient
                .publicImages()
                .observe(
                        OriginClient.request(uri(path), FetchOptions.defaults().withHeaders(forwardedHeaders())),
                        response);
    }

    /** Sends the client's own request to the registry. */
    OriginResponse forward(URI uri) throws IOException {
        return sendToRegistry(uri, exchange.method(), forwardedHeaders("Range", "If-None-Match"));
    }

    OriginResponse head(URI uri) throws IOException {
        return sendToRegistry(uri, "HEAD", forwardedHeaders());
    }

    /** Asks the registry whether the client may read a path. The returned response is already closed. */
    OriginResponse checkAccess(RegistryPath path) throws IOException {
        return await(
                registryClient.checkAccess(uri(path), FetchOptions.defaults().withHeaders(forwardedHeaders())),
                _ -> {});
    }

    /** Gets a manifest through the group, after a successful {@link #checkAccess} of its digest or its tag. */
    FetchedContent fetchCheckedManifest(RegistryPath path, OriginResponse checkResponse) throws IOException {
        return awaitAndRejectBypass(registryClient.fetchCheckedManifest(uri(path), fetchOptions(path), checkResponse));
    }

    OriginResponse get(URI uri, ByteRange range) throws IOException {
        Map<String, String> headers = forwardedHeaders();
        headers.put("Range", range.rangeHeader());
        return sendToRegistry(uri, "GET", headers);
    }

    private OriginResponse sendToRegistry(URI uri, String method, Map<String, String> headers) throws IOException {
        return await(
                registryClient.sendDirect(uri, FetchOptions.defaults().withHeaders(headers), method),
                OriginResponse::close);
    }

    /**
     * Gets content by its digest through the group.
     *
     * @param onlyCached whether to use only the members' caches, without contacting the registry
     * @throws GroupException if the group cannot deliver it, or the registry refuses it
     */
    FetchedContent fetch(RegistryPath path, boolean onlyCached) throws IOException {
        return awaitAndRejectBypass(
                registryClient.fetch(uri(path), onlyCached ? fetchOptions(path).withoutOrigin() : fetchOptions(path)));
    }

    /** Gets a blob through the group, and reads ahead the small layers that follow it. Each layer is authorized separately. */
    FetchedContent fetchBlob(RegistryPath path) throws IOException {
        boolean wantsWholeBlob = exchange.header("Range").isEmpty();
        if (wantsWholeBlob) {
            registryClient.layers().onRequested(path, credentials()).forEach(this::readAhead);
        }
        Optional<CompletableFuture<OptionalLong>> cachedAuthorization =
                registryClient.authorizations().find(authorizationKey(path), System.nanoTime());
        OptionalLong authorizedSize =
                cachedAuthorization.isPresent() ? await(cachedAuthorization.get(), _ -> {}) : OptionalLong.empty();
        FetchedContent content = awaitAndRejectBypass(
                authorizedSize.isPresent()
                        ? registryClient.fetchAuthorized(uri(path), fetchOptions(path), authorizedSize.getAsLong())
                        : fetchAndCacheAuthorization(path, () -> registryClient.fetch(uri(path), fetchOptions(path))));
        if (wantsWholeBlob) {
            registryClient.layers().onAuthorized(path).forEach(this::readAhead);
        }
        return content;
    }

    private void readAhead(ImageLayers.Layer layer) {
        RegistryPath path = layer.path();
        if (registryClient
                .authorizations()
                .find(authorizationKey(path), System.nanoTime())
                .isEmpty()) {
            var _ = fetchAndCacheAuthorization(
                    path, () -> registryClient.fetchOfLength(uri(path), fetchOptions(path), layer.bytes()));
        }
    }

    /**
     * Starts a fetch, and caches its outcome as this client's authorization for the blob. The cached value is the
     * blob's size, or empty if the fetch fails or bypasses the cache.
     */
    private CompletableFuture<FetchedContent> fetchAndCacheAuthorization(
            RegistryPath path, Supplier<CompletableFuture<FetchedContent>> startFetch) {
        long startNanos = System.nanoTime();
        CompletableFuture<FetchedContent> content = startFetch.get();
        registryClient
                .authorizations()
                .add(
                        authorizationKey(path),
                        startNanos,
                        content.thenApply(found -> found.bypassReason().isEmpty()
                                        ? OptionalLong.of(found.bytes())
                                        : OptionalLong.empty())
                                .exceptionally(_ -> OptionalLong.empty()));
        return content;
    }

    private String authorizationKey(RegistryPath path) {
        return uri(path) + "\n" + credentials();
    }

    String credentials() {
        return MirroredHeaders.credentials(exchange).toString();
    }

    private FetchOptions fetchOptions(RegistryPath path) {
        return FetchOptions.defaults().withHeaders(forwardedHeaders()).withDigest(path.reference());
    }

    private FetchedContent awaitAndRejectBypass(CompletableFuture<FetchedContent> request) throws IOException {
        FetchedContent content = await(request, _ -> {});
        if (content.bypassReason().isPresent()) {
            // Content that bypasses the cache is always read from byte 0. The exception makes the caller relay the
            // request to the registry instead, which supports ranges.
            throw new GroupException(content.bypassReason().get());
        }
        return content;
    }

    private Map<String, String> forwardedHeaders(String... extraNames) {
        Map<String, String> headers = MirroredHeaders.credentials(exchange);
        headers.putAll(MirroredHeaders.ofRequest(
                exchange,
                Stream.concat(Stream.of("Accept"), Stream.of(extraNames)).toList()));
        return headers;
    }

    /** @param discard releases a result that arrives after the wait has ended */
    @SuppressWarnings("FutureReturnValueIgnored") // nobody waits for the discarded result
    private <T> T await(CompletableFuture<T> result, Consumer<T> discard) throws IOException {
        long limitNanos = waitLimit
                .filter(_ -> !exchange.isCommitted())
                .map(Duration::toNanos)
                .orElse(Long.MAX_VALUE);
        IOException reasonToStop;
        try {
            CompletableFuture.anyOf(result, exchange.disconnected().toCompletableFuture())
                    .get(limitNanos, TimeUnit.NANOSECONDS);
            if (result.isDone()) {
                return result.get();
            }
            reasonToStop = new IOException("the client has disconnected");
        } catch (ExecutionException e) {
            if (e.getCause() instanceof IOException failure) {
                throw failure;
            }
            throw new IllegalStateException("the request to " + registry().name() + " failed", e);
        } catch (TimeoutException e) {
            reasonToStop = new StalledException();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            reasonToStop = new InterruptedIOException();
        }
        result.thenAccept(discard);
        throw reasonToStop;
    }
}
