package dev.banyan.overlay.net.security;

import dev.banyan.overlay.base.digest.FieldReader;
import dev.banyan.overlay.base.digest.FieldWriter;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;

/**
 * A decision that invalidates the certificates issued to a node so far.
 *
 * @param name the node, {@linkplain CertificateNames#normalized normalized}
 * @param at the time of the revocation; it does not affect which certificates are revoked
 * @param cutoff the node's certificates are revoked if their validity starts at or before this time
 * @param keys IDs of keys whose certificates are revoked regardless of {@code cutoff}
 * @param keptRecords digests of the node's durable records that remain valid
 * @param replaced whether a new machine has taken over the name
 */
public record Revocation(
        String name, Instant at, Instant cutoff, List<String> keys, List<String> keptRecords, boolean replaced) {
    private static final int LIST_MAX = 128;

    public Revocation {
        name = CertificateNames.normalized(name);
        keys = List.copyOf(keys);
        keptRecords = List.copyOf(keptRecords);
    }

    /** Parses the result of {@link #encode}, or throws {@link IllegalArgumentException}. */
    public static Revocation decode(byte[] bytes) {
        FieldReader in = new FieldReader(bytes);
        return new Revocation(
                in.text(),
                Instant.ofEpochMilli(in.number()),
                Instant.ofEpochMilli(in.number()),
                in.texts(LIST_MAX),
                in.texts(LIST_MAX),
                in.flag());
    }

    public byte[] encode() {
        return new FieldWriter()
                .text(name)
                .number(at.toEpochMilli())
                .number(cutoff.toEpochMilli())
                .texts(keys)
                .texts(keptRecords)
                .flag(replaced)
                .toBytes();
    }

    /** Whether this revocation applies to the certificate. The caller must have checked that the certificate contains {@link #name}. */
    boolean covers(X509Certificate certificate) {
        return covers(
                Certificates.keyId(certificate.getPublicKey()),
                certificate.getNotBefore().toInstant());
    }

    /** Whether this revocation applies to a certificate for {@link #name} with the given key and start of validity. */
    public boolean covers(String keyId, Instant validFrom) {
        return !validFrom.isAfter(cutoff) || keys.contains(keyId);
    }
}
