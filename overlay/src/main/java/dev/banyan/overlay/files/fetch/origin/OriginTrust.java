package dev.banyan.overlay.files.fetch.origin;

import dev.banyan.overlay.base.BoundedMap;
import dev.banyan.overlay.net.security.PemFile;
import dev.banyan.overlay.net.security.SecretFiles;
import dev.banyan.overlay.net.url.HttpUrl;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.apache.hc.core5.ssl.SSLContextBuilder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds the TLS contexts for origins. They trust the CAs of the JVM, the operating system, {@code banyan.origin.ca-file} and each server's
 * own {@link TlsFiles}. The files are read again when they change. Blocking; any thread.
 */
final class OriginTrust {
    private static final Logger LOG = LoggerFactory.getLogger(OriginTrust.class);

    /** The CA bundles of Debian and Alpine, Red Hat, and SUSE. A bundled Java runtime does not see the CAs that an administrator installs there. */
    private static final List<Path> SYSTEM_BUNDLES = List.of(
            Path.of("/etc/ssl/certs/ca-certificates.crt"),
            Path.of("/etc/pki/tls/certs/ca-bundle.crt"),
            Path.of("/etc/ssl/ca-bundle.pem"));

    private static final char[] NO_PASSWORD = {};

    /** Bounds the cache of contexts. Servers without TLS files of their own share one context. */
    private static final int CONTEXTS_MAX = 64;

    private record CachedContext(List<Long> modificationTimes, SSLContext context) {}

    private final HttpSettings settings;
    private final TlsFiles.Source tlsFiles;
    private final Map<TlsFiles, CachedContext> contexts = new BoundedMap<>(CONTEXTS_MAX);

    OriginTrust(HttpSettings settings, TlsFiles.Source tlsFiles) {
        this.settings = settings;
        this.tlsFiles = tlsFiles;
    }

    /** @throws OriginException if {@code banyan.origin.ca-file} or one of the JVM's key stores cannot be used */
    synchronized SSLContext context(HttpUrl server) throws OriginException {
        TlsFiles serverFiles = tlsFiles.of(server);
        List<Long> modificationTimes = Stream.of(
                        SYSTEM_BUNDLES,
                        settings.caFile().stream().toList(),
                        settings.caDirectories(),
                        serverFiles.paths())
                .flatMap(List::stream)
                .map(path -> Files.isReadable(path) ? path.toFile().lastModified() : -1)
                .toList();
        CachedContext loaded = contexts.get(serverFiles);
        if (loaded == null || !modificationTimes.equals(loaded.modificationTimes())) {
            loaded = new CachedContext(modificationTimes, load(server, serverFiles));
            contexts.put(serverFiles, loaded);
        }
        return loaded.context();
    }

    /**
     * Adds {@code Cache-Control} directives if a client certificate was sent, which no request header would show.
     * The response is then never served without asking the origin. It is shared only if a digest or a strong ETag
     * proves that all clients get the same bytes.
     */
    static void restrictCachingIfClientCertified(@Nullable SSLSession session, Map<String, List<String>> headers) {
        if (session != null && session.getLocalCertificates() != null) {
            boolean hasStrongTag =
                    headers.getOrDefault("ETag", List.of()).stream().anyMatch(tag -> tag.startsWith("\""));
            headers.computeIfAbsent("Cache-Control", _ -> new ArrayList<>())
                    .addAll(List.of(hasStrongTag ? "no-cache" : "private", TlsFiles.CLIENT_CERTIFICATE_DIRECTIVE));
        }
    }

    private SSLContext load(HttpUrl server, TlsFiles serverFiles) throws OriginException {
        Set<Certificate> trusted = new LinkedHashSet<>();
        for (Path file : serverFiles.authorities()) {
            try {
                trusted.addAll(read(file));
            } catch (IOException e) {
                LOG.warn("connecting to {} without the CA file {}: {}", server.authority(), file, e.toString());
            }
        }
        if (settings.caFile().isPresent()) {
            trusted.addAll(readRequired(settings.caFile().get()));
        }
        try {
            // An explicit trust store restricts trust, so the system's CAs must not widen it.
            if (System.getProperty("javax.net.ssl.trustStore") == null) {
                SYSTEM_BUNDLES.forEach(bundle -> trusted.addAll(readOptional(bundle)));
            }
            for (Path directory : settings.caDirectories()) {
                String[] names = directory.toFile().list();
                Stream.of(names == null ? new String[0] : names)
                        .forEach(name -> trusted.addAll(readOptional(directory.resolve(name))));
            }
            TrustManagerFactory defaults = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            defaults.init((KeyStore) null);
            for (TrustManager manager : defaults.getTrustManagers()) {
                if (manager instanceof X509TrustManager x509) {
                    trusted.addAll(List.of(x509.getAcceptedIssuers()));
                }
            }
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (Certificate certificate : trusted) {
                store.setCertificateEntry("ca-" + store.size(), certificate);
            }
            SSLContextBuilder context = SSLContextBuilder.create().loadTrustMaterial(store, null);
            // A custom context ignores this system property, so explicitly load the key store that the property names.
            File keyStore = new File(System.getProperty("javax.net.ssl.keyStore", ""));
            if (!serverFiles.clients().isEmpty()) {
                context.loadKeyMaterial(clientKeys(server, serverFiles), NO_PASSWORD);
            } else if (keyStore.isFile()) {
                char[] password =
                        System.getProperty("javax.net.ssl.keyStorePassword", "").toCharArray();
                context.loadKeyMaterial(KeyStore.getInstance(keyStore, password), password);
            }
            return context.build();
        } catch (GeneralSecurityException | IOException e) {
            throw OriginException.permanent("cannot set up TLS for origins: " + e, e);
        }
    }

    private static KeyStore clientKeys(HttpUrl server, TlsFiles serverFiles)
            throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        for (TlsFiles.ClientCertificate client : serverFiles.clients()) {
            try {
                store.setKeyEntry(
                        "client-" + store.size(),
                        PemFile.read(client.key()).key(),
                        NO_PASSWORD,
                        read(client.certificate()).toArray(Certificate[]::new));
            } catch (IOException | GeneralSecurityException e) {
                LOG.warn(
                        "connecting to {} without the client certificate {}: {}",
                        server.authority(),
                        client.certificate(),
                        e.toString());
            }
        }
        return store;
    }

    private static List<X509Certificate> readRequired(Path file) throws OriginException {
        try {
            return read(file);
        } catch (IOException e) {
            throw OriginException.permanent(
                    "cannot read CA certificates from " + file + " (banyan.origin.ca-file or SSL_CERT_FILE): "
                            + SecretFiles.reason(e),
                    e);
        }
    }

    private static List<X509Certificate> readOptional(Path file) {
        try {
            return Files.isRegularFile(file) ? read(file) : List.of();
        } catch (IOException e) {
            LOG.debug("skipping CA certificates in {}", file, e);
            return List.of();
        }
    }

    private static List<X509Certificate> read(Path file) throws IOException {
        return PemFile.read(file).usableCertificates();
    }
}
