package dev.banyan.overlay.net.security;

import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Puts the certificates of a file into the order in which TLS shows them, since people join files in any. */
public final class CertificateChain {
    private static final byte[] PROOF = {1, 2, 3, 4, 5, 6, 7, 8};

    private CertificateChain() {}

    /**
     * The certificate of the key, then each one's issuer as far as it is among them.
     *
     * @return empty if none is of that key
     */
    public static Optional<List<X509Certificate>> of(PrivateKey key, List<X509Certificate> certificates) {
        return certificates.stream()
                .filter(certificate -> isOf(key, certificate))
                .findFirst()
                .map(own -> chain(own, certificates));
    }

    private static List<X509Certificate> chain(X509Certificate own, List<X509Certificate> certificates) {
        List<X509Certificate> chain = new ArrayList<>(List.of(own));
        Optional<X509Certificate> next = Optional.of(own);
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

    /** Whether the CA signed the certificate. Its name alone does not tell, because a CA may keep it when it changes its key. */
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

    /** How such a key signs, as the JDK calls it. */
    public static String signatureBy(Key key) {
        return switch (key.getAlgorithm()) {
            case "RSA" -> "SHA256withRSA";
            case "EC" -> "SHA256withECDSA";
            default -> key.getAlgorithm();
        };
    }

    private static boolean isOf(PrivateKey key, X509Certificate certificate) {
        try {
            return Signer.verifies(certificate.getPublicKey(), PROOF, Signer.sign(key, PROOF));
        } catch (IllegalStateException e) {
            return false; // a key that cannot sign
        }
    }
}
