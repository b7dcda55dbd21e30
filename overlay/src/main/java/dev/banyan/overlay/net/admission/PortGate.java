package dev.banyan.overlay.net.admission;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.io.Inet;
import org.jspecify.annotations.Nullable;

/**
 * Limits the number and lifetime of unauthenticated connections on one port that Pekko binds. Pass it as a socket option of the binding,
 * in an ActorSystem whose TCP manager has a {@link GateMailbox}. Thread-safe; one instance serves one binding.
 */
public final class PortGate extends Inet.AbstractSocketOption {
    /** The event that ends the handshake of a connection. */
    enum Handshake {
        /** The first complete Artery frame. Without TLS there is nothing to authenticate. */
        ARTERY_FRAME,
        /** The TLS handshake, which verifies the peer's certificate. */
        TLS,
        /** An HTTP request with valid credentials. */
        HTTP_REQUEST
    }

    private final String name;
    private final Handshake handshake;
    private final Duration timeout;
    private final Map<InetSocketAddress, CompletionStage<?>> idleAllowedUntil = new ConcurrentHashMap<>();
    /** For each open connection, whether its credentials have been revoked. */
    private final Map<InetSocketAddress, BooleanSupplier> revocationChecks = new ConcurrentHashMap<>();

    private volatile @Nullable ActorRef listener;
    private volatile boolean timeoutsSuspended;

    PortGate(String name, Handshake handshake, Duration timeout) {
        this.name = name;
        this.handshake = handshake;
        this.timeout = timeout;
    }

    /**
     * Creates the gate of an HTTP server, which must call {@link #onRequest} and {@link #markAuthenticated}.
     *
     * @param name the port's name in the log
     * @param timeout longest time to the next request of an unauthenticated connection, and longest silence of any
     *     connection
     */
    public static PortGate forHttp(String name, Duration timeout) {
        return new PortGate(name, Handshake.HTTP_REQUEST, timeout);
    }

    /**
     * Call for each request. Clears the revocation check, and restarts the timeout of an unauthenticated connection,
     * which can still be evicted.
     */
    public void onRequest(InetSocketAddress peer) {
        setRevocationCheck(peer, () -> false);
        tellListener(new GatedListener.RequestReceived(peer));
    }

    /** Exempts this peer's connection from the limit and the timeout for unauthenticated connections. */
    public void markAuthenticated(InetSocketAddress peer) {
        tellListener(new GatedListener.Authenticated(peer));
    }

    /** As {@link #markAuthenticated}, unless this method has exempted {@code quota} open connections already. */
    public void markAuthenticatedUpToQuota(InetSocketAddress peer, int quota) {
        tellListener(new GatedListener.AuthenticatedUpToQuota(peer, quota));
    }

    /** Lets this connection be silent until {@code response} completes. If unauthenticated, it still times out. */
    public void allowIdleUntil(InetSocketAddress peer, CompletionStage<?> response) {
        idleAllowedUntil.put(peer, response);
        response.whenComplete((_, _) -> idleAllowedUntil.remove(peer, response));
    }

    /**
     * Sets the test for revoked credentials. A connection whose writes are back-pressured is normally exempt from the
     * idle timeout, but not while this test is true.
     */
    public void setRevocationCheck(InetSocketAddress peer, BooleanSupplier isRevoked) {
        revocationChecks.replace(peer, isRevoked);
    }

    void connectionOpened(InetSocketAddress peer) {
        revocationChecks.put(peer, () -> false);
    }

    void connectionClosed(InetSocketAddress peer) {
        revocationChecks.remove(peer);
    }

    boolean isRevoked(InetSocketAddress peer) {
        return revocationChecks.getOrDefault(peer, () -> false).getAsBoolean();
    }

    /** Suspends or resumes all timeouts. Suspend them while the server cannot read requests, as when it is loading. */
    public void setTimeoutsSuspended(boolean isSuspended) {
        timeoutsSuspended = isSuspended;
    }

    boolean areTimeoutsSuspended() {
        return timeoutsSuspended;
    }

    boolean isIdleAllowed(InetSocketAddress peer) {
        return timeoutsSuspended || idleAllowedUntil.containsKey(peer);
    }

    String name() {
        return name;
    }

    Handshake handshake() {
        return handshake;
    }

    Duration timeout() {
        return timeout;
    }

    boolean isAttached() {
        return listener != null;
    }

    void attach(ActorRef actor) {
        listener = actor;
    }

    void tellListener(Object message) {
        ActorRef actor = listener;
        if (actor != null) {
            actor.tell(message, ActorRef.noSender());
        }
    }
}
