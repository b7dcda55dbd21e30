package dev.banyan.server.mirror.http;

import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.files.fetch.origin.OriginException;
import dev.banyan.overlay.files.fetch.origin.OriginResponse;
import dev.banyan.overlay.files.fetch.origin.core.HubFiles;
import dev.banyan.overlay.files.fetch.origin.core.OriginRequest;
import dev.banyan.server.http.HttpExchange;
import dev.banyan.server.mirror.common.Status;
import java.time.Duration;
import java.util.LinkedHashMap;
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

    /** A hub client starts each download with HEAD, so extra reuse for its GET does not delay a revocation. */
    enum RequestKind {
        HUB_CLIENT_HEAD,
        HUB_CLIENT_GET,
        OTHER;

        static RequestKind of(HttpExchange exchange) {
            return !HubRedirect.isHubClient(exchange) ? OTHER : exchange.isHead() ? HUB_CLIENT_HEAD : HUB_CLIENT_GET;
        }
    }

    /** @param answer completes empty if the request fails or its response may not be reused */
    private record CachedHead(RequestKind step, long startNanos, CompletableFuture<Optional<OriginResponse>> answer) {}

    private final Duration lifetime;
    private final LongSupplier nanoClock;
    private final Map<String, CachedHead> checks = new LinkedHashMap<>();

    /** @param lifetime how long any response is reused; may be zero */
    HubHeadCache(Duration lifetime, LongSupplier nanoClock) {
        this.lifetime = lifetime;
        this.nanoClock = nanoClock;
    }

    /** Returns a recent response, waits for that of a concurrent request, or sends the request. Reuse does not extend a lifetime. */
    OriginResponse head(OriginRequest request, RequestKind step, OriginWait.Call head) throws OriginException {
        if (!HubFiles.isAtCommit(request.url())) {
            return head.send();
        }
        String key = Sha256.hex(request.url().toUri() + " " + request.headers());
        CachedHead own = new CachedHead(step, nanoClock.getAsLong(), new CompletableFuture<>());
        Optional<OriginResponse> known = findOrAdd(key, own).flatMap(CompletableFuture::join);
        if (known.isPresent()) {
            return known.get();
        }
        try {
            OriginResponse answer = head.send();
            answer.close();
            // A 404 is cached too: a commit never gains a file, and clients ask for many optional files.
            boolean isAllowed = answer.status() < Status.BAD_REQUEST
                    || (answer.status() == Status.NOT_FOUND
                            && answer.header("X-Repo-Commit").isPresent());
            own.answer()
                    .complete(Optional.of(answer)
                            .filter(_ -> isAllowed && HubFiles.isHubResponse(request, answer.responses())));
            return answer;
        } finally {
            own.answer().complete(Optional.empty());
        }
    }

    private synchronized Optional<CompletableFuture<Optional<OriginResponse>>> findOrAdd(String key, CachedHead own) {
        CachedHead known = checks.get(key);
        if (known != null) {
            Optional<OriginResponse> answer = known.answer().getNow(Optional.empty());
            Duration age = Duration.ofNanos(Math.max(0, own.startNanos() - known.startNanos()));
            boolean isSigned = known.step() == RequestKind.HUB_CLIENT_HEAD
                    && own.step() == RequestKind.HUB_CLIENT_GET
                    && answer.filter(HubRedirect::isRedirectToFile).isPresent();
            if ((age.compareTo(lifetime) < 0
                            && (answer.isPresent() || !known.answer().isDone()))
                    || (isSigned && age.compareTo(SIGNED_URL_REUSE) < 0)) {
                return Optional.of(known.answer());
            }
        }
        checks.remove(key);
        checks.put(key, own);
        if (checks.size() > ENTRIES_MAX) {
            checks.remove(checks.keySet().iterator().next());
        }
        return Optional.empty();
    }
}
