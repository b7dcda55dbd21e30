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
 * Mutual TLS 1.3 between the nodes of a cluster. Callers check the peer's node name with {@link CertificateNames}; host names are not verified. The
 * credentials can be replaced at run time. Open connections then continue, unless {@link #trust} no longer accepts their peer. Thread-safe.
 */
public final class NodeTls implements AutoCloseable {
    /**
     * Until when the credentials are good.
     *
     * @param own the first to expire among this node's certificate and those between it and its authority
     * @param authority that of the authority; empty if it is not known
     */
    public record Ends(Expiry own, Optional<Expiry> authority) {
        Expiry first() {
            return authority.filter(ca -> ca.at().isBefore(own.at())).orElse(own);
        }
    }

    private final PeerTrust trust;
    private final Set<Runnable> watchers = ConcurrentHashMap.newKeySet();

    // The lock is held for no longer than a connection takes to begin: native contexts must not be given back
    // meanwhile.
    private VerifiedTls present;
    private boolean closed;
    private volatile boolean hasControl;

    private NodeTls(VerifiedTls first) {
        this.present = first;
        this.trust = new PeerTrust(first.credentials().trusted());
    }

    /** Returns a context in which only the server authenticates, for clients that have no certificate yet. */
    public static SslContext serverOnly(Signer server) throws SSLException {
        return JdkTls.serverOnly(server);
    }

    /**
     * Reads and tries out the credentials.
     *
     * @param security the section {@code banyan.security}, whose keys errors name
     * @param node whom the certificate must name
     * @return empty if the settings have no credentials
     * @throws com.typesafe.config.ConfigException if other nodes would refuse them
     */
    public static Optional<NodeTls> of(Section security, String node) {
        SecuritySettings settings = SecuritySettings.from(security);
        return settings.credentials().map(files -> new NodeTls(VerifiedTls.of(security, settings, files, node)));
    }

    /**
     * From now on connections begin with these credentials.
     *
     * @throws com.typesafe.config.ConfigException if the control channel cannot use them
     */
    void replace(VerifiedTls next) {
        if (hasControl) {
            requireControl(next);
        }
        VerifiedTls former;
        synchronized (this) {
            former = closed ? next : present;
            present = closed ? present : next;
        }
        former.links().release();
        trust.trust(present().credentials().trusted());
        watchers.forEach(Runnable::run);
    }

    private static void requireControl(VerifiedTls next) {
        try {
            next.credentials().jdkContexts();
        } catch (RuntimeException e) {
            next.links().release();
            throw e;
        }
    }

    /** Calls a watcher after each replacement of the credentials, on a thread that may block, until a stage completes. */
    public void watch(Runnable watcher, CompletionStage<?> until) {
        watchers.add(watcher);
        var unused = until.whenComplete((result, failure) -> watchers.remove(watcher));
    }

    /** Which peers and signatures this node accepts. */
    public PeerTrust trust() {
        return trust;
    }

    /** This node's current key and certificates. */
    public Signer signer() {
        return present().credentials().signer();
    }

    /** The first cause of a failed handshake: what is around it says little. */
    public static String reason(Throwable error) {
        Throwable cause = ClassUtil.getRootCause(error);
        return cause.getMessage() == null ? cause.toString() : cause.getMessage();
    }

    /** For a connection that came in. Waits for its handshake for ever. */
    public synchronized SslHandler accepting(ByteBufAllocator allocator) {
        return present.links().accept(allocator);
    }

    /** For a connection to another node. Waits for its handshake for ever. */
    public synchronized SslHandler dialling(ByteBufAllocator allocator) {
        return present.links().dial(allocator);
    }

    /** For the control channel: by the same credentials, and by the JDK. */
    public SSLEngineProvider control() {
        hasControl = true;
        present().credentials().jdkContexts(); // Reports unusable credentials before the first connection.
        return ControlTls.of(() -> present().credentials().jdkContexts(), trust);
    }

    /**
     * Performs a handshake with the control port of another node. Blocks for up to the read timeout of the socket at each step.
     *
     * @param socket connected to that port; closed by this call
     * @return why the two nodes do not accept each other's certificates; empty if they do, or if the cause is another
     */
    public Optional<String> distrust(Socket socket) {
        return TrustProbe.distrust(
                ((JdkSslContext) present().credentials().jdkContexts().dialling()).context(),
                socket,
                this::foreignAuthority);
    }

    /** Returns the explanation and the remedy if a handshake has failed because this node does not trust the CA of the node that it dialled. */
    public Optional<String> foreignAuthority(Throwable failure) {
        return ForeignAuthority.isCauseOf(failure)
                ? Optional.of(
                        ForeignAuthority.explanation(present().credentials().trustedFile()))
                : Optional.empty();
    }

    private synchronized VerifiedTls present() {
        return present;
    }

    /** Of the files of the present credentials before they were read. */
    FileStamps marks() {
        return present().marks();
    }

    /** Until when the present credentials are valid. */
    public Expiry expiry() {
        return ends().first();
    }

    /** Until when the certificates are good. */
    public Ends ends() {
        return present().ends();
    }

    /** Whose implementation links use, for people. */
    public String library() {
        return present().provider() == SslProvider.JDK ? "the JDK" : OpenSsl.versionString();
    }

    /** Gives back what native code holds. Connections that are open stay so. */
    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            present.links().release();
        }
    }
}
