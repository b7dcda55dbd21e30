package dev.banyan.overlay.files.signing;

import dev.banyan.overlay.engine.bulk.AuthenticityCheck;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferSignature;
import dev.banyan.overlay.group.Callbacks;
import dev.banyan.overlay.net.security.CertificateNames;
import dev.banyan.overlay.net.security.NodeTls;
import dev.banyan.overlay.net.security.PeerTrust;
import dev.banyan.overlay.net.security.Proof;
import dev.banyan.overlay.net.security.Signer;
import dev.banyan.tree.config.Durations;
import dev.banyan.tree.config.Names;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Signs this node's transfers, and decides which transfers from other nodes it accepts. Thread-safe. */
public final class SourcePolicy {

    private static final Logger LOG = LoggerFactory.getLogger(SourcePolicy.class);

    /** A signature is accepted this long after its certificate expires, as a transfer or offer may span a renewal. */
    private static final Duration EXPIRY_GRACE = Duration.ofDays(1);

    private final SourceSettings settings;
    private final String cluster;
    private final Optional<NodeTls> tls;
    private final ReplayGuard replayGuard;
    private final InstantSource clock;

    /**
     * @param tls empty if this node neither signs nor verifies
     * @param directory stores the state of {@link ReplayGuard}; empty to keep that state in memory
     */
    public SourcePolicy(
            SourceSettings settings,
            String cluster,
            Optional<NodeTls> tls,
            Optional<Path> directory,
            InstantSource clock) {
        this.settings = settings;
        this.cluster = cluster;
        this.tls = tls;
        this.replayGuard = new ReplayGuard(directory, clock);
        this.clock = clock;
    }

    private static boolean needsSignature(TransferHeader header) {
        return !header.isOpen() && header.kind().sendsChunks();
    }

    /** Signs a transfer of this node; empty without certificates, and for downloads and dry runs. Takes about a millisecond. */
    public Optional<TransferSignature> sign(String group, TransferHeader finalHeader, byte[] digest) {
        return tls.filter(_ -> needsSignature(finalHeader)).map(ownTls -> {
            Signer signer = ownTls.signer();
            byte[] statement = statement(group, finalHeader, digest, signer);
            return new TransferSignature(statement, signer.sign(statement).encode());
        });
    }

    private byte[] statement(String group, TransferHeader finalHeader, byte[] digest, Signer signer) {
        return TransferStatement.of(
                        cluster,
                        group,
                        finalHeader,
                        digest,
                        signer.certificate().getNotAfter().toInstant())
                .encode();
    }

    /**
     * The parts of an outgoing transfer that {@link #keepSigned} needs.
     *
     * @param originalSignature present if this node is passing on a stored version that arrived signed
     * @param publish sends a signature to the recipients; called on any thread
     * @param ended completes when the transfer needs no further signature
     */
    public record Outgoing(
            Optional<TransferSignature> originalSignature,
            Consumer<TransferSignature> publish,
            CompletionStage<?> ended) {}

    /** Publishes the signature of a transfer of this node, and a new signature whenever this node moves to another CA. */
    public void keepSigned(String group, TransferHeader finalHeader, byte[] digest, Outgoing transfer) {
        Optional<TransferSignature> first = transfer.originalSignature().or(() -> sign(group, finalHeader, digest));
        first.ifPresent(transfer.publish());
        if (first.isPresent()
                && tls.isPresent()
                && transfer.originalSignature()
                        .filter(stored -> !mayRenew(stored, tls.get().trust()))
                        .isEmpty()) {
            NodeTls ownTls = tls.get();
            byte[] statement = transfer.originalSignature().isPresent()
                    ? statement(group, finalHeader, digest, ownTls.signer())
                    : first.get().statement();
            SignatureRenewal renewal = new SignatureRenewal(ownTls, statement, first.get(), transfer.publish());
            ownTls.watch(renewal, transfer.ended());
            Callbacks.POOL.execute(renewal);
        }
    }

