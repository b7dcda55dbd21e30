package dev.banyan.overlay.net.security;

import dev.banyan.overlay.base.digest.FieldReader;
import dev.banyan.overlay.base.digest.FieldWriter;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;

/** A signature with its signer's certificate chain. */
public final class Proof {
    private static final int CHAIN_LENGTH_MAX = 8;

    private final List<X509Certificate> chain;
    private final byte[] signature;

    Proof(List<X509Certificate> chain, byte[] signature) {
        if (chain.isEmpty()) {
            throw new IllegalArgumentException("a signature has no certificate");
        }
        this.chain = chain;
        this.signature = signature;
    }

    /** Parses the result of {@link #encode}, or throws {@link IllegalArgumentException}. */
    public static Proof decode(byte[] bytes) {
        FieldReader in = new FieldReader(bytes);
        return new Proof(in.list(CHAIN_LENGTH_MAX, one -> Certificates.decode(one.bytes())), in.bytes());
    }

    public byte[] encode() {
        return new FieldWriter()
                .list(chain, (out, one) -> out.bytes(Certificates.encode(one)))
                .bytes(signature)
                .toBytes();
    }

    /** The certificate of the claimed signer; not verified. */
    public X509Certificate signer() {
        return chain.getFirst();
    }

    /** The signer's certificate, then any intermediate CAs. */
    public List<X509Certificate> chain() {
        return chain;
    }

    /** The signature alone, without certificates. */
    public byte[] signature() {
        return signature.clone();
    }

    /** Whether the signer's key has signed these bytes. Does not check the signer's CA. */
    public boolean isSignatureOf(byte[] statement) {
        return Signer.verifies(signer().getPublicKey(), statement, signature);
    }

    /** When the signer's certificate expires. */
    public Instant expiry() {
        return signer().getNotAfter().toInstant();
    }
}
