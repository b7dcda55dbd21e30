package dev.banyan.overlay.net.security;

import dev.banyan.overlay.base.platform.Libc;
import dev.banyan.tree.config.Section;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslProvider;

/**
 * A set of credentials that has passed the {@link TlsSelfTest}.
 *
 * @param provider the TLS implementation of links
 * @param linkContexts the TLS contexts for links
 * @param stamps the modification times, sizes and identities of the credential files, taken before they were read
 */
record VerifiedTls(
        SslProvider provider,
        TlsContexts linkContexts,
        Credentials credentials,
        NodeTls.Expiries expiries,
        FileStamps stamps) {
    /**
     * Reads and tests the credentials. The test also warms up the JVM, whose first handshake takes about a second.
     *
     * @param node the name that the certificate must contain
     * @throws com.typesafe.config.ConfigException if the credentials cannot be used
     */
    static VerifiedTls of(Section security, SecuritySettings settings, SecuritySettings.Files files, String node) {
        FileStamps stamps = FileStamps.of(files);
        Credentials credentials = Credentials.read(security, files);
        SslProvider provider = provider(security, settings.library(), credentials, Libc.isMusl());
        TlsContexts linkContexts = credentials.contexts(provider);
        try {
            TlsSelfTest.run(security, files, linkContexts, node);
            return new VerifiedTls(provider, linkContexts, credentials, credentials.expiries(), stamps);
        } catch (RuntimeException e) {
            linkContexts.release();
            throw e;
        }
    }

    static SslProvider provider(
            Section security, SecuritySettings.Library library, Credentials credentials, boolean onMusl) {
        // BoringSSL is built for glibc. On musl, the attempt to load it can crash the JVM.
        if (library == SecuritySettings.Library.AUTO && onMusl) {
            return SslProvider.JDK;
        }
        if (library == SecuritySettings.Library.OPENSSL) {
            if (!OpenSsl.isAvailable()) {
                throw security.invalid(
                        "tls-library",
                        "is openssl, which cannot be loaded on this machine: " + OpenSsl.unavailabilityCause()
                                + "; set it to auto or jdk, or add io.netty:netty-tcnative-boringssl-static");
            }
            if (!credentials.areUsableWithOpenSsl()) {
                throw security.invalid(
                        "tls-library", "is openssl, which does not support Ed25519 keys; set it to auto or jdk");
            }
        }
        return library != SecuritySettings.Library.JDK && OpenSsl.isAvailable() && credentials.areUsableWithOpenSsl()
                ? SslProvider.OPENSSL_REFCNT
                : SslProvider.JDK;
    }
}
