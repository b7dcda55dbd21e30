package dev.banyan.overlay.group.records;

import dev.banyan.overlay.base.digest.FieldReader;
import dev.banyan.overlay.base.digest.FieldWriter;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.group.records.core.DurableRecord;
import dev.banyan.overlay.group.records.core.RecordId;
import dev.banyan.overlay.group.records.core.RecordTable;
import dev.banyan.overlay.net.security.Certificates;
import dev.banyan.overlay.net.security.PeerTrust;
import dev.banyan.overlay.net.security.Proof;
import dev.banyan.overlay.net.security.Signer;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps durable records valid when the CA is replaced. The new CA signs the revocations again. It cannot sign a node's records, so it
 * lists their hashes in an endorsement, a record that makes exactly those records valid even where their signer's CA is not trusted.
 *
 * <p>Endorsements also keep records valid after their certificate has expired. A signature alone cannot, since nothing
 * proves that it was made before the expiry. The CA endorses the records whose certificates have expired, and then
 * announces the current time as its cutoff. Any other record signed under those certificates is rejected.
 */
public final class Endorsements {
    private static final String KEY_PREFIX = "endorsed/";
    private static final String FORMAT = "banyan endorsement 1";

    private static final String CUTOFF_KEY = "expiry-cutoff";
    private static final String CUTOFF_FORMAT = "banyan expiry cutoff 1";

    /** The most hashes in one endorsement: the sum of a node's quotas of image records and of other records. */
    private static final int ENTRIES_MAX = 128;

    private Endorsements() {}

    /** Returns the records that these CAs have signed or endorsed, or whose signer they have certified. Blocks. */
    public static List<DurableRecord> filterVerified(List<DurableRecord> records, List<X509Certificate> authorities) {
        PeerTrust trust = new PeerTrust(authorities);
        List<DurableRecord> signed = records.stream()
                .filter(record -> RecordSignatures.isValid(record, trust))
                .toList();
        Set<String> endorsed = signed.stream()
                .filter(record -> endorsedNodeOf(record).isPresent())
                .flatMap(record -> entries(record).stream())
                .collect(Collectors.toSet());
        return Stream.concat(
                        signed.stream(),
                        records.stream()
                                .filter(record -> proofOfNode(record)
                                        .filter(proof -> endorsed.contains(entryHash(record, proof)))
                                        .isPresent()))
                .distinct()
                .toList();
    }

    /**
     * Signs and returns the revocations and endorsements that are still needed for all known records to be accepted by
     * a node that trusts only this CA. Blocks.
     *
     * @param known verified records
     */
    public static List<DurableRecord> signMissing(Collection<DurableRecord> known, Signer authority) {
        return signMissing(known, authority, Instant.EPOCH);
    }

    /**
     * Endorses the known records whose certificates have expired by {@code now}, and signs that cutoff. Publish the returned records in order. Blocks.
     *
     * @param known verified records; new nodes will reject any other record of an expired certificate
     */
    public static List<DurableRecord> signCutoff(Collection<DurableRecord> known, Signer authority, Instant now) {
        List<DurableRecord> signed = new ArrayList<>(signMissing(known, authority, now));
        byte[] body = new FieldWriter().text(CUTOFF_FORMAT).toBytes();
        signed.add(RecordSignatures.signAsAuthority(authority, CUTOFF_KEY, now.toEpochMilli(), body));
        return signed;
    }

    /** A cutoff record uses its time as its sequence number, so that the latest cutoff wins. */
    private static Instant cutoffIn(DurableRecord record) {
        return Instant.ofEpochMilli(record.stamp().sequence());
    }

    /** Whether a node's record needs an endorsement, because its certificate expired before {@code now} and before the cutoff of a trusted CA. */
    static boolean expiredBeforeCutoff(DurableRecord record, RecordTable table, PeerTrust trust, Instant now) {
        Instant expiry = proofOfNode(record).map(Proof::expiry).orElse(Instant.MAX);
        Predicate<String> cutsOff = author -> author.startsWith(RecordId.CA_PREFIX)
                && table.get(new RecordId(author, CUTOFF_KEY))
                        .filter(cutoff -> expiry.isBefore(cutoffIn(cutoff)) && RecordSignatures.isValid(cutoff, trust))
                        .isPresent();
        return expiry.isBefore(now) && table.winner(CUTOFF_KEY, cutsOff).isPresent();
    }

