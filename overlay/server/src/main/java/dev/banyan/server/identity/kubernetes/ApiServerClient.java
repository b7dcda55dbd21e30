package dev.banyan.server.identity.kubernetes;

import static dev.banyan.overlay.base.json.Mappers.JSON;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.banyan.overlay.net.security.Certificates;
import dev.banyan.overlay.net.security.PemFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Optional;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/** Calls the Kubernetes API server from inside a pod of Banyan's Helm chart. Not thread-safe. */
public final class ApiServerClient implements KubernetesApi {
    /** The volume of the init container, with {@code token} and {@code ca.crt}. */
    private static final Path TOKEN_VOLUME = Path.of("/var/run/banyan-api");

    /** The volume of a core node's container, with only {@code ca.crt}. */
    private static final Path CA_VOLUME = Path.of("/var/run/banyan-api-ca");

    /** Short, because the certificate issuer handles no other request while it waits for the API server. */
    private static final int TIMEOUT_MILLIS = 10_000;

    private static final int RESPONSE_BYTES_MAX = 4 << 20;

    private final Path volume;
    private final Optional<String> token;
    private @Nullable SSLSocketFactory socketFactory;

    private ApiServerClient(Path volume, Optional<String> token) {
        this.volume = volume;
        this.token = token;
    }

    public static ApiServerClient forThisPod() {
        return new ApiServerClient(TOKEN_VOLUME, Optional.empty());
    }

    /** A client that authenticates with another pod's token. */
    public static ApiServerClient withToken(String token) {
        return new ApiServerClient(CA_VOLUME, Optional.of(token));
    }

    /** Reads the service account token of this pod, which the kubelet replaces before it expires. */
    public static String ownToken() throws IOException {
        return Files.readString(TOKEN_VOLUME.resolve("token")).strip();
    }

    private static String serverUrl() throws IOException {
        String host = System.getenv("KUBERNETES_SERVICE_HOST");
        if (host == null) {
            throw new IOException("KUBERNETES_SERVICE_HOST is not set; this works only in a pod of the Helm chart");
        }
        return "https://" + (host.contains(":") ? "[" + host + "]" : host) + ":"
                + System.getenv().getOrDefault("KUBERNETES_SERVICE_PORT", "443");
    }

    @Override
    public ObjectNode get(String path) throws IOException {
        return request("GET", path, null);
    }

    @Override
    public void replace(String path, ObjectNode object) throws IOException {
        request("PUT", path, object);
    }

    private ObjectNode request(String method, String path, @Nullable ObjectNode body) throws IOException {
        String serverUrl = serverUrl();
        try {
            HttpsURLConnection connection =
                    (HttpsURLConnection) URI.create(serverUrl + path).toURL().openConnection(Proxy.NO_PROXY);
            connection.setSSLSocketFactory(socketFactory());
            connection.setConnectTimeout(TIMEOUT_MILLIS);
            connection.setReadTimeout(TIMEOUT_MILLIS);
            connection.setInstanceFollowRedirects(false);
            connection.setRequestMethod(method);
            connection.setRequestProperty("Accept", "application/json");
            connection.setRequestProperty("Authorization", "Bearer " + (token.isPresent() ? token.get() : ownToken()));
            if (body != null) {
                connection.setDoOutput(true);
                connection.setRequestProperty("Content-Type", "application/json");
                try (OutputStream out = connection.getOutputStream()) {
                    out.write(JSON.writeValueAsBytes(body));
                }
            }
            if (connection.getResponseCode() == HttpsURLConnection.HTTP_UNAUTHORIZED) {
                throw new UnauthorizedException(serverUrl + " does not accept the service account token");
            }
            if (connection.getResponseCode() != HttpsURLConnection.HTTP_OK) {
                // Omit the response body, because it may quote a Kubernetes Secret.
                throw new IOException(connection.getResponseCode() + " " + connection.getResponseMessage());
            }
            try (InputStream in = connection.getInputStream()) {
                return JSON.readValue(in.readNBytes(RESPONSE_BYTES_MAX), ObjectNode.class);
            }
        } catch (UnauthorizedException e) {
            throw e;
        } catch (IOException | GeneralSecurityException e) {
            throw new IOException(
                    method + " " + serverUrl + path + " failed: " + e.getMessage()
                            + "; check that the chart's objects exist, and that network policies let this pod reach the API server",
                    e);
        }
    }

    private SSLSocketFactory socketFactory() throws IOException, GeneralSecurityException {
        if (socketFactory == null) {
            TrustManager trust = Certificates.trustManager(PemFile.readCertificates(volume.resolve("ca.crt")));
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {trust}, null);
            socketFactory = context.getSocketFactory();
        }
        return socketFactory;
    }
}
