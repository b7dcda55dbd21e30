package dev.banyan.overlay.net.security;

import dev.banyan.overlay.base.digest.Sha256;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.PublicKey;
import java.security.cert.CertPathBuilder;
import java.security.cert.CertStore;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Instant;
import java.util.Comparator;
import java.util.Date;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/** Utilities that parse and inspect X.509 certificates, validate their chains and generate keys. */
public final class Certificates {
    /** The organizational unit in the subject of an edge node's certificate. A core node's must not have it. */
    public static final String EDGE_UNIT = "banyan-edge";

    /** Larger certificates are not cached, so that a peer cannot fill the heap with them. */
    private static final int CACHED_BYTES_MAX = 2048;

    private static final String ECDSA_WITH_SHA256 = "1.2.840.10045.4.3.2";

    /** Key usage, alternative names, basic constraints and extended key usage. In a node's certificate, none affects path validation. */
    private static final Set<String> IGNORABLE_EXTENSIONS = Set.of("2.5.29.15", "2.5.29.17", "2.5.29.19", "2.5.29.37");

    private static final BoundedCache<ByteBuffer, X509Certificate> PARSED = new BoundedCache<>();

    private Certificates() {}

    /** Identifies a key: the SHA-256 of its SubjectPublicKeyInfo, in hexadecimal digits. */
    public static String keyId(PublicKey key) {
        return Sha256.hex(key.getEncoded());
    }

    /** Whether the certificate is restricted to the edge role. An unreadable subject counts as restricted. */
    public static boolean isEdge(X509Certificate certificate) {
        try {
            for (Rdn part : new LdapName(certificate.getSubjectX500Principal().getName()).getRdns()) {
                if (part.getType().equalsIgnoreCase("OU")
                        && EDGE_UNIT.equalsIgnoreCase(String.valueOf(part.getValue()))) {
                    return true;
                }
            }
            return false;
        } catch (InvalidNameException e) {
            return true;
        }
    }

    /** Returns the peer's certificate, followed by the others that it has presented; empty before the handshake. */
    public static List<X509Certificate> ofPeer(SSLSession session) {
        try {
            return Stream.of(session.getPeerCertificates())
                    .map(X509Certificate.class::cast)
                    .toList();
        } catch (SSLPeerUnverifiedException e) {
            return List.of();
        }
    }

    /** Returns the certificate in DER. */
    public static byte[] encode(X509Certificate certificate) {
        try {
            return certificate.getEncoded();
        } catch (CertificateEncodingException e) {
            throw new IllegalStateException("a parsed certificate cannot be encoded", e);
        }
    }

    /** Parses DER, or throws {@link IllegalArgumentException}. */
    public static X509Certificate decode(byte[] der) {
        return der.length > CACHED_BYTES_MAX ? parse(der) : PARSED.get(ByteBuffer.wrap(der.clone()), _ -> parse(der));
    }

    /** Whether the certificate is small enough to be the key of a cache. */
    static boolean isCacheable(X509Certificate certificate) {
        return encode(certificate).length <= CACHED_BYTES_MAX;
    }

    private static X509Certificate parse(byte[] der) {
        try {
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(der));
        } catch (CertificateException | RuntimeException e) {
            // Use a fixed message, because the parser's message may quote the untrusted input.
            throw new IllegalArgumentException("malformed certificate", e);
        }
    }

    /** Generates a key pair on the curve P-256, which both TLS providers support. */
    public static KeyPair newKeyPair() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM does not support the curve P-256", e);
        }
    }

    /**
     * Whether a chain leads to a trusted CA. Expiry is ignored, because open connections and signed records outlive their certificates.
     *
     * @param chain the certificate first, then any intermediate CAs; not empty
     */
    public static boolean isAnchored(List<X509Certificate> chain, List<X509Certificate> trusted) {
        X509Certificate leaf = chain.getFirst();
        if (trusted.contains(leaf) || trusted.stream().anyMatch(ca -> isDirectlyIssued(leaf, ca))) {
            return true;
        }
        Instant end = leaf.getNotAfter().toInstant();
        Instant validationTime = chain.stream()
                .map(certificate -> certificate.getNotBefore().toInstant())
                .filter(start -> !start.isAfter(end))
                .max(Comparator.naturalOrder())
                .orElse(end);
        try {
            X509CertSelector target = new X509CertSelector();
            target.setCertificate(leaf);
            PKIXBuilderParameters parameters = new PKIXBuilderParameters(
                    trusted.stream().map(ca -> new TrustAnchor(ca, null)).collect(Collectors.toSet()), target);
            parameters.setRevocationEnabled(false);
            parameters.setDate(Date.from(validationTime));
            parameters.addCertStore(CertStore.getInstance("Collection", new CollectionCertStoreParameters(chain)));
            CertPathBuilder.getInstance("PKIX").build(parameters);
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    /**
     * A fast path for a typical P-256 certificate issued directly by the CA; the JDK's path builder takes ten times as
     * long. False is inconclusive: it is also returned for other key types, and until {@link FastEcdsa} has loaded.
     */
    private static boolean isDirectlyIssued(X509Certificate leaf, X509Certificate authority) {
        Set<String> critical = leaf.getCriticalExtensionOIDs();
        try {
            return leaf.getSigAlgOID().equals(ECDSA_WITH_SHA256)
                    && (critical == null || IGNORABLE_EXTENSIONS.containsAll(critical))
                    && !leaf.getNotBefore()
                            .toInstant()
                            .isAfter(leaf.getNotAfter().toInstant())
                    && authority.getBasicConstraints() >= 0
                    && authority.getSubjectX500Principal().equals(leaf.getIssuerX500Principal())
                    && FastEcdsa.of(leaf.getPublicKey()).isPresent()
                    && FastEcdsa.of(authority.getPublicKey()).isPresent()
                    && Signer.verifies(authority.getPublicKey(), leaf.getTBSCertificate(), leaf.getSignature());
        } catch (CertificateEncodingException e) {
            return false;
        }
    }

    /**
     * Returns a trust manager of the JDK that trusts these anchors.
     *
     * @param anchors null for the CAs of the JVM
     */
    public static X509ExtendedTrustManager trustManager(@Nullable List<X509Certificate> anchors)
            throws CertificateException {
        try {
            KeyStore store = null;
            if (anchors != null) {
                store = KeyStore.getInstance(Credentials.KEY_STORE_TYPE);
                store.load(null, null);
                for (X509Certificate anchor : anchors) {
                    store.setCertificateEntry("anchor-" + store.size(), anchor);
                }
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(store);
            return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
        } catch (GeneralSecurityException | IOException e) {
            throw new CertificateException("cannot load the trusted CAs", e);
        }
    }
}
