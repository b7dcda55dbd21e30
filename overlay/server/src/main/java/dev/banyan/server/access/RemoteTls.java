package dev.banyan.server.access;

import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.net.security.SecretFiles;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/** Server-side TLS for the remote port. Reloading certificates does not affect open connections. Thread-safe. */
public final class RemoteTls {
    private static final String[] PROTOCOLS = {"TLSv1.3", "TLSv1.2"};
    private static final int CACHED_SESSIONS_MAX = 1024;

    private final RemoteSettings settings;
    private final AccessDirectory directory;
    private final Supplier<RemoteCertificates.NodeIdentity> node;
    private volatile SSLContext context;

    /** Guarded by this object. */
    private ReloadTriggers triggersAtLastLoad;

    /** Any change causes a reload. {@code day} forces a daily one, to renew the advertised addresses' certificate. */
    private record ReloadTriggers(List<X509Certificate> nodeChain, List<String> suppliedFileHashes, LocalDate day) {}

    /** Loads the certificates. Blocks. */
    public RemoteTls(RemoteSettings settings, AccessDirectory directory, Supplier<RemoteCertificates.NodeIdentity> node)
            throws IOException {
        this.settings = settings;
        this.directory = directory;
        this.node = node;
        this.triggersAtLastLoad = reloadTriggers();
        this.context = contextOf(RemoteCertificates.load(settings, directory, node.get()));
    }

    /** Reloads the certificates if the {@link ReloadTriggers} have changed. Keeps the old ones on failure. Blocks. */
    public synchronized void refresh() throws IOException {
        ReloadTriggers current = reloadTriggers();
        if (!current.equals(triggersAtLastLoad)) {
            context = contextOf(RemoteCertificates.load(settings, directory, node.get()));
            triggersAtLastLoad = current;
        }
    }

    private ReloadTriggers reloadTriggers() throws IOException {
        List<String> hashes = new ArrayList<>();
        if (settings.supplied().isPresent()) {
            RemoteSettings.CertificateFiles files = settings.supplied().get();
            for (Path file : List.of(files.certificate(), files.key())) {
                try {
                    hashes.add(Sha256.hex(Files.readAllBytes(file)));
                } catch (IOException e) {
                    throw new IOException("cannot read " + file + ": " + SecretFiles.reason(e), e);
                }
            }
        }
        return new ReloadTriggers(node.get().signer().chain(), hashes, LocalDate.now(ZoneOffset.UTC));
    }

    /** Returns the engine for a new connection. */
    public SSLEngine newEngine() {
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(false);
        engine.setEnabledProtocols(PROTOCOLS);
        return engine;
    }

    private static SSLContext contextOf(RemoteCertificates certificates) {
        try {
            SSLContext created = SSLContext.getInstance("TLS");
            created.init(new KeyManager[] {new KeysByHost(certificates)}, new TrustManager[0], null);
            created.getServerSessionContext().setSessionCacheSize(CACHED_SESSIONS_MAX);
            return created;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM does not support TLS", e);
        }
    }

    /** Selects the certificate by SNI. A key alias is the host name that the client has asked for, or empty. */
    private static final class KeysByHost extends X509ExtendedKeyManager {
        private final RemoteCertificates certificates;

        KeysByHost(RemoteCertificates certificates) {
            this.certificates = certificates;
        }

        @Override
        public @Nullable String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
            String host = ((ExtendedSSLSession) engine.getHandshakeSession())
                    .getRequestedServerNames().stream()
                            .filter(SNIHostName.class::isInstance)
                            .map(name -> ((SNIHostName) name).getAsciiName())
                            .findFirst()
                            .orElse("");
            return certificates.forHost(host).key().getAlgorithm().equals(keyType) ? host : null;
        }

        @Override
        public X509Certificate[] getCertificateChain(String alias) {
            return certificates.forHost(alias).chain().toArray(X509Certificate[]::new);
        }

        @Override
        public PrivateKey getPrivateKey(String alias) {
            return certificates.forHost(alias).key();
        }

        @Override
        public String @Nullable [] getClientAliases(String keyType, Principal[] issuers) {
            return null;
        }

        @Override
        public @Nullable String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
            return null;
        }

        @Override
        public String @Nullable [] getServerAliases(String keyType, Principal[] issuers) {
            return null;
        }

        @Override
        public @Nullable String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
            return null;
        }
    }
}
