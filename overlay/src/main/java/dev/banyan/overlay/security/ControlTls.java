package dev.banyan.overlay.security;

import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.apache.pekko.remote.artery.tcp.SSLEngineProvider;
import scala.Option;

/**
 * TLS of the control channel. Whoever has a certificate of a trusted authority may take part: who says what there is not bound to a
 * certificate, unlike on links.
 */
final class ControlTls implements SSLEngineProvider {
    private final Supplier<TlsContexts> contexts;

    private ControlTls(Supplier<TlsContexts> contexts) {
        this.contexts = contexts;
    }

    /**
     * Returns the interface type. If the caller converted to it, verifying the caller would load a class of Pekko Remote on edge nodes.
     *
     * @param contexts by the JDK; asked for each connection, since certificates are replaced while the node runs
     */
    static SSLEngineProvider of(Supplier<TlsContexts> contexts) {
        return new ControlTls(contexts);
    }

    @Override
    public SSLEngine createServerSSLEngine(String hostname, int port) {
        return contexts.get().accepting().newEngine(UnpooledByteBufAllocator.DEFAULT);
    }

    @Override
    public SSLEngine createClientSSLEngine(String hostname, int port) {
        return contexts.get().dialling().newEngine(UnpooledByteBufAllocator.DEFAULT);
    }

    @Override
    public Option<Throwable> verifyClientSession(String hostname, SSLSession session) {
        return Option.empty();
    }

    @Override
    public Option<Throwable> verifyServerSession(String hostname, SSLSession session) {
        return Option.empty();
    }
}
