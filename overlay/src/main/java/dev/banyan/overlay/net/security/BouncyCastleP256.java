package dev.banyan.overlay.net.security;

import dev.banyan.overlay.base.digest.Sha256;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.security.interfaces.ECKey;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.security.spec.ECParameterSpec;
import java.security.spec.ECPoint;
import org.bouncycastle.asn1.x9.X9ECParameters;
import org.bouncycastle.crypto.ec.CustomNamedCurves;
import org.bouncycastle.crypto.params.ECDomainParameters;
import org.bouncycastle.crypto.params.ECPrivateKeyParameters;
import org.bouncycastle.crypto.params.ECPublicKeyParameters;
import org.bouncycastle.crypto.params.ParametersWithRandom;
import org.bouncycastle.crypto.signers.ECDSASigner;
import org.bouncycastle.crypto.signers.StandardDSAEncoding;

/**
 * ECDSA with Bouncy Castle's lightweight API, which needs no security provider. Bouncy Castle is an optional
 * dependency, so this must be the only class of the Banyan library that uses it.
 */
final class BouncyCastleP256 implements FastEcdsa.Curve {
    private static final int SIGNATURE_BYTES_MAX = 72;

    private final ECParameterSpec curveParameters;
    private final ECDomainParameters domain;
    private final SecureRandom random = new SecureRandom();

    /** Keys are cached because the first verification with a key precomputes multiples of its point, which later ones reuse. */
    private final BoundedCache<ECPoint, ECPublicKeyParameters> publicKeys = new BoundedCache<>();

    private BouncyCastleP256(ECParameterSpec curveParameters) {
        X9ECParameters curve = CustomNamedCurves.getByName("secp256r1");
        this.curveParameters = curveParameters;
        this.domain = new ECDomainParameters(curve.getCurve(), curve.getG(), curve.getN(), curve.getH());
    }

    /** Creates an instance and runs a self-test on it, because an application may supply any version of Bouncy Castle. */
    static FastEcdsa.Curve createAndTest() {
        KeyPair keys = Certificates.newKeyPair();
        ECPublicKey key = (ECPublicKey) keys.getPublic();
        BouncyCastleP256 curve = new BouncyCastleP256(key.getParams());
        byte[] message = {1};
        if (!curve.verifies(key, message, curve.sign((ECPrivateKey) keys.getPrivate(), message))) {
            throw new IllegalStateException("it rejects its own signature");
        }
        return curve;
    }

    @Override
    public boolean supports(ECKey key) {
        ECParameterSpec other = key.getParams();
        return other != null
                && curveParameters.getCurve().equals(other.getCurve())
                && curveParameters.getGenerator().equals(other.getGenerator())
                && curveParameters.getOrder().equals(other.getOrder());
    }

    @Override
    public byte[] sign(ECPrivateKey key, byte[] message) {
        ECDSASigner signer = new ECDSASigner();
        signer.init(true, new ParametersWithRandom(new ECPrivateKeyParameters(key.getS(), domain), random));
        BigInteger[] signature = signer.generateSignature(Sha256.create().digest(message));
        try {
            return StandardDSAEncoding.INSTANCE.encode(domain.getN(), signature[0], signature[1]);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public boolean verifies(ECPublicKey key, byte[] message, byte[] signature) {
        // The ASN.1 parser is recursive, so limiting the length also prevents a stack overflow.
        if (signature.length > SIGNATURE_BYTES_MAX) {
            return false;
        }
        try {
            BigInteger[] parts = StandardDSAEncoding.INSTANCE.decode(domain.getN(), signature);
            ECDSASigner verifier = new ECDSASigner();
            verifier.init(false, publicKeys.get(key.getW(), this::publicKey));
            return verifier.verifySignature(Sha256.create().digest(message), parts[0], parts[1]);
        } catch (IOException | RuntimeException e) {
            return false; // a malformed signature, or a point that is not on the curve
        }
    }

    private ECPublicKeyParameters publicKey(ECPoint point) {
        return new ECPublicKeyParameters(
                domain.getCurve().validatePoint(point.getAffineX(), point.getAffineY()), domain);
    }
}
