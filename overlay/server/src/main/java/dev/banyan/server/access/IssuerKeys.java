package dev.banyan.server.access;

import static dev.banyan.overlay.base.json.Mappers.JSON;

import com.fasterxml.jackson.databind.JsonNode;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.files.fetch.origin.OriginClient;
import dev.banyan.overlay.files.fetch.origin.OriginResponse;
import java.io.IOException;
import java.net.URI;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Downloads and caches the signing keys of the OIDC issuers that are named in access grants. Each issuer has at most
 * one download at a time, which all waiting requests share. Thread-safe; no method blocks.
 */
public final class IssuerKeys {
    /** How long cached keys are used, and thus how long a key that the issuer has withdrawn stays valid. */
    static final Duration FRESH_AGE_MAX = Duration.ofMinutes(5);

    /** Replaces {@link #FRESH_AGE_MAX} while the issuer is unreachable. */
    static final Duration STALE_AGE_MAX = Duration.ofHours(1);

    /** The minimum time between downloads. Anyone can cause a download, by presenting a token with an unknown key. */
    static final Duration DOWNLOAD_INTERVAL = Duration.ofSeconds(3);

    private static final Logger LOG = LoggerFactory.getLogger(IssuerKeys.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final Duration WARNING_INTERVAL = Duration.ofMinutes(1);
    private static final int DOCUMENT_BYTES_MAX = 256 << 10;
    private static final int OK = 200;

    private final Supplier<OriginClient> client;
    private final Executor blockingExecutor;
    private final InstantSource clock;
    private final Map<String, Issuer> issuers = new ConcurrentHashMap<>();

    /** @param client supplies the HTTP client, which uses the node's proxies and trusted CAs */
    public IssuerKeys(Supplier<OriginClient> client, Executor blockingExecutor, InstantSource clock) {
        this.client = client;
        this.blockingExecutor = blockingExecutor;
        this.clock = clock;
    }

    /** Returns the cached keys if they were downloaded less than {@code ageMax} ago. */
    Optional<JWKSet> cached(String issuer, Duration ageMax) {
        return issuer(issuer).cached(ageMax);
    }

    /** Downloads the keys, as soon as the rate limit allows. Fails with an {@link IssuerUnavailableException}. */
    CompletionStage<JWKSet> download(String issuer) {
        return issuer(issuer).download();
    }

    private Issuer issuer(String url) {
        return issuers.computeIfAbsent(url, Issuer::new);
    }

    private final class Issuer {
        private final String url;
        private @Nullable JWKSet keys;
        private Instant downloadedAt = Instant.EPOCH;
        private Instant attemptedAt = Instant.EPOCH;
        private Instant warnedAt = Instant.EPOCH;
        private @Nullable CompletableFuture<JWKSet> downloadResult;

        /** Tracked apart from {@link #downloadResult}, because a download can still be running after its result has timed out. */
        private boolean isDownloading;

        Issuer(String url) {
            this.url = url;
        }

        synchronized Optional<JWKSet> cached(Duration ageMax) {
            return Optional.ofNullable(keys).filter(_ -> since(downloadedAt).compareTo(ageMax) < 0);
        }

        synchronized CompletionStage<JWKSet> download() {
            if (downloadResult == null || !isDownloading) {
                isDownloading = true;
                long waitMillis = DOWNLOAD_INTERVAL.minus(since(attemptedAt)).toMillis();
                downloadResult = CompletableFuture.supplyAsync(
                                this::fetchAndCache,
                                CompletableFuture.delayedExecutor(waitMillis, TimeUnit.MILLISECONDS, blockingExecutor))
                        .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                        .exceptionally(this::warnAndThrow);
            }
            return downloadResult;
        }

        private JWKSet fetchAndCache() {
            try {
                JWKSet fetched = fetch(url);
                synchronized (this) {
                    keys = fetched;
                    downloadedAt = clock.instant();
                }
                return fetched;
            } catch (IOException e) {
                throw new CompletionException(e);
            } finally {
                synchronized (this) {
                    attemptedAt = clock.instant();
                    isDownloading = false;
                }
            }
        }

        private synchronized JWKSet warnAndThrow(Throwable failure) {
            Throwable cause =
                    failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
            if (since(warnedAt).compareTo(WARNING_INTERVAL) >= 0) {
                warnedAt = clock.instant();
                LOG.warn(
                        "cannot obtain the keys of the OIDC issuer {}: {}",
                        url,
                        PlainText.of(cause.getMessage() == null ? cause.toString() : cause.getMessage()));
            }
            throw new IssuerUnavailableException(cause);
        }

        /** Returns the absolute time difference, so that a clock that is set back does not keep keys fresh until it has caught up. */
        private Duration since(Instant time) {
            return Duration.between(time, clock.instant()).abs();
        }
    }

    private JWKSet fetch(String issuer) throws IOException {
        URI discovery = URI.create(issuer.replaceFirst("/$", "") + "/.well-known/openid-configuration");
        boolean issuerUsesLoopbackHttp = !OidcTrust.isSecureUrl(discovery, false);
        OriginResponse originResponse = client.get().sendToUri(discovery, FetchOptions.defaults(), "GET");
        JsonNode configuration = readJson(discovery, originResponse, issuerUsesLoopbackHttp);
        if (!configuration.path("issuer").asText().equals(issuer)) {
            throw new IOException(discovery + " names the issuer " + configuration.get("issuer")
                    + "; create the grant with exactly that value");
        }
        URI jwksUri = OriginClient.requireUri(configuration.path("jwks_uri").asText());
        if (!OidcTrust.isSecureUrl(jwksUri, issuerUsesLoopbackHttp)) {
            throw new IOException("its jwks_uri does not use HTTPS: " + jwksUri);
        }
        List<JWK> keys = new ArrayList<>();
        for (JsonNode key : readJson(
                        jwksUri,
                        client.get().getUriNamedBy(originResponse, jwksUri, FetchOptions.defaults()),
                        issuerUsesLoopbackHttp)
                .path("keys")) {
            try {
                keys.add(JWK.parse(key.toString()));
            } catch (ParseException e) {
                // RFC 7517, section 5: an unsupported or malformed key must not invalidate the others.
                LOG.debug("ignoring a key of {}", issuer, e);
            }
        }
        if (keys.isEmpty()) {
            throw new IOException(jwksUri + " has no supported key");
        }
        return new JWKSet(keys).toPublicJWKSet();
    }

    /** Parses and closes a response. Requires HTTPS, but also accepts loopback HTTP if the issuer's URL uses it. */
    private static JsonNode readJson(URI uri, OriginResponse originResponse, boolean issuerUsesLoopbackHttp)
            throws IOException {
        try (originResponse) {
            if (!originResponse.responses().stream()
                    .allMatch(response -> OidcTrust.isSecureUrl(response.url().toUri(), issuerUsesLoopbackHttp))) {
                throw new IOException(uri + " redirects to a URL without HTTPS");
            }
            if (originResponse.status() != OK) {
                throw new IOException(uri + " responded with status " + originResponse.status());
            }
            byte[] body = originResponse.body().readNBytes(DOCUMENT_BYTES_MAX + 1);
            if (body.length > DOCUMENT_BYTES_MAX) {
                throw new IOException(uri + " exceeds " + DOCUMENT_BYTES_MAX + " bytes");
            }
            return JSON.readTree(body);
        }
    }
}
