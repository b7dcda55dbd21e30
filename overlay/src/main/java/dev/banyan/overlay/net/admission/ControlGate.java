package dev.banyan.overlay.net.admission;

import java.time.Duration;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.apache.pekko.actor.setup.Setup;
import org.apache.pekko.remote.artery.tcp.SSLEngineProvider;
import scala.Option;

/**
 * Limits the unauthenticated connections of the control port, through a {@link PortGate}. Artery (Pekko's remoting) accepts no socket options,
 * so the gate is passed as a {@link Setup} of the ActorSystem and applies to the first port bound in that system, which
 * is Artery's, at startup. One instance serves one ActorSystem.
 */
public final class ControlGate extends Setup {
    private final PortGate gate;

    /**
     * Creates the gate.
     *
     * @param name the port's name in the log
     * @param tls whether Artery uses TLS; its engines must then come from {@link #reportingHandshakes}
     * @param timeout longest time from the acceptance of a connection to the end of its handshake
     */
    public ControlGate(String name, boolean tls, Duration timeout) {
        this.gate = new PortGate(name, tls ? PortGate.Handshake.TLS : PortGate.Handshake.ARTERY_FRAME, timeout);
    }

    PortGate gate() {
        return gate;
    }

    /** Returns a provider of the same engines that reports the handshakes of accepted connections to this gate. */
    public SSLEngineProvider reportingHandshakes(SSLEngineProvider engines) {
        return new SSLEngineProvider() {
            @Override
            public SSLEngine createServerSSLEngine(String hostname, int port) {
                SSLEngine engine = engines.createServerSSLEngine(hostname, port);
                gate.tellListener(new GatedListener.EngineCreated(engine));
                return engine;
            }

            @Override
            public Option<Throwable> verifyServerSession(String hostname, SSLSession session) {
                Option<Throwable> refusal = engines.verifyServerSession(hostname, session);
                if (refusal.isEmpty()) {
                    gate.tellListener(new GatedListener.SessionVerified(session));
                }
                return refusal;
            }

            @Override
            public SSLEngine createClientSSLEngine(String hostname, int port) {
                return engines.createClientSSLEngine(hostname, port);
            }

            @Override
            public Option<Throwable> verifyClientSession(String hostname, SSLSession session) {
                return engines.verifyClientSession(hostname, session);
            }
        };
    }
}
