package dev.banyan.overlay.net.security;

import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Sorts the certificates of a file, which may be in any order, into the order in which TLS presents them. */
public final class CertificateChain {
    private static final byte[] TEST_MESSAGE = {1, 2, 3, 4, 5, 6, 7, 8};

    private CertificateChain() {}

    /**
     * Returns the key's certificate and then its chain of issuers, as far as the list has them; empty if no certificate
     * matches the key.
     */
    public static Optional<List<X509Certificate>> of(PrivateKey key, List<X509Certificate> certificates) {
        return certificates.stream()
                .filter(certificate -> matches(key, certificate))
                .findFirst()
                .map(leaf -> chain(leaf, certificates));
    }

    private static List<X509Certificate> chain(X509Certificate leaf, List<X509Certificate> certificates) {
        List<X509Certificate> chain = new ArrayList<>(List.of(leaf));
        Optional<X509Certificate> next = Optional.of(leaf);
        while (next.isPresent()) {
            X509Certificate last = next.get();
            next = certificates.stream()
                    .filter(other -> !chain.contains(other))
                    .filter(other -> hasIssued(other, last))
                    .findFirst();
            next.ifPresent(chain::add);
        }
        return chain;
    }

    /**
     * Whether the CA signed the certificate. A matching issuer name is no proof, because a CA may keep its name for a new key.
     */
    public static boolean hasIssued(X509Certificate authority, X509Certificate certificate) {
        if (!authority.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
            return false;
        }
        try {
            certificate.verify(authority.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    /** Returns the JDK's name of the signature algorithm for this type of key. */
    public static String signatureAlgorithm(Key key) {
        return switch (key.getAlgorithm()) {
            case "RSA" -> "SHA256withRSA";
            case "EC" -> "SHA256withECDSA";
            default -> key.getAlgorithm();
        };
    }

    private static boolean matches(PrivateKey key, X509Certificate certificate) {
        try {
            return Signer.verifies(certificate.getPublicKey(), TEST_MESSAGE, Signer.sign(key, TEST_MESSAGE));
        } catch (IllegalStateException e) {
            return false; // a key that cannot sign
        }
    }
}
