package dev.banyan.overlay.net.security;

import java.security.cert.Certificate;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLSession;

/**
 * The node names that a certificate proves: its DNS alternative names or, without those, its common name (RFC 6125,
 * 6.4.4). Wildcards are not expanded. A trailing dot is removed and case is ignored, because CAs may change both (RFC
 * 5280, 7.2).
 */
public final class CertificateNames {
    private static final int DNS_NAME_TYPE = 2;
    private static final BoundedCache<X509Certificate, Set<String>> NAMES_CACHE = new BoundedCache<>();

    private CertificateNames() {}

    /** Returns the names of the peer's certificate as a case-insensitive set; none without a readable certificate. */
    public static Set<String> ofPeer(SSLSession session) {
        return Certificates.ofPeer(session).stream()
                .findFirst()
                .map(CertificateNames::of)
                .orElse(Set.of());
    }

    /** Returns the names of a certificate as a case-insensitive set; none if they cannot be read. */
    public static Set<String> of(X509Certificate certificate) {
        return Certificates.isCacheable(certificate)
                ? NAMES_CACHE.get(certificate, CertificateNames::namesOrNone)
                : namesOrNone(certificate);
    }

    private static Set<String> namesOrNone(X509Certificate certificate) {
        try {
            return Collections.unmodifiableSet(read(certificate));
        } catch (CertificateParsingException | InvalidNameException e) {
            return Set.of();
        }
    }

    /** Returns the form in which node names are compared with those of certificates. */
    public static String normalized(String node) {
        return node.toLowerCase(Locale.ROOT);
    }

    private static Set<String> read(Certificate certificate) throws CertificateParsingException, InvalidNameException {
        Set<String> names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        if (certificate instanceof X509Certificate x509) {
            Collection<List<?>> alternatives = x509.getSubjectAlternativeNames();
            for (List<?> alternative : alternatives == null ? List.<List<?>>of() : alternatives) {
                if (alternative.get(0).equals(DNS_NAME_TYPE)) {
                    names.add(withoutTrailingDot(String.valueOf(alternative.get(1))));
                }
            }
            if (names.isEmpty()) {
                for (Rdn part : new LdapName(x509.getSubjectX500Principal().getName()).getRdns()) {
                    if (part.getType().equalsIgnoreCase("CN")) {
                        names.add(withoutTrailingDot(String.valueOf(part.getValue())));
                    }
                }
            }
        }
        return names;
    }

    private static String withoutTrailingDot(String name) {
        return name.endsWith(".") ? name.substring(0, name.length() - 1) : name;
    }
}
