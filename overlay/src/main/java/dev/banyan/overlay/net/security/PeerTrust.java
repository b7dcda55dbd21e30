package dev.banyan.overlay.net.security;

import java.security.cert.X509Certificate;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import javax.net.ssl.SSLSession;

/** Decides which certificates and signatures a node accepts, from its trusted CAs and the known revocations. Thread-safe. */
public final class PeerTrust {
    /** Why a peer is refused: its certificate is revoked, or else it is missing or from an untrusted CA. */
    public record Refusal(boolean revoked, String text) {}

    /**
     * @param wasCaRemoved whether a CA was ever removed; until then, a completed handshake proves that a chain leads to a trusted CA
     * @param anchored a cache of the certificates whose chains are known to lead to a trusted CA
     */
    private record Authorities(
            List<X509Certificate> trusted, boolean wasCaRemoved, BoundedCache<X509Certificate, Boolean> anchored) {}

    private final Map<String, List<Revocation>> revocations = new ConcurrentHashMap<>();
    private final AtomicLong version = new AtomicLong();
    private final Set<Runnable> temporaryListeners = ConcurrentHashMap.newKeySet();
    private volatile Authorities authorities;
    private volatile Runnable listener = () -> {};

    /** Trusts these CAs, and knows no revocation. */
    public PeerTrust(List<X509Certificate> trusted) {
        this.authorities = new Authorities(trusted, false, new BoundedCache<>());
    }

    /** Sets the listener that is called, on any thread, when open connections must be checked again. It must not block. */
    public void onTrustReduced(Runnable recheck) {
        listener = recheck;
    }

    /** Adds a listener that is called like that of {@link #onTrustReduced}, until {@code until} completes. */
    public void watch(Runnable temporaryListener, CompletionStage<?> until) {
        temporaryListeners.add(temporaryListener);
        var _ = until.whenComplete((_, _) -> temporaryListeners.remove(temporaryListener));
    }

    /** A counter that increases whenever a revocation is added or a trusted CA is removed. */
    long version() {
        return version.get();
    }

    /** The trusted CAs. */
    public List<X509Certificate> trusted() {
        return authorities.trusted();
    }

    synchronized void setTrusted(List<X509Certificate> next) {
        boolean removesCa = !next.containsAll(authorities.trusted());
        authorities = new Authorities(next, removesCa || authorities.wasCaRemoved(), new BoundedCache<>());
        if (removesCa) {
            notifyTrustReduced();
        }
    }

    /** Adds a revocation whose signature has been verified. */
    public void revoke(Revocation revocation) {
        revocations.merge(
                revocation.name(),
                List.of(revocation),
                (known, added) ->
                        Stream.concat(known.stream(), added.stream()).distinct().toList());
        notifyTrustReduced();
    }

    private void notifyTrustReduced() {
        version.incrementAndGet();
        listener.run();
        temporaryListeners.forEach(Runnable::run);
    }

    /** All revocations, oldest first. */
    public List<Revocation> revocations() {
        return revocations.values().stream()
                .flatMap(List::stream)
                .sorted(Comparator.comparing(Revocation::at))
                .toList();
    }

    /** The number of node names that have at least one revocation. */
    public int revokedNameCount() {
        return revocations.size();
    }

    /** The revocations of the certificates of the node with this name. */
    public List<Revocation> revocationsOf(String node) {
        return revocations.getOrDefault(CertificateNames.normalized(node), List.of());
    }

    /** The revocations that apply to a certificate. */
    public List<Revocation> revocationsCovering(X509Certificate certificate) {
        return revocations.isEmpty()
                ? List.of()
                : CertificateNames.of(certificate).stream()
                        .flatMap(name -> revocationsOf(name).stream())
                        .filter(revocation -> revocation.covers(certificate))
                        .toList();
    }

    /** Returns any reason to refuse the peer now; an old or resumed TLS handshake does not reflect current trust. */
    public Optional<Refusal> refusal(SSLSession session) {
        List<X509Certificate> chain = Certificates.ofPeer(session);
        if (chain.isEmpty()) {
            return Optional.of(new Refusal(false, "the peer has presented no certificate"));
        }
        Optional<Refusal> revoked = revocationsCovering(chain.getFirst()).stream()
                .findFirst()
                .map(revocation -> new Refusal(
                        true,
                        "the certificate of " + revocation.name() + " was revoked at "
                                + revocation.at().truncatedTo(ChronoUnit.SECONDS)
                                + (revocation.replaced() ? ", when another machine joined under that name" : "")));
        if (revoked.isPresent() || !authorities.wasCaRemoved() || isAnchored(chain)) {
            return revoked;
        }
        return Optional.of(new Refusal(
                false,
                "the CA of " + CertificateNames.of(chain.getFirst()) + " is no longer in banyan.security.trusted"));
    }

    /** Whether the proof is a signature of the statement, certified by a trusted CA. Ignores expiry and revocation. */
    public boolean verifies(Proof proof, byte[] statement) {
        return proof.isSignatureOf(statement) && isAnchored(proof.chain());
    }

    /** Whether a chain leads to a trusted CA. Checks neither expiry nor revocation. */
    public boolean isAnchored(List<X509Certificate> chain) {
        Authorities current = authorities;
        if (current.anchored().find(chain.getFirst()).isPresent()) {
            return true;
        }
        boolean anchored = Certificates.isAnchored(chain, current.trusted());
        if (anchored) {
            current.anchored().put(chain.getFirst(), true);
        }
        return anchored;
    }
}
