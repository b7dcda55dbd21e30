package dev.banyan.overlay.files.signing;

import dev.banyan.overlay.engine.bulk.transfer.TransferSignature;
import dev.banyan.overlay.net.security.Certificates;
import dev.banyan.overlay.net.security.NodeTls;
import dev.banyan.overlay.net.security.Proof;
import dev.banyan.overlay.net.security.Signer;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Consumer;

/** Signs a running transfer again when its source has moved to another CA, because recipients will stop trusting the former one. Thread-safe. */
final class SignatureRenewal implements Runnable {
    private final NodeTls tls;
    private final byte[] statement;
    private final Consumer<TransferSignature> publish;
    private TransferSignature lastSignature;

    /**
     * @param statement the bytes to sign. The expiry in them is not extended, because {@link ReplayGuard} prevents a
     *     replay only until the original expiry
     */
    SignatureRenewal(NodeTls tls, byte[] statement, TransferSignature first, Consumer<TransferSignature> publish) {
        this.tls = tls;
        this.statement = statement;
        this.lastSignature = first;
        this.publish = publish;
    }

    /** Publishes a new signature if one is needed. Blocks briefly. */
    @Override
    public synchronized void run() {
        Signer signer = tls.signer();
        if (hasMovedToOtherCa(signer.chain())) {
            lastSignature =
                    new TransferSignature(statement, signer.sign(statement).encode());
            publish.accept(lastSignature);
        }
    }

    private boolean hasMovedToOtherCa(List<X509Certificate> currentChain) {
        List<X509Certificate> formerChain;
        try {
            formerChain = Proof.decode(lastSignature.proof()).chain();
        } catch (IllegalArgumentException e) {
            return true; // Replace a damaged signature, which can come from a stored release.
        }
        return !formerChain.equals(currentChain)
                && tls.trust().trusted().stream()
                        .anyMatch(ca -> Certificates.isAnchored(currentChain, List.of(ca))
                                && !Certificates.isAnchored(formerChain, List.of(ca)));
    }
}
