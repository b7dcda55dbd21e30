package dev.banyan.server.identity.issuer;

import dev.banyan.overlay.group.enrol.Declaration;
import dev.banyan.overlay.net.security.Certificates;
import dev.banyan.overlay.net.security.Revocation;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The issuer's registry entry for the machine that holds a node name. A name can pass to another machine, which has another key.
 *
 * @param keyId the ID of the machine's latest key
 * @param validFromMillis the start of validity of its latest certificate, in epoch milliseconds
 * @param token the ID of the token with which it joined; empty if it obtained its certificate without a token
 * @param byName whether this machine, or an earlier one with the name, joined with a token that was made for exactly this name
 * @param declaration the link address that the node last reported, and the node names to which it grants permissions
 * @param first the certificate from which the machine's later ones descend by renewal
 */
public record EnrolledNode(
        String name,
        String keyId,
        boolean edge,
        long validFromMillis,
        String token,
        boolean byName,
        Declaration declaration,
        First first) {
    /** The key ID and the start of validity of a machine's first certificate. */
    public record First(String keyId, long validFromMillis) {
        static First of(X509Certificate certificate) {
            return new First(
                    Certificates.keyId(certificate.getPublicKey()),
                    certificate.getNotBefore().toInstant().toEpochMilli());
        }
    }

    /** A node whose certificate was issued without a token. */
    static EnrolledNode imported(String name, X509Certificate certificate) {
        return new EnrolledNode(
                name,
                Certificates.keyId(certificate.getPublicKey()),
                Certificates.isEdge(certificate),
                certificate.getNotBefore().toInstant().toEpochMilli(),
                "",
                false,
                new Declaration("", List.of()),
                First.of(certificate));
    }

    /** Returns this entry updated with a certificate and a declaration. The certificate need not be new. */
    EnrolledNode with(X509Certificate certificate, Declaration declared) {
        return new EnrolledNode(
                name,
                Certificates.keyId(certificate.getPublicKey()),
                Certificates.isEdge(certificate),
                Math.max(validFromMillis, certificate.getNotBefore().toInstant().toEpochMilli()),
                token,
                byName,
                declared,
                first);
    }

    /**
     * Returns the entry for a machine that renews a certificate whose key is not in the registry. If that certificate starts after
     * the latest registered one, it may belong to a new machine, so it becomes the {@link First}.
     */
    EnrolledNode afterRenewalFrom(X509Certificate certificate) {
        if (First.of(certificate).validFromMillis() <= validFromMillis) {
            return this;
        }
        return new EnrolledNode(name, keyId, edge, validFromMillis, token, byName, declaration, First.of(certificate));
    }

    /** Whether the revocation covers this machine rather than an earlier machine with the same name. */
    public boolean isCoveredBy(Revocation revocation) {
        return isLatestCoveredBy(revocation)
                || revocation.covers(first.keyId(), Instant.ofEpochMilli(first.validFromMillis()));
    }

    /** Extends a revocation of this machine to its latest certificate; empty if that is not necessary. */
    public Optional<Revocation> extendRevocation(Revocation revocation) {
        if (!isCoveredBy(revocation) || isLatestCoveredBy(revocation)) {
            return Optional.empty();
        }
        List<String> keys =
                Stream.concat(revocation.keys().stream(), Stream.of(keyId)).toList();
        return Optional.of(new Revocation(
                name,
                revocation.at(),
                Instant.ofEpochMilli(validFromMillis),
                keys,
                revocation.keptRecords(),
                revocation.replaced()));
    }

    private boolean isLatestCoveredBy(Revocation revocation) {
        return revocation.covers(keyId, Instant.ofEpochMilli(validFromMillis));
    }
}
