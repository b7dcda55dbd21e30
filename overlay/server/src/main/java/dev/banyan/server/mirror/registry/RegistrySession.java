package dev.banyan.server.mirror.registry;

import static dev.banyan.overlay.base.json.Mappers.JSON;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.files.fetch.FetchResources;
import dev.banyan.overlay.files.fetch.origin.OriginClient;
import dev.banyan.overlay.files.fetch.origin.OriginException;
import dev.banyan.overlay.files.fetch.origin.OriginResponse;
import dev.banyan.overlay.net.url.HttpUrl;
import dev.banyan.server.mirror.common.Status;
import dev.banyan.server.mirror.config.Registry;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** A command's requests to one registry. It answers Basic and Bearer challenges, and renews expired tokens. Blocking; one thread. */
final class RegistrySession {
    private static final String AUTHORIZATION = "Authorization";
    private static final int TOKEN_RESPONSE_BYTES_MAX = 1 << 20;
    private static final int ATTEMPTS_MAX = 5;
    /** The longest {@code Retry-After} that a command waits for. */
    private static final Duration DELAY_MAX = Duration.ofMinutes(1);

    private final OriginClient origin;
    private final Registry registry;
    private final Function<String, Optional<String>> storedLogins;
    private final Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    /** The {@code Authorization} header that the user gave. */
    private final Optional<String> userAuthorization;

    private Optional<String> loginHeader = Optional.empty();
    /** The lookup is deferred until the registry asks for a login: a credential helper can be slow or interactive. */
    private boolean isLoginLookedUp;

    /**
     * @param headers sent with every request to the registry
     * @param storedLogins finds the user's {@code Authorization} header for a host
     */
    RegistrySession(
            OriginClient origin,
            Registry registry,
            Map<String, String> headers,
            Function<String, Optional<String>> storedLogins) {
        this.origin = origin;
        this.registry = registry;
        this.storedLogins = storedLogins;
        this.headers.putAll(headers);
        this.userAuthorization = Optional.ofNullable(this.headers.get(AUTHORIZATION));
    }

    /**
     * Returns the {@code Authorization} header that a client without credentials gets for a challenge.
     * Empty if the node would present a client certificate to the token server, because that is a credential too.
     */
    static Optional<String> anonymousToken(
            FetchResources resources, Registry registry, OriginResponse challengeResponse) throws OriginException {
        RegistrySession session = new RegistrySession(resources.origin(), registry, Map.of(), _ -> Optional.empty());
        boolean hasCertificate = Challenge.parse(challengeResponse.headers("WWW-Authenticate")).stream()
                .filter(challenge -> challenge.scheme().equals("bearer"))
                .anyMatch(challenge -> resources.hasClientCertificate(HttpUrl.of(session.tokenServer(challenge))));
        return hasCertificate ? Optional.empty() : session.obtainAuthorization(challengeResponse);
    }

    /** The headers of the last request, including its token. */
    FetchOptions options() {
        return FetchOptions.defaults().withHeaders(headers);
    }

    /**
     * Sends a request, and repeats it with credentials if the registry asks for them.
     *
     * @throws OverlayException if the registry still responds with 401, or remains unavailable with a Retry-After
     */
    OriginResponse ask(URI uri, String method) throws OriginException {
        OriginResponse answer = askWithRetries(uri, method);
        if (answer.status() != Status.UNAUTHORIZED) {
            return answer;
        }
        answer.close();
        if (!OriginClient.isSameServer(uri, answer.uri())) {
            // The target of a redirect must not choose where the password goes.
            throw new OverlayException(Challenge.redirectError(answer.uri()) + "; use the image's name there");
        }
        Optional<String> authorization = obtainAuthorization(answer);
        headers.put(AUTHORIZATION, authorization.orElseThrow(this::accessDenied));
        OriginResponse second = askWithRetries(uri, method);
        if (second.status() == Status.UNAUTHORIZED) {
            second.close();
            throw accessDenied();
        }
        return second;
    }

    /** Retries a request a few times while the registry is unavailable and sends a short {@code Retry-After}. */
    private OriginResponse askWithRetries(URI uri, String method) throws OriginException {
        for (int attempt = 1; ; attempt++) {
            OriginResponse answer = origin.sendToUri(uri, options(), method);
            Optional<Duration> delay = answer.retryAfter().filter(_ -> Status.isOutage(answer.status()));
            if (delay.isEmpty()) {
                return answer;
            }
            answer.close();
            if (attempt == ATTEMPTS_MAX || delay.get().compareTo(DELAY_MAX) > 0) {
                throw new OverlayException(registry.name() + " returned status " + answer.status() + "; try again in "
                        + delay.get().toSeconds() + " s");
            }
            try {
                Thread.sleep(delay.get());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new OverlayException("interrupted while waiting for " + registry.name(), e);
            }
        }
    }

