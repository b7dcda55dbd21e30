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
 * When a node's credentials cease to be valid: with the first of its certificate, those behind it and the authority that they lead to.
 *
 * @param subject whose certificate expires first
 * @param since since when that certificate is valid
 * @param at when it expires
 */
public record Expiry(String subject, Instant since, Instant at) {
    /** So long before the end somebody should renew them. */
    private static final Duration NEAR = Duration.ofDays(30);

    /** Certificates that last for hours or days are renewed by programs: of these only the last third is near the end. */
    private static final int NEAR_PART = 3;

    /**
     * Of the files that {@code banyan.security} names, also if they have expired; empty if it names none.
     *
     * @throws com.typesafe.config.ConfigException if they cannot be read
     */
    public static Optional<Expiry> of(Section security) {
        return SecuritySettings.from(security)
                .credentials()
                .map(files -> Credentials.read(security, files).ends().first());
    }

    /** A CA may have been renewed under its name and key. Then its latest trusted certificate counts, not a copy in the chain. */
    static NodeTls.Ends ends(List<X509Certificate> chain, List<X509Certificate> trusted) {
        Comparator<X509Certificate> byEnd = Comparator.comparing(X509Certificate::getNotAfter);
        for (int length = 1; ; length++) {
            X509Certificate last = chain.get(length - 1);
            Optional<X509Certificate> authority = trusted.stream()
                    .filter(ca -> CertificateChain.hasIssued(ca, last))
                    .max(byEnd);
            if (authority.isPresent() || length == chain.size()) {
                return new NodeTls.Ends(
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

    /** Whole days from then on; below zero once it has expired. */
    public long daysLeft(Instant now) {
        return Math.floorDiv(
                Duration.between(now, at).toSeconds(), Duration.ofDays(1).toSeconds());
    }

    /** Whether it is time to renew them. */
    public boolean isNear(Instant now) {
        Duration part = Duration.between(since, at).dividedBy(NEAR_PART);
        return now.isAfter(at.minus(part.compareTo(NEAR) < 0 ? part : NEAR));
    }
}
