package dev.banyan.server.cli.client;

import dev.banyan.overlay.net.proxy.HttpProxy;
import dev.banyan.overlay.net.proxy.ProxyException;
import dev.banyan.overlay.net.proxy.ProxyVariables;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.MalformedURLException;
import java.net.Proxy;
import java.net.URL;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/** Sends HTTPS requests to one server, directly or through the proxy that the environment names for it. Connections are reused. Thread-safe. */
final class HttpsEndpoint {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

    /** A node is silent for a few seconds at most, but the request can take much longer to cross a slow uplink. */
    static final Duration READ_TIMEOUT = Duration.ofSeconds(60);

    /** @param body empty for none */
    @SuppressWarnings("ArrayRecordComponent") // never compared or modified
    record Request(String method, String target, Map<String, String> headers, byte[] body) {
        Request withHeader(String header, String value) {
            Map<String, String> all = new HashMap<>(headers);
            all.put(header, value);
            return new Request(method, target, all, body);
        }
    }

    private final URL origin;
    private final SSLSocketFactory socketFactory;
    private final boolean isPinned;

    /**
     * @param pinnedFactory a socket factory that verifies the server, including its name; empty to use the JVM's default verification
     * @param warnings receives warnings about the proxy variables
     */
    HttpsEndpoint(
            URL origin,
            Optional<SSLSocketFactory> pinnedFactory,
            Map<String, String> environment,
            Consumer<String> warnings) {
        InetSocketAddress target = InetSocketAddress.createUnresolved(
                origin.getHost().replaceAll("^\\[|]$", ""),
                origin.getPort() < 0 ? origin.getDefaultPort() : origin.getPort());
        // As in curl and Go, the variable http_proxy does not apply to HTTPS requests.
        Map<String, String> variables = new HashMap<>(environment);
        variables.remove("http_proxy");
        Optional<HttpProxy> proxy = ProxyVariables.read(variables, List.of(), List.of(target), warnings).stream()
                .findFirst()
                .flatMap(settings -> settings.proxyFor(target));
        this.origin = origin;
        this.isPinned = pinnedFactory.isPresent();
        this.socketFactory = new TunnelSocketFactory(
                pinnedFactory.orElseGet(HttpsURLConnection::getDefaultSSLSocketFactory), target, proxy);
    }

    /** Parses a URL, which may be relative to {@code base}. */
    @SuppressWarnings("deprecation") // URI rejects characters that servers accept, such as | and {
    static URL url(@Nullable URL base, String text) throws MalformedURLException {
        return new URL(base, text);
    }

    /** The {@code host:port} of the server. */
    String address() {
        return origin.getAuthority();
    }

    /**
     * Returns the complete response, whatever its status. The JDK may send the request twice, so the request must be idempotent.
     *
     * @param readTimeout how long the server may be silent
     */
    Response send(Request request, Duration readTimeout) throws IOException {
        HttpURLConnection connection =
                (HttpURLConnection) url(origin, request.target()).openConnection(Proxy.NO_PROXY);
        if (connection instanceof HttpsURLConnection https) {
            https.setSSLSocketFactory(socketFactory);
            if (isPinned) {
                https.setHostnameVerifier((_, _) -> true);
            }
        }
        connection.setConnectTimeout((int) CONNECT_TIMEOUT.toMillis());
        connection.setReadTimeout((int) readTimeout.toMillis());
        connection.setInstanceFollowRedirects(false);
        connection.setRequestMethod(request.method());
        connection.setRequestProperty("Accept", "application/json");
        request.headers().forEach(connection::setRequestProperty);
        if (request.body().length > 0) {
            connection.setDoOutput(true);
            try (OutputStream out = connection.getOutputStream()) {
                out.write(request.body());
            }
        }
        int status = connection.getResponseCode();

        try (InputStream in = Response.bodyOf(connection)) {
            byte[] body = in.readAllBytes();
            if (status < HttpURLConnection.HTTP_BAD_REQUEST && body.length < connection.getContentLengthLong()) {
                throw new EOFException("the response is incomplete");
            }
            return new Response(status, new String(body, StandardCharsets.UTF_8));
        }
    }

    /** Whether a retry cannot succeed, because the proxy refuses the tunnel or the server is not the expected one. */
    static boolean isPermanent(IOException failure) {
        return failure instanceof ProxyException proxy
                ? proxy.isPermanent()
                : failure.getCause() instanceof CertificateException;
    }

    /** Describes a failure for the user. */
    static String describe(IOException failure) {
        for (Throwable cause = failure.getCause(); cause != null; cause = cause.getCause()) {
            if (cause instanceof CertPathBuilderException) {
                return "its certificate is not from a trusted CA; if it has been replaced, set SSL_CERT_FILE to its CA or"
                        + " create a new token, and otherwise check whether a proxy intercepts TLS";
            }
            if (cause instanceof CertificateExpiredException || cause instanceof CertificateNotYetValidException) {
                return "its certificate has expired or is not valid yet (" + cause.getMessage()
                        + "); renew it, or correct the clock of this machine";
            }
        }
        return failure instanceof UnknownHostException
                ? "unknown host"
                : Objects.requireNonNullElse(failure.getMessage(), failure.toString());
    }
}