    private OverlayException accessDenied() {
        boolean isToken = userAuthorization.isPresent() && !isBasic(userAuthorization.get());
        String loginAdvice = "run 'docker login " + host() + "' or 'podman login " + host() + "'";
        if (isToken) {
            return new OverlayException(registry.name() + " rejected the token of -H, which may have expired; "
                    + loginAdvice + " and omit -H, so that tokens can be renewed");
        }
        return new OverlayException(registry.name() + " denies access"
                + (loginHeader().isPresent() ? " with your credentials" : "") + "; check the image name, and "
                + loginAdvice
                + ", or give a token with -H 'Authorization: Bearer TOKEN'");
    }

    private String host() {
        return registry.isCanonicalServer() ? registry.name() : registry.base().getRawAuthority();
    }

    private static boolean isBasic(String authorization) {
        return authorization.matches("(?i)basic .*");
    }

    private Optional<String> loginHeader() {
        if (!isLoginLookedUp) {
            isLoginLookedUp = true;
            loginHeader = userAuthorization.filter(RegistrySession::isBasic).or(() -> storedLogins.apply(host()));
        }
        return loginHeader;
    }

    private Optional<String> obtainAuthorization(OriginResponse challengeResponse) throws OriginException {
        List<Challenge> challenges = Challenge.parse(challengeResponse.headers("WWW-Authenticate"));
        for (Challenge challenge : challenges) {
            if (challenge.scheme().equals("bearer") && challenge.parameters().containsKey("realm")) {
                URI server = tokenServer(challenge);
                // Send the password to the token server, as Docker does, but only if that server is the registry
                // itself, or if both use TLS, so that nobody on the network can forge the challenge or read the
                // password.
                boolean isTrusted = OriginClient.isSameServer(registry.base(), server)
                        || (registry.usesTls() && server.getScheme().equalsIgnoreCase("https"));
                Optional<String> login = isTrusted ? loginHeader() : Optional.empty();
                Optional<String> token = requestToken(challengeResponse, server, login);
                // An outdated login must not block a public image.
                return token.isEmpty() && login.isPresent()
                        ? requestToken(challengeResponse, server, Optional.empty())
                        : token;
            }
        }
        return challenges.stream().anyMatch(challenge -> challenge.scheme().equals("basic"))
                ? loginHeader()
                : Optional.empty();
    }

    private URI tokenServer(Challenge challenge) {
        String realm = String.valueOf(challenge.parameters().get("realm"));
        String query = challenge.parameters().entrySet().stream()
                .filter(entry ->
                        entry.getKey().equals("service") || entry.getKey().equals("scope"))
                .map(entry -> entry.getKey() + "=" + URLEncoder.encode(entry.getValue(), StandardCharsets.UTF_8))
                .collect(Collectors.joining("&"));
        try {
            return OriginClient.requireUri(query.isEmpty() ? realm : realm + (realm.contains("?") ? "&" : "?") + query);
        } catch (IllegalArgumentException e) {
            throw new OverlayException(registry.name() + " names an invalid token server: " + e.getMessage(), e);
        }
    }

    /** Requests a token, and returns it as an {@code Authorization} header; empty if the server refuses these credentials. */
    private Optional<String> requestToken(OriginResponse challengeResponse, URI uri, Optional<String> login)
            throws OriginException {
        FetchOptions options = FetchOptions.defaults()
                .withHeaders(login.map(value -> Map.of(AUTHORIZATION, value)).orElse(Map.of()));
        String name = "the token server of " + registry.name();
        try (OriginResponse answer = origin.getUriNamedBy(challengeResponse, uri, options)) {
            if (Status.isOutage(answer.status())) {
                throw new OverlayException(name + " returned status " + answer.status() + "; try again later");
            }
            if (answer.status() != Status.OK) {
                return Optional.empty();
            }
            JsonNode json = JSON.readTree(answer.body().readNBytes(TOKEN_RESPONSE_BYTES_MAX));
            return List.of("token", "access_token").stream()
                    .map(field -> json.path(field).asText(""))
                    .filter(token -> !token.isEmpty())
                    .findFirst()
                    .map(token -> "Bearer " + token);
        } catch (OriginException e) {
            throw e;
        } catch (IOException e) {
            throw new OverlayException(name + " returned an invalid response", e);
        }
    }
}
