package dev.banyan.overlay.net.security;

import dev.banyan.tree.config.Section;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The earliest expiry among one or more certificates, such as a node's own, its intermediate CAs and its trusted CA.
 *
 * @param subject the subject of the certificate that expires first
 * @param since the start of that certificate's validity
 * @param at the end of its validity
 */
public record Expiry(String subject, Instant since, Instant at) {
    /** Renewal is due at most this long before the expiry. */
    private static final Duration RENEWAL_LEAD = Duration.ofDays(30);

    /** For short-lived certificates, which are renewed automatically, renewal is due only in the last third of the validity. */
    private static final int VALIDITY_DIVISOR = 3;

    /**
     * Returns the earliest expiry, even if past, of the certificates that {@code banyan.security} configures; empty if
     * there are none.
     *
     * @throws com.typesafe.config.ConfigException if the files cannot be read
     */
    public static Optional<Expiry> of(Section security) {
        return SecuritySettings.from(security)
                .credentials()
                .map(files -> Credentials.read(security, files).expiries().earliest());
    }

    /**
     * Returns the expiries of the chain and of its trusted CA. A CA may have been renewed with the same name and key, so its
     * trusted certificate with the latest expiry counts, not any copy in the chain.
     */
    static NodeTls.Expiries expiries(List<X509Certificate> chain, List<X509Certificate> trusted) {
        Comparator<X509Certificate> byEnd = Comparator.comparing(X509Certificate::getNotAfter);
        for (int length = 1; ; length++) {
            X509Certificate last = chain.get(length - 1);
            Optional<X509Certificate> authority = trusted.stream()
                    .filter(ca -> CertificateChain.hasIssued(ca, last))
                    .max(byEnd);
            if (authority.isPresent() || length == chain.size()) {
                return new NodeTls.Expiries(
                        of(Collections.min(chain.subList(0, length), byEnd)), authority.map(Expiry::of));
            }
        }
    }

    private static Expiry of(X509Certificate certificate) {
        return new Expiry(
                certificate.getSubjectX500Principal().getName(),
                certificate.getNotBefore().toInstant(),
                certificate.getNotAfter().toInstant());
    }

    /** The whole days until the expiry; negative once it has passed. */
    public long daysLeft(Instant now) {
        return Math.floorDiv(
                Duration.between(now, at).toSeconds(), Duration.ofDays(1).toSeconds());
    }

    /** Whether less than 30 days, and less than a third of the validity, remain. */
    public boolean needsRenewal(Instant now) {
        Duration validityFraction = Duration.between(since, at).dividedBy(VALIDITY_DIVISOR);
        return now.isAfter(at.minus(validityFraction.compareTo(RENEWAL_LEAD) < 0 ? validityFraction : RENEWAL_LEAD));
    }
}
