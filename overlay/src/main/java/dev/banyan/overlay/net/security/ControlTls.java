package dev.banyan.overlay.net.security;

import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.apache.pekko.remote.artery.tcp.SSLEngineProvider;
import scala.Option;

/** Provides TLS for the control channel (Pekko remoting). Accepts any core node's valid certificate, without checking the peer's name. */
final class ControlTls implements SSLEngineProvider {
    private final Supplier<TlsContexts> contexts;

    private final PeerTrust trust;

    private ControlTls(Supplier<TlsContexts> contexts, PeerTrust trust) {
        this.trust = trust;
        this.contexts = contexts;
    }

    /**
     * Creates the provider. The return type is the interface, because an upcast in the calling class would make the
     * JVM's bytecode verifier load Pekko Remote, even on edge nodes, which do not use it.
     *
     * @param contexts supplies the TLS contexts (JDK provider); called for each connection, since certificates are
     *     replaced while the node runs
     */
    static SSLEngineProvider of(Supplier<TlsContexts> contexts, PeerTrust trust) {
        return new ControlTls(contexts, trust);
    }

    @Override
    public SSLEngine createServerSSLEngine(String hostname, int port) {
        return new GuardedEngine(contexts.get().accepting().newEngine(UnpooledByteBufAllocator.DEFAULT), trust);
    }

    @Override
    public SSLEngine createClientSSLEngine(String hostname, int port) {
        return new GuardedEngine(contexts.get().dialling().newEngine(UnpooledByteBufAllocator.DEFAULT), trust);
    }

    @Override
    public Option<Throwable> verifyClientSession(String hostname, SSLSession session) {
        return verify(session);
    }

    @Override
    public Option<Throwable> verifyServerSession(String hostname, SSLSession session) {
        return verify(session);
    }

    private Option<Throwable> verify(SSLSession session) {
        return refusal(trust, session)
                .map(text -> Option.<Throwable>apply(new SSLPeerUnverifiedException(text)))
                .orElseGet(Option::empty);
    }

    /** Returns why the peer of a session may not use the control channel; empty if it may. */
    static Optional<String> refusal(PeerTrust trust, SSLSession session) {
        return trust.refusal(session)
                .map(PeerTrust.Refusal::text)
                .or(() -> Optional.of(Certificates.ofPeer(session).getFirst())
                        .filter(Certificates::isEdge)
                        .map(edge -> CertificateNames.of(edge)
                                + " has the certificate of an edge node, which cannot join the core"));
    }
}
