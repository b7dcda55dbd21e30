package dev.banyan.overlay.net.security;

import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;

/**
 * Creates contexts for the JDK's implementation of TLS. Netty's builder is not used, because it parses a sample key with
 * Bouncy Castle whenever that library is on the class path, and so loads 600 classes from signed jars.
 */
final class JdkTls {
    static final String PROTOCOL = "TLSv1.3";

    /** The AES-GCM cipher suites, which CPUs accelerate in hardware. */
    private static final List<String> CIPHERS = List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384");

    private JdkTls() {}

    /** Creates contexts in which both ends must present a certificate from one of the trusted CAs. Host names are not verified. */
    static TlsContexts mutual(Signer own, List<X509Certificate> trusted) throws SSLException {
        SSLContext context = context(own, trusted);
        return new TlsContexts(adapt(context, false, ClientAuth.REQUIRE), adapt(context, true, ClientAuth.NONE));
    }

    /** Creates a server context in which only the server presents a certificate. */
    static SslContext serverOnly(Signer own) throws SSLException {
        return adapt(context(own, List.of()), false, ClientAuth.NONE);
    }

    private static SslContext adapt(SSLContext context, boolean isClient, ClientAuth clientAuth) {
        return new JdkSslContext(
                context,
                isClient,
                CIPHERS,
                SupportedCipherSuiteFilter.INSTANCE,
                ApplicationProtocolConfig.DISABLED,
                clientAuth,
                new String[] {PROTOCOL},
                false);
    }

    private static SSLContext context(Signer own, List<X509Certificate> trusted) throws SSLException {
        try {
            char[] noPassword = {};
            KeyStore identity = KeyStore.getInstance(Credentials.KEY_STORE_TYPE);
            identity.load(null, null);
            identity.setKeyEntry("node", own.key(), noPassword, own.chain().toArray(X509Certificate[]::new));
            KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            keys.init(identity, noPassword);

            SSLContext context = SSLContext.getInstance(PROTOCOL);
            context.init(keys.getKeyManagers(), new TrustManager[] {Certificates.trustManager(trusted)}, null);
            return context;
        } catch (GeneralSecurityException | IOException e) {
            throw new SSLException("cannot create a TLS context", e);
        }
    }
}
