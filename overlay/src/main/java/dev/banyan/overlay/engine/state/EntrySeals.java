package dev.banyan.overlay.engine.state;

import dev.banyan.overlay.base.digest.FieldWriter;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.engine.state.core.Author;
import dev.banyan.overlay.engine.state.core.Entry;
import dev.banyan.overlay.engine.state.core.Seal;
import dev.banyan.overlay.engine.state.core.Value;
import dev.banyan.overlay.net.security.Certificates;
import dev.banyan.overlay.net.security.MessageSignatures;
import dev.banyan.overlay.net.security.MessageSignatures.Kind;
import dev.banyan.overlay.net.security.MessageSignatures.Verdict;
import dev.banyan.overlay.net.security.PeerTrust;
import dev.banyan.overlay.net.security.Proof;
import java.nio.ByteBuffer;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Signs and verifies a group's state entries. A signature covers entry digests and certificates. Thread-safe.
 *
 * @param signatures this node's signer and verifier, which must have a certificate
 */
public record EntrySeals(String group, MessageSignatures signatures) {
    private static final int DIGEST_BYTES = 32;

    private record OwnerAndSeal(String owner, Seal seal) {}

    /** Signs entries of one owner with this node's key. */
    public Seal sign(List<Entry> entries) {
        ByteBuffer allDigests = ByteBuffer.allocate(DIGEST_BYTES * entries.size());
        entries.forEach(entry -> allDigests.put(digestOf(entry)));
        Value digests = new Value(allDigests.array());
        List<X509Certificate> chain = signatures.tls().signer().chain();
        Value certificates = new Value(new FieldWriter()
                .list(chain, (out, one) -> out.bytes(Certificates.encode(one)))
                .toBytes());
        Proof proof =
                signatures.sign(Kind.STATE, group, entries.getFirst().owner(), signedContent(certificates, digests));
        // Sign again if the certificate was renewed after its chain was read above.
        return proof.chain().equals(chain)
                ? new Seal(certificates, digests, new Value(proof.signature()))
                : sign(entries);
    }

    /** Returns the verdict on each entry, which must have a seal. A seal that several entries share is verified once. */
    public List<Verdict> verify(List<Entry> entries) {
        Map<OwnerAndSeal, Verdict> verdicts = new HashMap<>();
        return entries.stream()
                .map(entry -> {
                    Seal seal = entry.seal().orElseThrow();
                    return containsDigestOf(seal, entry)
                            ? verdicts.computeIfAbsent(new OwnerAndSeal(entry.owner(), seal), this::verify)
                            : Verdict.FORGED;
                })
                .toList();
    }

    private Verdict verify(OwnerAndSeal signed) {
        Seal seal = signed.seal();
        try {
            Proof proof = decodeProof(seal.certificates(), seal.signature().bytes());
            return signatures.verify(
                    Kind.STATE, group, signed.owner(), signedContent(seal.certificates(), seal.digests()), proof);
        } catch (IllegalArgumentException e) {
            return Verdict.FORGED;
        }
    }

    /**
     * Whether the author's certificate chain, which once passed verification, has since been revoked or has lost its trusted CA.
     *
     * @param wasCaRemoved whether a CA has been removed since the verification; if not, the expensive check is made
     *     only for an owner that has a revocation
     */
    public boolean isDistrusted(Author author, boolean wasCaRemoved) {
        PeerTrust trust = signatures.tls().trust();
        if (!wasCaRemoved && trust.revocationsOf(author.owner()).isEmpty()) {
            return false;
        }
        Proof proof = decodeProof(author.certificates(), new byte[0]);
        return !trust.revocationsCovering(proof.signer()).isEmpty() || !trust.isAnchored(proof.chain());
    }

    private static Proof decodeProof(Value certificates, byte[] signature) {
        byte[] tail = new FieldWriter().bytes(signature).toBytes();
        return Proof.decode(ByteBuffer.allocate(certificates.bytes().length + tail.length)
                .put(certificates.bytes())
                .put(tail)
                .array());
    }

    private static byte[] signedContent(Value certificates, Value digests) {
        return new FieldWriter()
                .bytes(certificates.bytes())
                .bytes(digests.bytes())
                .toBytes();
    }

    private static boolean containsDigestOf(Seal seal, Entry entry) {
        byte[] digest = digestOf(entry);
        byte[] allDigests = seal.digests().bytes();
        for (int at = 0; at + DIGEST_BYTES <= allDigests.length; at += DIGEST_BYTES) {
            if (Arrays.equals(allDigests, at, at + DIGEST_BYTES, digest, 0, DIGEST_BYTES)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the entry's SHA-256. The table name is hashed as UTF-16, because UTF-8 maps all unpaired surrogates to one character. */
    private static byte[] digestOf(Entry entry) {
        ByteBuffer table = ByteBuffer.allocate(Character.BYTES * entry.table().length());
        table.asCharBuffer().put(entry.table());
        return Sha256.create()
                .digest(new FieldWriter()
                        .text(entry.owner())
                        .bytes(table.array())
                        .number(entry.life())
                        .number(entry.number())
                        .number(entry.writtenMillis())
                        .flag(entry.value().isPresent())
                        .bytes(entry.value().map(Value::bytes).orElse(new byte[0]))
                        .toBytes());
    }
}
