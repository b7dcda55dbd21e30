package dev.banyan.server.cli.kubernetes;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.banyan.overlay.security.PemFile;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.ExitCode;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.Map;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** Calls the API server from inside a pod, as the pod's service account. Not thread-safe. */
final class ApiServerClient implements KubernetesApi {
    private static final int TIMEOUT_MILLIS = 30_000;
    private static final int RESPONSE_BYTES_MAX = 4 << 20;
    private static final ObjectMapper JSON = new ObjectMapper();

    private final String server;
    private final Path credentials;
    private @Nullable SSLSocketFactory sockets;

    /** @param credentials the directory of {@code token} and {@code ca.crt} */
    ApiServerClient(Map<String, String> environment, Path credentials) {
        String host = environment.get("KUBERNETES_SERVICE_HOST");
        if (host == null) {
            throw new CommandFailedException(
                    "KUBERNETES_SERVICE_HOST is not set; only the pods of the Helm chart run this command",
                    ExitCode.USAGE);
        }
        this.server = "https://" + (host.contains(":") ? "[" + host + "]" : host) + ":"
                + environment.getOrDefault("KUBERNETES_SERVICE_PORT", "443");
        this.credentials = credentials;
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
        try {
            HttpsURLConnection connection =
                    (HttpsURLConnection) URI.create(server + path).toURL().openConnection(Proxy.NO_PROXY);
            connection.setSSLSocketFactory(sockets());
            connection.setConnectTimeout(TIMEOUT_MILLIS);
            connection.setReadTimeout(TIMEOUT_MILLIS);
            connection.setInstanceFollowRedirects(false);
            connection.setRequestMethod(method);
            connection.setRequestProperty("Accept", "application/json");
            // The kubelet replaces the token before it expires.
            connection.setRequestProperty(
                    "Authorization",
                    "Bearer " + Files.readString(credentials.resolve("token")).strip());
            if (body != null) {
                connection.setDoOutput(true);
                connection.setRequestProperty("Content-Type", "application/json");
                try (OutputStream out = connection.getOutputStream()) {
                    out.write(JSON.writeValueAsBytes(body));
                }
            }
            if (connection.getResponseCode() != HttpsURLConnection.HTTP_OK) {
                // The body may quote a Secret.
                throw new IOException(connection.getResponseCode() + " " + connection.getResponseMessage());
            }
            try (InputStream in = connection.getInputStream()) {
                return JSON.readValue(in.readNBytes(RESPONSE_BYTES_MAX), ObjectNode.class);
            }
        } catch (IOException | GeneralSecurityException e) {
            throw new IOException(
                    method + " " + server + path + " failed: " + e.getMessage()
                            + "; check that the chart's objects exist, and that network policies let this pod reach the API server",
                    e);
        }
    }

    private SSLSocketFactory sockets() throws IOException, GeneralSecurityException {
        if (sockets == null) {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (X509Certificate certificate : PemFile.readCertificates(credentials.resolve("ca.crt"))) {
                store.setCertificateEntry("ca-" + store.size(), certificate);
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            sockets = context.getSocketFactory();
        }
        return sockets;
    }
}
