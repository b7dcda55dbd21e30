package dev.banyan.overlay.group.enrol;

import dev.banyan.overlay.base.digest.FieldReader;
import dev.banyan.overlay.base.digest.FieldWriter;
import dev.banyan.overlay.net.security.Certificates;
import dev.banyan.overlay.net.security.Signer;
import dev.banyan.tree.config.Names;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.security.spec.X509EncodedKeySpec;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * A request to the issuer, the node that signs certificates. The requesting node signs it with its own key, to prove
 * that it has that key.
 *
 * @param issuerKeyId binds the signature to one issuer
 * @param tokenId empty unless the purpose is {@link Purpose#JOIN}
 * @param secret the token's secret, followed by the token's {@linkplain JoinToken#proof proof} if there is one
 * @param chain the node's current certificates; empty for {@link Purpose#JOIN}
 * @param declaration the node's link address, and the names to which it grants permissions
 */
public record EnrolRequest(
        Purpose purpose,
        String issuerKeyId,
        String name,
        PublicKey key,
        String tokenId,
        String secret,
        List<X509Certificate> chain,
        Declaration declaration) {
    private static final String FORMAT_TAG = "banyan enrolment 1";
    private static final int CHAIN_MAX = 8;

    /** The kind of request. The constants' names are part of the wire format. */
    public enum Purpose {
        /** Obtain a first certificate with a token. */
        JOIN,
        /** Obtain a new certificate: for the replacement key if the request has one, otherwise for the current key. */
        RENEW,
        /** Only update the declaration. */
        DECLARE
    }

    /**
     * A decoded request whose signatures have not been verified yet, because that is the expensive step.
     *
     * @param nextKey the key that is to replace the node's current key; the request is signed with both
     */
    public record Received(EnrolRequest request, Optional<PublicKey> nextKey, BooleanSupplier hasValidSignatures) {
        /** Whether the sender claims to have the key with this ID. */
        public boolean claimsKey(String keyId) {
            return Stream.concat(Stream.of(request.key()), nextKey.stream())
                    .map(Certificates::keyId)
                    .anyMatch(keyId::equals);
        }
    }

    public EnrolRequest {
        chain = List.copyOf(chain);
        if (!Names.NODE.matcher(name).matches() || chain.isEmpty() != (purpose == Purpose.JOIN)) {
            throw new IllegalArgumentException(
                    "a request needs a valid node name, and either a token or a certificate");
        }
    }

    /** A request for a first certificate. */
    public static EnrolRequest join(JoinToken token, String name, PublicKey key, Declaration declaration) {
        return new EnrolRequest(
                Purpose.JOIN,
                token.issuer().keyId(),
                name,
                key,
                token.id(),
                token.secretAndProof(),
                List.of(),
                declaration);
    }

    /** A request of a node that has a certificate. */
    public static EnrolRequest of(
            Purpose purpose, String issuerKeyId, String name, Signer node, Declaration declaration) {
        return new EnrolRequest(
                purpose, issuerKeyId, name, node.certificate().getPublicKey(), "", "", node.chain(), declaration);
    }

    /** Signs and encodes the request. {@code next} is the replacement key, if any; earlier releases ignore it. */
    public byte[] encode(PrivateKey signingKey, Optional<KeyPair> next) {
        FieldWriter fields = declaration.write(new FieldWriter()
                .text(FORMAT_TAG)
                .text(purpose.name())
                .text(issuerKeyId)
                .text(name)
                .list(chain, (out, one) -> out.bytes(Certificates.encode(one)))
                .bytes(key.getEncoded())
                .text(tokenId)
                .text(secret));
        next.ifPresent(keys -> fields.bytes(keys.getPublic().getEncoded()));
        byte[] statement = fields.toBytes();
        FieldWriter signed = new FieldWriter().bytes(statement).bytes(Signer.sign(signingKey, statement));
        next.ifPresent(keys -> signed.bytes(Signer.sign(keys.getPrivate(), statement)));
        return signed.toBytes();
    }

    /** Parses untrusted bytes, or throws {@link IllegalArgumentException}. */
    public static Received decode(byte[] bytes) {
        FieldReader outer = new FieldReader(bytes);
        byte[] statement = outer.bytes();
        byte[] signature = outer.bytes();
        FieldReader in = new FieldReader(statement);
        if (!in.text().equals(FORMAT_TAG)) {
            throw new IllegalArgumentException("unknown request format");
        }
        Purpose purpose = Purpose.valueOf(in.text());
        String issuerKeyId = in.text();
        String name = in.text();
        List<X509Certificate> chain = in.list(CHAIN_MAX, one -> Certificates.decode(one.bytes()));
        byte[] encodedKey = in.bytes();
        PublicKey key =
                chain.isEmpty() ? decodeP256Key(encodedKey) : chain.getFirst().getPublicKey();
        EnrolRequest request =
                new EnrolRequest(purpose, issuerKeyId, name, key, in.text(), in.text(), chain, Declaration.read(in));
        if (!in.hasMore()) {
            return new Received(request, Optional.empty(), () -> Signer.verifies(key, statement, signature));
        }
        PublicKey next = decodeP256Key(in.bytes());
        byte[] nextSignature = outer.bytes();
        return new Received(
                request,
                Optional.of(next),
                () -> Signer.verifies(key, statement, signature) && Signer.verifies(next, statement, nextSignature));
    }

    private static PublicKey decodeP256Key(byte[] encoded) {
        try {
            if (KeyFactory.getInstance("EC").generatePublic(new X509EncodedKeySpec(encoded)) instanceof ECPublicKey key
                    && key.getParams().getOrder().bitLength() == 256) {
                return key;
            }
        } catch (GeneralSecurityException | RuntimeException e) {
            throw new IllegalArgumentException("malformed public key", e);
        }
        throw new IllegalArgumentException("the key is not on the curve P-256");
    }

    /** Omits the secret. */
    @Override
    public String toString() {
        return purpose + " of " + name;
    }
}
