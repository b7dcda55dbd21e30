package dev.banyan.server.cli.client;

import dev.banyan.overlay.net.security.PemFile;
import dev.banyan.server.access.AccessToken;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Json;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.MalformedURLException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/** Sends authenticated requests to a remote port. Tries each address in the access token once, and leaves retries to the caller. Thread-safe. */
final class RemoteTransport {

    /** No address has responded. */
    static final class UnreachableException extends IOException {
        private static final long serialVersionUID = 1;

        private final boolean isPermanent;

        UnreachableException(String message, boolean isPermanent) {
            super(message);
            this.isPermanent = isPermanent;
        }

        /** Whether no retry can succeed. */
        boolean isPermanent() {
            return isPermanent;
        }
    }

    record Session(String token) {}

    private final AccessToken token;
    private final CiJob job;
    private final Supplier<Duration> readTimeout;
    private final Consumer<String> notes;
    private final List<HttpsEndpoint> endpoints = new ArrayList<>();

    /** The index of the endpoint that responded most recently. */
    private volatile int preferred;

    /** For an OIDC grant, the token that the node issued in exchange for the CI job's JWT. Guarded by this object. */
    private @Nullable String sessionToken;

    RemoteTransport(
            AccessToken token,
            Map<String, String> environment,
            Supplier<Duration> readTimeout,
            Consumer<String> notes) {
        this.token = token;
        this.readTimeout = readTimeout;
        this.job = new CiJob(environment);
        this.notes = notes;
        SSLSocketFactory tls =
                token.pin().clientContext(authorities(environment)).getSocketFactory();
        for (String address : token.addresses()) {
            try {
                URL origin = HttpsEndpoint.url(null, "https://" + address);
                endpoints.add(new HttpsEndpoint(origin, Optional.of(tls), environment, notes));
            } catch (MalformedURLException e) {
                throw new CommandFailedException(
                        "the token has the invalid address '" + address + "'; create another token", e);
            }
        }
    }

    /** The CAs in {@code SSL_CERT_FILE}, trusted in addition to the JVM's; none if the token pins the identity of a node. */
    private List<X509Certificate> authorities(Map<String, String> environment) {
        String file = environment.getOrDefault("SSL_CERT_FILE", "");
        if (file.isEmpty() || !token.pin().node().isEmpty()) {
            return List.of();
        }
        try {
            return PemFile.read(Path.of(file)).usableCertificates();
        } catch (IOException e) {
            notes.accept("ignoring SSL_CERT_FILE, because " + file + " is not a readable file of certificates");
            return List.of();
        }
    }

    /** The {@code host:port} that responded most recently, or the first address if none has responded. */
    String address() {
        return endpoints.get(preferred).address();
    }

    /**
     * Returns the response, whatever its status. For an OIDC grant, first creates or renews the session if necessary;
     * if the node refuses a session, returns that response instead.
     */
    Response send(HttpsEndpoint.Request request) throws IOException {
        for (boolean mayRenew = token.secret().isEmpty(); ; mayRenew = false) {
            Optional<Response> refusal = ensureSession();
            if (refusal.isPresent()) {
                return refusal.get();
            }
            String bearerToken = credential();
            Response response = sendToAnyAddress(request.withHeader("Authorization", "Bearer " + bearerToken));
            if (response.status() != HttpURLConnection.HTTP_UNAUTHORIZED || !mayRenew) {
                return response;
            }
            forgetSession(bearerToken);
        }
    }

    /** The bearer token, which is a secret. For an OIDC grant, it is the session token while there is a session. */
    synchronized String credential() {
        return sessionToken == null ? token.encode() : sessionToken;
    }

    private synchronized void forgetSession(String expired) {
        if (expired.equals(sessionToken)) {
            sessionToken = null;
        }
    }

    /** Creates a session if the grant needs one. Returns the response only if the node refuses. */
    private synchronized Optional<Response> ensureSession() throws IOException {
        if (token.secret().isPresent() || sessionToken != null) {
            return Optional.empty();
        }
        String jwt = job.idToken(token.grant(), notes);
        Response response = sendToAnyAddress(new HttpsEndpoint.Request(
                "POST",
                "/v1/sessions",
                Map.of("Content-Type", "application/json"),
                Json.line(Map.of("grant", token.grant(), "jwt", jwt)).getBytes(StandardCharsets.UTF_8)));
        if (!response.isSuccess()) {
            return Optional.of(response);
        }
        sessionToken = Json.read(response.body(), Session.class).token();
        return Optional.empty();
    }

    private Response sendToAnyAddress(HttpsEndpoint.Request request) throws UnreachableException {
        HttpsEndpoint.Request withJobHeader =
                job.urlOrId().map(url -> request.withHeader("Banyan-Job", url)).orElse(request);
        List<String> failures = new ArrayList<>();
        boolean isPermanent = true;
        int first = preferred;
        for (int attempt = 0; attempt < endpoints.size(); attempt++) {
            int index = (first + attempt) % endpoints.size();
            HttpsEndpoint endpoint = endpoints.get(index);
            try {
                Response response = endpoint.send(withJobHeader, readTimeout.get());
                preferred = index;
                return response;
            } catch (IOException e) {
                failures.add(endpoint.address() + " (" + HttpsEndpoint.describe(e) + ")");
                isPermanent &= HttpsEndpoint.isPermanent(e);
            }
        }
        throw new UnreachableException("cannot reach " + String.join(" or ", failures), isPermanent);
    }
}
