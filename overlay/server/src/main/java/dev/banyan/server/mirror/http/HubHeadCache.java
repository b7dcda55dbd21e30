package dev.banyan.server.mirror.http;

import dev.banyan.overlay.base.BoundedMap;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.files.fetch.origin.OriginException;
import dev.banyan.overlay.files.fetch.origin.OriginResponse;
import dev.banyan.overlay.files.fetch.origin.core.HubFiles;
import dev.banyan.overlay.files.fetch.origin.core.OriginRequest;
import dev.banyan.server.http.HttpExchange;
import dev.banyan.server.mirror.common.Status;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/** Caches a Hugging Face hub's responses to HEAD for files at a fixed commit, by URL and credentials. Thread-safe. */
final class HubHeadCache {
    private static final int ENTRIES_MAX = 4096;

    /**
     * How long a hub client's GET may reuse the redirect that its HEAD received. The hub need not be asked again:
     * without the mirror, that GET would go straight to the signed CDN URL.
     */
    private static final Duration SIGNED_URL_REUSE = Duration.ofSeconds(10);

    /**
     * Identifies the requests to which {@link #SIGNED_URL_REUSE} applies. That longer reuse does not delay a revocation
     * of access, because a hub client starts each download with HEAD, and HEAD never gets the longer reuse.
     */
    enum RequestKind {
        HUB_CLIENT_HEAD,
        HUB_CLIENT_GET,
        OTHER;

        static RequestKind of(HttpExchange exchange) {
            return !HubRedirect.isHubClient(exchange) ? OTHER : exchange.isHead() ? HUB_CLIENT_HEAD : HUB_CLIENT_GET;
        }
    }

    /** @param answer completes empty if the request fails or its response may not be reused */
    private record CachedHead(RequestKind kind, long startNanos, CompletableFuture<Optional<OriginResponse>> answer) {}

    private final Duration lifetime;
    private final LongSupplier nanoClock;
    private final Map<String, CachedHead> headsByKey = new BoundedMap<>(ENTRIES_MAX);

    /** @param lifetime how long a cached response is reused for every kind of request; may be zero */
    HubHeadCache(Duration lifetime, LongSupplier nanoClock) {
        this.lifetime = lifetime;
        this.nanoClock = nanoClock;
    }

    /** Returns a recent response, waits for that of a concurrent request, or sends the request. Reuse does not extend a lifetime. */
    OriginResponse head(OriginRequest request, RequestKind kind, OriginWait.Call head) throws OriginException {
        if (!HubFiles.isAtCommit(request.url())) {
            return head.send();
        }
        String key = Sha256.hex(request.url().toUri() + " " + request.headers());
        CachedHead candidate = new CachedHead(kind, nanoClock.getAsLong(), new CompletableFuture<>());
        Optional<OriginResponse> cached = findOrAdd(key, candidate).flatMap(CompletableFuture::join);
        if (cached.isPresent()) {
            return cached.get();
        }
        try {
            OriginResponse answer = head.send();
            answer.close();
            // A 404 is cached too: a commit never gains a file, and clients ask for many optional files.
            boolean isCacheable = answer.status() < Status.BAD_REQUEST
                    || (answer.status() == Status.NOT_FOUND
                            && answer.header("X-Repo-Commit").isPresent());
            candidate
                    .answer()
                    .complete(Optional.of(answer)
                            .filter(_ -> isCacheable && HubFiles.isHubResponse(request, answer.responses())));
            return answer;
        } finally {
            candidate.answer().complete(Optional.empty());
        }
    }

    /** Returns the cached answer if it can be reused. Otherwise caches the candidate, and returns empty. */
    private synchronized Optional<CompletableFuture<Optional<OriginResponse>>> findOrAdd(
            String key, CachedHead candidate) {
        CachedHead cached = headsByKey.get(key);
        if (cached != null) {
            Optional<OriginResponse> answer = cached.answer().getNow(Optional.empty());
            Duration age = Duration.ofNanos(Math.max(0, candidate.startNanos() - cached.startNanos()));
            boolean isGetAfterRedirect = cached.kind() == RequestKind.HUB_CLIENT_HEAD
                    && candidate.kind() == RequestKind.HUB_CLIENT_GET
                    && answer.filter(HubRedirect::isRedirectToFile).isPresent();
            if ((age.compareTo(lifetime) < 0
                            && (answer.isPresent() || !cached.answer().isDone()))
                    || (isGetAfterRedirect && age.compareTo(SIGNED_URL_REUSE) < 0)) {
                return Optional.of(cached.answer());
            }
        }
        headsByKey.remove(key);
        headsByKey.put(key, candidate);
        return Optional.empty();
    }
}
