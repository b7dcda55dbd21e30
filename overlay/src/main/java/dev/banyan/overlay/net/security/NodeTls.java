package dev.banyan.overlay.net.security;

import com.fasterxml.jackson.databind.util.ClassUtil;
import dev.banyan.tree.config.Section;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import java.net.Socket;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLException;
import org.apache.pekko.remote.artery.tcp.SSLEngineProvider;

/**
 * Mutual TLS 1.3 between the nodes of a cluster. Callers must check the peer's node name with {@link CertificateNames};
 * host names are not verified. The credentials can be replaced at run time. Open connections then continue, unless
 * {@link #trust} no longer accepts their peer. Thread-safe.
 */
public final class NodeTls implements AutoCloseable {
    /**
     * The expiry times of the credentials.
     *
     * @param own the earliest expiry among this node's certificate and its intermediate CAs
     * @param authority the expiry of the trusted CA that issued the chain; empty if no trusted CA did
     */
    public record Expiries(Expiry own, Optional<Expiry> authority) {
        Expiry earliest() {
            return authority.filter(ca -> ca.at().isBefore(own.at())).orElse(own);
        }
    }

    private final PeerTrust trust;
    private final Set<Runnable> watchers = ConcurrentHashMap.newKeySet();

    // Guarded by this, so that native contexts are not released while a handler is being created from them.
    private VerifiedTls current;
    private boolean closed;
    private volatile boolean servesControlChannel;

    private NodeTls(VerifiedTls first) {
        this.current = first;
        this.trust = new PeerTrust(first.credentials().trusted());
    }

    /** Returns a context in which only the server authenticates, for clients that have no certificate yet. */
    public static SslContext serverOnly(Signer server) throws SSLException {
        return JdkTls.serverOnly(server);
    }

    /**
     * Reads and tests the credentials.
     *
     * @param security the section {@code banyan.security}
     * @param node the name that the certificate must contain
     * @return empty if the settings have no credentials
     * @throws com.typesafe.config.ConfigException if other nodes would refuse the credentials
     */
    public static Optional<NodeTls> of(Section security, String node) {
        SecuritySettings settings = SecuritySettings.from(security);
        return settings.credentials().map(files -> new NodeTls(VerifiedTls.of(security, settings, files, node)));
    }

    /**
     * Replaces the credentials for new connections.
     *
     * @throws com.typesafe.config.ConfigException if the control channel cannot use them
     */
    void replace(VerifiedTls next) {
        if (servesControlChannel) {
            requireUsableForControlOrRelease(next);
        }
        VerifiedTls discarded;
        synchronized (this) {
            discarded = closed ? next : current;
            current = closed ? current : next;
        }
        discarded.linkContexts().release();
        trust.setTrusted(current().credentials().trusted());
        watchers.forEach(Runnable::run);
    }

    private static void requireUsableForControlOrRelease(VerifiedTls next) {
        try {
            next.credentials().jdkContexts();
        } catch (RuntimeException e) {
            next.linkContexts().release();
            throw e;
        }
    }

    /** Calls the watcher after each replacement of the credentials, until {@code until} completes. The watcher may block. */
    public void watch(Runnable watcher, CompletionStage<?> until) {
        watchers.add(watcher);
        var _ = until.whenComplete((_, _) -> watchers.remove(watcher));
    }

    /** The policy that decides which peers and signatures this node accepts. */
    public PeerTrust trust() {
        return trust;
    }

    /** This node's current key and certificates. */
    public Signer signer() {
        return current().credentials().signer();
    }

    /** Returns the message of a failed handshake's root cause, because the wrapping exceptions say little. */
    public static String rootCauseMessage(Throwable error) {
        Throwable cause = ClassUtil.getRootCause(error);
        return cause.getMessage() == null ? cause.toString() : cause.getMessage();
    }

    /** Creates the handler for an accepted connection, without a handshake timeout. */
    public synchronized SslHandler newServerHandler(ByteBufAllocator allocator) {
        return current.linkContexts().newServerHandler(allocator);
    }

    /** Creates the handler for a dialled connection, without a handshake timeout. */
    public synchronized SslHandler newClientHandler(ByteBufAllocator allocator) {
        return current.linkContexts().newClientHandler(allocator);
    }

    /** Returns the TLS provider for the control channel (Pekko remoting): the same credentials, with the JDK's TLS. */
    public SSLEngineProvider controlEngines() {
        servesControlChannel = true;
        current().credentials().jdkContexts(); // Throws now, not at the first connection, if they are unusable.
        return ControlTls.of(() -> current().credentials().jdkContexts(), trust);
    }

    /**
     * Performs a handshake with the control port of another node. Blocks for up to the socket's timeout on each read.
     *
     * @param socket connected to that port; closed by this call
     * @return why the two nodes do not accept each other's certificates; empty if they do, or if the handshake fails for another reason
     */
    public Optional<String> probeTrustFailure(Socket socket) {
        return TrustProbe.findTrustFailure(
                ((JdkSslContext) current().credentials().jdkContexts().dialling()).context(),
                socket,
                this::explainUntrustedCa);
    }

    /** Returns the explanation and the remedy if a handshake has failed because this node does not trust the CA of the node that it dialled. */
    public Optional<String> explainUntrustedCa(Throwable failure) {
        return UntrustedCa.isCauseOf(failure)
                ? Optional.of(UntrustedCa.explanation(current().credentials().trustedFile()))
                : Optional.empty();
    }

    private synchronized VerifiedTls current() {
        return current;
    }

    /** The state of the credentials' files just before they were read, for detecting later changes. */
    FileStamps stamps() {
        return current().stamps();
    }

    /** The earliest expiry of the current credentials. */
    public Expiry expiry() {
        return expiries().earliest();
    }

    /** The expiry times of the current credentials. */
    public Expiries expiries() {
        return current().expiries();
    }

    /** The display name of the TLS implementation that links use. */
    public String libraryName() {
        return current().provider() == SslProvider.JDK ? "the JDK" : OpenSsl.versionString();
    }

    /** Releases the native contexts. Open connections are not affected. */
    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            current.linkContexts().release();
        }
    }
}
