package dev.banyan.server.access;

import static dev.banyan.overlay.base.json.Mappers.JSON;

import com.fasterxml.jackson.databind.JsonNode;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.files.fetch.origin.Origin;
import dev.banyan.overlay.files.fetch.origin.OriginAnswer;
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
 * Downloads and caches the signing keys of the OIDC issuers that grants name. Each issuer has at most one download at a
 * time, which all waiting requests share. Thread-safe; no method blocks.
 */
public final class IssuerKeys {
    /** A key that the issuer has withdrawn is accepted for this long at most. */
    static final Duration FRESH_TIME = Duration.ofMinutes(5);

    /** Replaces {@link #FRESH_TIME} while the issuer is unreachable. */
    static final Duration STALE_TIME = Duration.ofHours(1);

    /** The minimum time between downloads. Anyone can cause a download, by presenting a token with an unknown key. */
    static final Duration DOWNLOAD_INTERVAL = Duration.ofSeconds(3);

    private static final Logger LOG = LoggerFactory.getLogger(IssuerKeys.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final Duration WARNING_INTERVAL = Duration.ofMinutes(1);
    private static final int DOCUMENT_BYTES_MAX = 256 << 10;
    private static final int OK = 200;

    private final Supplier<Origin> client;
    private final Executor blocking;
    private final InstantSource clock;
    private final Map<String, Issuer> issuers = new ConcurrentHashMap<>();

    /** @param client supplies the HTTP client, which uses the node's proxies and trusted CAs */
    public IssuerKeys(Supplier<Origin> client, Executor blocking, InstantSource clock) {
        this.client = client;
        this.blocking = blocking;
        this.clock = clock;
    }

    /** Returns the cached keys if they are younger than the given time. */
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
        private Instant downloaded = Instant.EPOCH;
        private Instant attempted = Instant.EPOCH;
        private Instant warned = Instant.EPOCH;
        private @Nullable CompletableFuture<JWKSet> result;

        /** Tracked apart from {@link #result}, because a download can still be running after its result has timed out. */
        private boolean isRunning;

        Issuer(String url) {
            this.url = url;
        }

        synchronized Optional<JWKSet> cached(Duration ageMax) {
            return Optional.ofNullable(keys).filter(known -> since(downloaded).compareTo(ageMax) < 0);
        }

        synchronized CompletionStage<JWKSet> download() {
            if (result == null || !isRunning) {
                isRunning = true;
                long waitMillis = DOWNLOAD_INTERVAL.minus(since(attempted)).toMillis();
                result = CompletableFuture.supplyAsync(
                                this::run,
                                CompletableFuture.delayedExecutor(waitMillis, TimeUnit.MILLISECONDS, blocking))
                        .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                        .exceptionally(this::unavailable);
            }
            return result;
        }

        private JWKSet run() {
            try {
                JWKSet fetched = fetch(url);
                synchronized (this) {
                    keys = fetched;
                    downloaded = clock.instant();
                }
                return fetched;
            } catch (IOException e) {
                throw new CompletionException(e);
            } finally {
                synchronized (this) {
                    attempted = clock.instant();
                    isRunning = false;
                }
            }
        }

        private synchronized JWKSet unavailable(Throwable failure) {
            Throwable cause =
                    failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
            if (since(warned).compareTo(WARNING_INTERVAL) >= 0) {
                warned = clock.instant();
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
        boolean isLoopbackHttp = !OidcTrust.isProtected(discovery, false);
        OriginAnswer answer = client.get().ask(discovery, FetchOptions.defaults(), "GET");
        JsonNode configuration = read(discovery, answer, isLoopbackHttp);
        if (!configuration.path("issuer").asText().equals(issuer)) {
            throw new IOException(discovery + " names the issuer " + configuration.get("issuer")
                    + "; create the grant with exactly that value");
        }
        URI location = Origin.requireUri(configuration.path("jwks_uri").asText());
        if (!OidcTrust.isProtected(location, isLoopbackHttp)) {
            throw new IOException("its jwks_uri does not use HTTPS: " + location);
        }
        List<JWK> keys = new ArrayList<>();
        for (JsonNode key : read(
                        location, client.get().askNamedBy(answer, location, FetchOptions.defaults()), isLoopbackHttp)
                .path("keys")) {
            try {
                keys.add(JWK.parse(key.toString()));
            } catch (ParseException e) {
                // RFC 7517, section 5: such a key must not invalidate the others.
                LOG.debug("ignoring a key of {}", issuer, e);
            }
        }
        if (keys.isEmpty()) {
            throw new IOException(location + " has no supported key");
        }
        return new JWKSet(keys).toPublicJWKSet();
    }

    /** Parses and closes a response. It may come from a loopback HTTP URL only if the issuer's own URL is one ({@code isLoopbackHttp}). */
    private static JsonNode read(URI uri, OriginAnswer answer, boolean isLoopbackHttp) throws IOException {
        try (answer) {
            if (!answer.responses().stream()
                    .allMatch(response -> OidcTrust.isProtected(response.url().toUri(), isLoopbackHttp))) {
                throw new IOException(uri + " redirects to a URL without HTTPS");
            }
            if (answer.status() != OK) {
                throw new IOException(uri + " responded with status " + answer.status());
            }
            byte[] body = answer.body().readNBytes(DOCUMENT_BYTES_MAX + 1);
            if (body.length > DOCUMENT_BYTES_MAX) {
                throw new IOException(uri + " exceeds " + DOCUMENT_BYTES_MAX + " bytes");
            }
            return JSON.readTree(body);
        }
    }
}