    private static List<DurableRecord> signMissing(
            Collection<DurableRecord> known, Signer authority, Instant nextCutoff) {
        String self = RecordSignatures.authorOf(authority.certificate());
        Map<String, DurableRecord> ownByKey = new HashMap<>();
        known.stream()
                .filter(record -> record.id().author().equals(self))
                .forEach(record -> ownByKey.put(record.id().key(), record));
        Map<String, DurableRecord> missing = new LinkedHashMap<>();
        for (DurableRecord record : known) {
            if (!ownByKey.containsKey(record.id().key())) {
                RecordSignatures.revocationIn(record)
                        .ifPresent(revocation -> missing.computeIfAbsent(
                                record.id().key(), _ -> RecordSignatures.signRevocation(revocation, authority)));
            }
        }
        Instant cutoff = Optional.ofNullable(ownByKey.get(CUTOFF_KEY))
                .map(Endorsements::cutoffIn)
                .filter(nextCutoff::isBefore)
                .orElse(nextCutoff);
        requiredEntriesByKey(known, authority.certificate(), cutoff).forEach((key, needed) -> {
            Optional<DurableRecord> last = Optional.ofNullable(ownByKey.get(key));
            List<String> listed = last.map(Endorsements::entries).orElse(List.of());
            if (!listed.containsAll(needed)) {
                // Keep the earlier entries too: an issuer restored from a backup may still lack their records.
                List<String> all = Stream.concat(needed.stream(), listed.stream())
                        .distinct()
                        .limit(ENTRIES_MAX)
                        .toList();
                long sequence =
                        last.map(record -> record.stamp().sequence() + 1).orElse(1L);
                missing.put(
                        key,
                        RecordSignatures.signAsAuthority(
                                authority,
                                key,
                                sequence,
                                new FieldWriter().text(FORMAT).texts(all).toBytes()));
            }
        });
        return List.copyOf(missing.values());
    }

    /** The required entries, by endorsement key. A node's record needs one if its certificate is from another CA or expires before the cutoff. */
    private static Map<String, List<String>> requiredEntriesByKey(
            Collection<DurableRecord> known, X509Certificate authority, Instant cutoff) {
        Map<List<X509Certificate>, Boolean> anchored = new HashMap<>();
        Map<String, List<String>> entries = new TreeMap<>();
        for (DurableRecord record : known) {
            proofOfNode(record)
                    .filter(proof -> proof.expiry().isBefore(cutoff)
                            || !anchored.computeIfAbsent(
                                    proof.chain(), chain -> Certificates.isAnchored(chain, List.of(authority))))
                    .ifPresent(proof -> entries.computeIfAbsent(
                                    KEY_PREFIX + record.id().author(), _ -> new ArrayList<>())
                            .add(entryHash(record, proof)));
        }
        return entries;
    }

    /** The node whose records an endorsement covers; empty if the record is not an endorsement. */
    static Optional<String> endorsedNodeOf(DurableRecord record) {
        return Optional.of(record.id())
                .filter(id -> id.isAuthoredByCa() && id.key().startsWith(KEY_PREFIX))
                .map(id -> id.key().substring(KEY_PREFIX.length()));
    }

    /** Whether a CA that is trusted now has endorsed a node's record, and no revocation voids the record. */
    static boolean isEndorsed(DurableRecord record, RecordTable table, PeerTrust trust) {
        Proof proof = proofOfNode(record).orElse(null);
        if (proof == null) {
            return false;
        }
        String key = KEY_PREFIX + record.id().author();
        String entry = entryHash(record, proof);
        Predicate<String> endorses = author -> author.startsWith(RecordId.CA_PREFIX)
                && table.get(new RecordId(author, key))
                        .filter(endorsement ->
                                entries(endorsement).contains(entry) && RecordSignatures.isValid(endorsement, trust))
                        .isPresent();
        return table.winner(key, endorses).isPresent()
                && proof.isSignatureOf(record.signedBytes())
                && !RecordSignatures.isVoid(record, trust);
    }

    private static Optional<Proof> proofOfNode(DurableRecord record) {
        try {
            return record.id().isAuthoredByCa() ? Optional.empty() : Optional.of(Proof.decode(record.proof()));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** The hash by which an endorsement lists a record. It covers the signer's certificate, which decides whether a revocation voids the record. */
    private static String entryHash(DurableRecord record, Proof proof) {
        return Sha256.hex(new FieldWriter()
                .text(record.stamp().digest())
                .bytes(Certificates.encode(proof.signer()))
                .toBytes());
    }

    /** Returns the hashes that an endorsement lists; none if its format is unknown. */
    private static List<String> entries(DurableRecord endorsement) {
        try {
            FieldReader in = new FieldReader(endorsement.body());
            return in.text().equals(FORMAT) ? in.texts(ENTRIES_MAX) : List.of();
        } catch (IllegalArgumentException e) {
            return List.of();
        }
    }
}
