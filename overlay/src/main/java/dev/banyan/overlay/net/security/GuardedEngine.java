package dev.banyan.overlay.net.security;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;

/**
 * An {@link SSLEngine} that fails instead of passing data to or from a peer that is no longer trusted. It is needed because Pekko remoting
 * offers no way to close a connection, and does not verify a resumed session in every case. Used by one thread at a time.
 */
final class GuardedEngine extends SSLEngine {
    private final SSLEngine engine;
    private final PeerTrust trust;
    private long checkedTrustVersion = -1;

    GuardedEngine(SSLEngine engine, PeerTrust trust) {
        this.engine = engine;
        this.trust = trust;
    }

    @Override
    public SSLEngineResult wrap(ByteBuffer[] sources, int offset, int length, ByteBuffer destination)
            throws SSLException {
        SSLEngineResult result = engine.wrap(sources, offset, length, destination);
        if (result.bytesConsumed() > 0 && refusalReason().isPresent()) {
            destination.position(destination.position() - result.bytesProduced());
            throw closeAndCreateFailure();
        }
        return result;
    }

    @Override
    public SSLEngineResult unwrap(ByteBuffer source, ByteBuffer[] destinations, int offset, int length)
            throws SSLException {
        SSLEngineResult result = engine.unwrap(source, destinations, offset, length);
        if (result.bytesProduced() > 0 && refusalReason().isPresent()) {
            Stream.of(destinations).skip(offset).limit(length).forEach(ByteBuffer::clear);
            throw closeAndCreateFailure();
        }
        return result;
    }

    private Optional<String> refusalReason() {
        long version = trust.version();
        Optional<String> refusalReason =
                version == checkedTrustVersion ? Optional.empty() : ControlTls.refusal(trust, engine.getSession());
        if (refusalReason.isEmpty()) {
            checkedTrustVersion = version;
        }
        return refusalReason;
    }

    private SSLException closeAndCreateFailure() {
        SSLException failure = new SSLException(refusalReason().orElse("the peer is no longer accepted"));
        engine.closeOutbound();
        return failure;
    }

    @Override
    public Runnable getDelegatedTask() {
        return engine.getDelegatedTask();
    }

    @Override
    public void closeInbound() throws SSLException {
        engine.closeInbound();
    }

    @Override
    public boolean isInboundDone() {
        return engine.isInboundDone();
    }

    @Override
    public void closeOutbound() {
        engine.closeOutbound();
    }

    @Override
    public boolean isOutboundDone() {
        return engine.isOutboundDone();
    }

    @Override
    public String[] getSupportedCipherSuites() {
        return engine.getSupportedCipherSuites();
    }

    @Override
    public String[] getEnabledCipherSuites() {
        return engine.getEnabledCipherSuites();
    }

    @Override
    public void setEnabledCipherSuites(String[] suites) {
        engine.setEnabledCipherSuites(suites);
    }

    @Override
    public String[] getSupportedProtocols() {
        return engine.getSupportedProtocols();
    }

    @Override
    public String[] getEnabledProtocols() {
        return engine.getEnabledProtocols();
    }

    @Override
    public void setEnabledProtocols(String[] protocols) {
        engine.setEnabledProtocols(protocols);
    }

    @Override
    public SSLSession getSession() {
        return engine.getSession();
    }

    @Override
    public void beginHandshake() throws SSLException {
        engine.beginHandshake();
    }

    @Override
    public SSLEngineResult.HandshakeStatus getHandshakeStatus() {
        return engine.getHandshakeStatus();
    }

    @Override
    public void setUseClientMode(boolean mode) {
        engine.setUseClientMode(mode);
    }

    @Override
    public boolean getUseClientMode() {
        return engine.getUseClientMode();
    }

    @Override
    public void setNeedClientAuth(boolean need) {
        engine.setNeedClientAuth(need);
    }

    @Override
    public boolean getNeedClientAuth() {
        return engine.getNeedClientAuth();
    }

    @Override
    public void setWantClientAuth(boolean want) {
        engine.setWantClientAuth(want);
    }

    @Override
    public boolean getWantClientAuth() {
        return engine.getWantClientAuth();
    }

    @Override
    public void setEnableSessionCreation(boolean enabled) {
        engine.setEnableSessionCreation(enabled);
    }

    @Override
    public boolean getEnableSessionCreation() {
        return engine.getEnableSessionCreation();
    }
}
