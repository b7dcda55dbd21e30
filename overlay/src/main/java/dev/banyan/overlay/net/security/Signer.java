package dev.banyan.overlay.net.security;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * A private key with its certificates.
 *
 * @param chain the key's certificate, then any intermediate CAs
 */
public record Signer(PrivateKey key, List<X509Certificate> chain) {
    public Signer {
        chain = List.copyOf(chain);
    }

    /** Reads a key and its certificates, even if they have expired. The message of a failure names the file. */
    public static Signer read(Path keyFile, Path certificateFile) throws IOException {
        List<X509Certificate> certificates = PemFile.readCertificates(certificateFile);
        PrivateKey key;
        try {
            key = PemFile.read(keyFile).keyCandidates(certificates).getFirst().key();
        } catch (IOException e) {
            throw new IOException("cannot use the key " + keyFile + ": " + SecretFiles.reason(e), e);
        }
        return new Signer(
                key,
                CertificateChain.of(key, certificates)
                        .orElseThrow(() ->
                                new IOException(keyFile + " does not match the certificate in " + certificateFile)));
    }

    /**
     * Loads the faster implementation of P-256 in the background. Without this call, it is loaded only after many signature operations.
     *
     * @return completes with false if Bouncy Castle is not on the class path or fails its self-test
     */
    public static CompletionStage<Boolean> preloadFastEcdsa() {
        return FastEcdsa.load();
    }

    /** The key's certificate. */
    public X509Certificate certificate() {
        return chain.getFirst();
    }

    /** Signs a statement. It must start with a type tag, so that it cannot be taken for another type of statement. */
    public Proof sign(byte[] statement) {
        return new Proof(chain, sign(key, statement));
    }

    /** Returns the signature of a statement, without certificates. */
    public static byte[] sign(PrivateKey key, byte[] statement) {
        Optional<FastEcdsa.Curve> fast = FastEcdsa.of(key);
        if (fast.isPresent() && key instanceof ECPrivateKey elliptic) {
            return fast.get().sign(elliptic, statement);
        }
        try {
            Signature signature = Signature.getInstance(CertificateChain.signatureAlgorithm(key));
            signature.initSign(key);
            signature.update(statement);
            return signature.sign();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot sign with a key of type " + key.getAlgorithm(), e);
        }
    }

    /** Whether {@code signatureBytes} is this key's signature of the statement. */
    public static boolean verifies(PublicKey key, byte[] statement, byte[] signatureBytes) {
        Optional<FastEcdsa.Curve> fast = FastEcdsa.of(key);
        if (fast.isPresent() && key instanceof ECPublicKey elliptic) {
            return fast.get().verifies(elliptic, statement, signatureBytes);
        }
        try {
            Signature signature = Signature.getInstance(CertificateChain.signatureAlgorithm(key));
            signature.initVerify(key);
            signature.update(statement);
            return signature.verify(signatureBytes);
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    /** Omits the private key. */
    @Override
    public String toString() {
        return "the key of " + certificate().getSubjectX500Principal().getName();
    }
}