    /** Whether this node may sign a stored version again. It must not vouch for a version whose signer has been revoked. */
    private static boolean mayRenew(TransferSignature stored, PeerTrust trust) {
        try {
            return trust.revocationsCovering(Proof.decode(stored.proof()).signer())
                    .isEmpty();
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** The reason why this node refuses a file, release, rollback or dry run from the header's source; empty if that source may send. */
    public Optional<String> refusal(TransferHeader header) {
        String source = header.source().name();
        return settings.from().contains(source)
                ? Optional.empty()
                : Optional.of("refused: " + source + " may not send to this node; send from a deployer, or add "
                        + source + " to banyan.receive.from on this node");
    }

    /**
     * Returns the verification of a transfer that this node stores; empty if it needs none.
     *
     * @param isRepeat whether the transfer is known to have taken effect earlier
     */
    public Optional<Verification> verification(String group, TransferHeader header, BooleanSupplier isRepeat) {
        return tls.isPresent() && needsSignature(header)
                ? Optional.of(new Verification(group, header, isRepeat))
                : Optional.empty();
    }

    private record Accepted(TransferSignature signature, ReplayGuard.Verified verified) {}

    /** The verification of one transfer. */
    public final class Verification implements AuthenticityCheck {
        private final String group;
        private final TransferHeader header;
        private final BooleanSupplier isRepeat;
        private final Set<TransferSignature> signatures = new CopyOnWriteArraySet<>();
        private final CompletableFuture<Boolean> readyToVerify = new CompletableFuture<>();
        private volatile boolean isAwaited;
        private volatile Optional<TransferSignature> releaseSignature = Optional.empty();
        private volatile boolean isVerified;

        private Verification(String group, TransferHeader header, BooleanSupplier isRepeat) {
            this.group = group;
            this.header = header;
            this.isRepeat = isRepeat;
        }

        /** Adds a signature that has arrived; the caller passes at most {@link TransferSignature#PER_TRANSFER_MAX} different ones. */
        public void addSignature(TransferSignature received) {
            if (signatures.add(received) && isAwaited && !isFromUntrustedCa(received)) {
                readyToVerify.complete(true);
            }
        }

        /** An untrusted CA's signature does not complete {@link #whenReady}, because a renewed one may still arrive. */
        private boolean isFromUntrustedCa(TransferSignature signature) {
            try {
                return !tls.orElseThrow()
                        .trust()
                        .isAnchored(Proof.decode(signature.proof()).chain());
            } catch (IllegalArgumentException e) {
                return false;
            }
        }

        /** Whether {@link #commitIfAuthentic} has found the signature valid. */
        public boolean isVerified() {
            return isVerified;
        }

        /** The verified signature of the release that brought this content; empty before {@link #commitIfAuthentic}, and for other kinds. */
        public Optional<TransferSignature> releaseSignature() {
            return releaseSignature;
        }

        @Override
        public CompletableFuture<?> whenReady() {
            isAwaited = true;
            if (!signatures.stream().allMatch(this::isFromUntrustedCa)) {
                readyToVerify.complete(true);
            }
            return readyToVerify.completeOnTimeout(
                    false, settings.signatureTimeout().toMillis(), TimeUnit.MILLISECONDS);
        }

        /**
         * Verifies the signature of a rollback, which has no content. Call after {@link #whenReady} has completed.
         * Blocks briefly.
         */
        public boolean isRollbackAuthentic() {
            try {
                verify(header, new byte[0]);
                return true;
            } catch (StoreException e) {
                return false;
            }
        }

        @Override
        public void commitIfAuthentic(TransferHeader finalHeader, byte[] digest, CommitAction step)
                throws StoreException {
            Accepted accepted;
            try {
                accepted = verify(finalHeader, digest);
            } catch (StoreException e) {
                LOG.warn("{} ({}): {}", header.fileName(), header.id(), e.getMessage());
                throw e;
            }
            isVerified = true;
            ReplayGuard.Verified verified = accepted.verified();
            releaseSignature = Optional.of(accepted.signature())
                    .filter(_ -> verified.statement().isRelease());
            if (header.kind().isSupply()) {
                step.run();
            } else {
                replayGuard.runUnlessReplay(
                        verified,
                        tls.orElseThrow().trust(),
                        header.kind().isDirectory() || isRepeat.getAsBoolean(),
                        step);
            }
        }

        /** Returns a valid signature. If none is valid, throws the first failure; trusted CAs' signatures go first. */
        private Accepted verify(TransferHeader finalHeader, byte[] digest) throws StoreException {
            List<StoreException> failures = new ArrayList<>();
            for (TransferSignature signature : signatures.stream()
                    .sorted(Comparator.comparing(this::isFromUntrustedCa))
                    .toList()) {
                try {
                    return new Accepted(signature, verify(signature, finalHeader, digest));
                } catch (StoreException e) {
                    failures.add(e);
                }
            }
            if (!failures.isEmpty()) {
                throw failures.getFirst();
            }
            throw rejected("no signature arrived within " + Durations.format(settings.signatureTimeout()) + "; "
                    + header.source().name()
                    + " has not signed it, or a relay withholds the signature");
        }

        private ReplayGuard.Verified verify(TransferSignature received, TransferHeader finalHeader, byte[] digest)
                throws StoreException {
            TransferStatement signed;
            Proof proof;
            try {
                signed = TransferStatement.decode(received.statement());
                proof = Proof.decode(received.proof());
            } catch (IllegalArgumentException e) {
                throw rejected("its signature is malformed");
            }
            String source = signed.id().source();
            requireSigner(source, proof, received.statement());
            Instant expiry = Collections.min(List.of(Instant.ofEpochMilli(signed.validUntilMillis()), proof.expiry()));
            TransferStatement actual = TransferStatement.of(cluster, group, finalHeader, digest, expiry);
            Instant acceptedUntil = expiry.plus(EXPIRY_GRACE);
            boolean isSupply = header.kind().isSupply();
            // A supplied copy of a stored version may carry its original release's signature, even an expired one.
            if (!isSupply || !signed.isReleaseOf(actual)) {
                Optional<String> difference = signed.firstDifference(actual);
                if (difference.isPresent()) {
                    throw rejected("its " + difference.get() + " differs from what " + source
                            + " has signed; a relay has altered it");
                }
                if (clock.instant().isAfter(acceptedUntil)) {
                    throw rejected("it was signed with a certificate of " + source + " that expired at " + expiry
                            + "; it is a replay, or this node's clock is wrong");
                }
            }
            if (isSupply && !settings.allowsVersionsOf(source)) {
                throw rejected(
                        "the version is signed only by " + source + ", which banyan.receive does not allow to send it");
            }
            return new ReplayGuard.Verified(signed, proof.signer(), acceptedUntil);
        }

        private void requireSigner(String source, Proof proof, byte[] statement) throws StoreException {
            PeerTrust trust = tls.orElseThrow().trust();
            if (!trust.verifies(proof, statement)) {
                throw rejected("its signature is invalid, or from a CA that this node does not trust");
            }
            Set<String> names = CertificateNames.of(proof.signer());
            if (!names.contains(source) || !Names.NODE.matcher(source).matches()) {
                throw rejected("it claims to come from " + source + ", but was signed by " + names);
            }
            if (!trust.revocationsCovering(proof.signer()).isEmpty()) {
                throw rejected("the certificate of " + source + " has been revoked");
            }
        }
    }

    private static StoreException rejected(String reason) {
        return StoreException.nameRefused("rejected: " + reason);
    }
}
