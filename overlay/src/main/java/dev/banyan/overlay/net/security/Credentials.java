package dev.banyan.overlay.net.security;

import com.typesafe.config.ConfigException;
import dev.banyan.tree.config.Section;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Security;
import java.security.cert.X509Certificate;
import java.security.interfaces.EdECPublicKey;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** A node's key, certificate chain and trusted CAs, as read from its files. */
final class Credentials {
    /**
     * The type of the in-memory key store that passes the key to TLS. The store has an empty password and is never
     * written. JKS is used instead of PKCS #12, which would spend 40,000 iterations of PBKDF2 on the key at each start
     * and reload. If the JVM has another default type, as in FIPS mode, that type is used.
     */
    static final String KEY_STORE_TYPE = KeyStore.getDefaultType().equalsIgnoreCase("pkcs12")
                    && Security.getAlgorithms("KeyStore").contains("JKS")
            ? "JKS"
            : KeyStore.getDefaultType();

    private final Section security;
    private final SecuritySettings.Files files;
    private final PrivateKey key;
    private final X509Certificate[] chain;
    private final X509Certificate[] trusted;
    private @Nullable TlsContexts jdkContexts;

    private Credentials(
            Section security,
            SecuritySettings.Files files,
            PrivateKey key,
            List<X509Certificate> chain,
            List<X509Certificate> trusted) {
        this.security = security;
        this.files = files;
        this.key = key;
        this.chain = chain.toArray(X509Certificate[]::new);
        this.trusted = trusted.toArray(X509Certificate[]::new);
    }

    /** @throws ConfigException if a file is missing or invalid; marked as possibly temporary, since the file may be mid-renewal */
    static Credentials read(Section security, SecuritySettings.Files files) {
        List<X509Certificate> ownCertificates = readCertificates(security, "certificate", files.certificate());
        PrivateKey key = readKey(security, files.key(), ownCertificates);
        List<X509Certificate> chain = CertificateChain.of(key, ownCertificates)
                .orElseThrow(() -> security.unavailable(
                        "key",
                        "must contain the private key of the certificate '" + files.certificate() + "', was '"
                                + files.key()
                                + "', which belongs to another certificate; use the key and certificate that were"
                                + " issued together"));
        return new Credentials(security, files, key, chain, readCertificates(security, "trusted", files.trusted()));
    }

    private static List<X509Certificate> readCertificates(Section security, String settingName, Path file) {
        requireReadable(security, settingName, file);
        String reason;
        try {
            List<X509Certificate> found = PemFile.read(file).certificates();
            if (!found.isEmpty()) {
                return found;
            }
            reason = "no certificate found";
        } catch (IOException e) {
            reason = e.getMessage();
        }
        throw security.unavailable(settingName, "must contain PEM certificates, was '" + file + "': " + reason);
    }

    private static PrivateKey readKey(Section security, Path file, List<X509Certificate> ownCertificates) {
        requireReadable(security, "key", file);
        try {
            return PemFile.read(file).keyCandidates(ownCertificates).getFirst().key();
        } catch (IOException e) {
            throw security.unavailable(
                    "key", "must contain an unencrypted PEM private key, was '" + file + "': " + e.getMessage());
        }
    }

    private static void requireReadable(Section security, String settingName, Path file) {
        if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
            throw security.unavailable(settingName, "must be a PEM file that this user can read, was '" + file + "'");
        }
    }

    /**
     * Whether Netty's OpenSSL provider, BoringSSL, can use these credentials. BoringSSL neither creates nor accepts
     * Ed25519 signatures. A CA with an Ed25519 key also rules out BoringSSL, because the CA's nodes usually have the
     * same type of key.
     */
    boolean areUsableWithOpenSsl() {
        return Stream.concat(Stream.of(chain), Stream.of(trusted))
                .noneMatch(certificate -> certificate.getPublicKey() instanceof EdECPublicKey);
    }

    Signer signer() {
        return new Signer(key, List.of(chain));
    }

    List<X509Certificate> trusted() {
        return List.of(trusted);
    }

    NodeTls.Expiries expiries() {
        return Expiry.expiries(List.of(chain), List.of(trusted));
    }

    /** Returns contexts that the caller must release. */
    TlsContexts contexts(SslProvider provider) {
        return provider == SslProvider.JDK ? jdkContexts() : nativeContexts(provider);
    }

    /** Creates the JDK's contexts on first use, because an edge node that uses OpenSSL never needs them. They need not be released. */
    synchronized TlsContexts jdkContexts() {
        if (jdkContexts == null) {
            try {
                jdkContexts = JdkTls.mutual(signer(), trusted());
            } catch (SSLException e) {
                throw unusable(e);
            }
        }
        return jdkContexts;
    }

    private TlsContexts nativeContexts(SslProvider provider) {
        SslContext serverContext = null;
        try {
            serverContext = withCommonOptions(SslContextBuilder.forServer(key, chain), provider)
                    .clientAuth(ClientAuth.REQUIRE)
                    .build();
            SslContext clientContext = withCommonOptions(
                            SslContextBuilder.forClient().keyManager(key, chain), provider)
                    .endpointIdentificationAlgorithm(null)
                    .build();
            return new TlsContexts(serverContext, clientContext);
        } catch (SSLException | IllegalArgumentException e) {
            ReferenceCountUtil.release(serverContext);
            throw unusable(e);
        }
    }

    private ConfigException unusable(Exception cause) {
        return security.invalid(
                "key",
                "cannot be used for TLS with the certificate '" + files.certificate() + "', was '" + files.key() + "': "
                        + NodeTls.rootCauseMessage(cause));
    }

    private SslContextBuilder withCommonOptions(SslContextBuilder builder, SslProvider provider) {
        return builder.sslProvider(provider)
                .keyStoreType(KEY_STORE_TYPE)
                .trustManager(trusted)
                .protocols(JdkTls.PROTOCOL);
    }

    Path trustedFile() {
        return files.trusted();
    }
}
