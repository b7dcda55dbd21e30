package dev.banyan.overlay.group.records;

import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.group.records.core.DurableRecord;
import dev.banyan.overlay.group.records.core.RecordId;
import dev.banyan.overlay.group.records.core.RecordStamp;
import dev.banyan.overlay.group.records.core.RecordTable;
import dev.banyan.overlay.net.security.CertificateNames;
import dev.banyan.overlay.net.security.Certificates;
import dev.banyan.overlay.net.security.PeerTrust;
import dev.banyan.overlay.net.security.Proof;
import dev.banyan.overlay.net.security.Revocation;
import dev.banyan.overlay.net.security.Signer;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Signs and verifies records, and converts between revocations and their records. */
public final class RecordSignatures {
    private static final String REVOCATION_KEY_PREFIX = "revoked/";
    private static final int AUTHORITY_ID_CHARS = 32;

    /** No honest author reaches this sequence. A revocation voids any record with a higher one, since it might never be superseded. */
    private static final long PLAUSIBLE_SEQUENCE_MAX = 1L << 48;

    private RecordSignatures() {}

    /** Signs a record with the key of a CA. */
    public static DurableRecord signAsAuthority(Signer authority, String key, long sequence, byte[] body) {
        return sign(authority, new RecordId(authorOf(authority.certificate()), key), sequence, body);
    }

    /** Signs a record with a key whose certificate must match the author. */
    public static DurableRecord sign(Signer signer, RecordId id, long sequence, byte[] body) {
        return new DurableRecord(
                id,
                sequence,
                body,
                signer.sign(DurableRecord.signedBytes(id, sequence, body)).encode());
    }

    /** The author of the records that a CA signs. */
    public static String authorOf(X509Certificate authority) {
        return RecordId.CA_PREFIX + Certificates.keyId(authority.getPublicKey()).substring(0, AUTHORITY_ID_CHARS);
    }

    /** Signs a revocation. Each revocation has its own record key, so none can replace another. */
    public static DurableRecord signRevocation(Revocation revocation, Signer authority) {
        byte[] body = revocation.encode();
        return signAsAuthority(authority, REVOCATION_KEY_PREFIX + Sha256.hex(body), 1, body);
    }

    /** Returns the revocation in a verified record; empty for any other record. */
    public static Optional<Revocation> revocationIn(DurableRecord record) {
        try {
            byte[] body = record.body();
            return record.id().isAuthoredByCa() && record.id().key().equals(REVOCATION_KEY_PREFIX + Sha256.hex(body))
                    ? Optional.of(Revocation.decode(body))
                    : Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Returns the digests of those records in {@code known} that stay valid if the node's key is revoked now. */
    public static List<String> digestsKeptOnRevocation(String node, Collection<DurableRecord> known) {
        return known.stream()
                .map(DurableRecord::stamp)
                .filter(stamp -> stamp.id().author().equals(CertificateNames.normalized(node))
                        && stamp.sequence() <= PLAUSIBLE_SEQUENCE_MAX)
                .map(RecordStamp::digest)
                .limit(RecordTable.NODE_QUOTA + RecordTable.IMAGE_QUOTA)
                .toList();
    }

    /** Whether the record's author has signed it with a certificate of a trusted CA, and the record is not void. The certificate may have expired. */
    static boolean isValid(DurableRecord record, PeerTrust trust) {
        try {
            Proof proof = Proof.decode(record.proof());
            X509Certificate signer = proof.signer();
            boolean isAuthor = record.id().isAuthoredByCa()
                    ? signer.getBasicConstraints() >= 0 && record.id().author().equals(authorOf(signer))
                    : CertificateNames.of(signer).contains(record.id().author()) && !isVoid(record, trust);
            return isAuthor && trust.verifies(proof, record.signedBytes());
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** Whether a node's record was signed with a revoked key, and the revocation does not list it as kept. */
    static boolean isVoid(DurableRecord record, PeerTrust trust) {
        try {
            return !record.id().isAuthoredByCa()
                    && trust.revocationsCovering(Proof.decode(record.proof()).signer()).stream()
                            .anyMatch(revocation -> !revocation
                                    .keptRecords()
                                    .contains(record.stamp().digest()));
        } catch (IllegalArgumentException e) {
            return true;
        }
    }
}
