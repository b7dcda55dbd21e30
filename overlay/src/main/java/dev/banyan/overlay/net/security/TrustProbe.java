package dev.banyan.overlay.net.security;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.security.cert.CertificateException;
import java.util.Optional;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;

/** Finds out which of two nodes rejects the certificate of the other. */
final class TrustProbe {
    private static final String REJECTED_BY_PEER =
            "it rejects this node's certificate, whose CA must be in banyan.security.trusted there; it must not be revoked or restricted to the edge role";

    private TrustProbe() {}

    /** Performs a TLS handshake, and closes the socket. Returns why a certificate was rejected, if one was. */
    static Optional<String> findTrustFailure(
            SSLContext ownContext, Socket connected, Function<Throwable, Optional<String>> explainUntrustedCa) {
        boolean isPeerTrusted = false;
        try (connected;
                SSLSocket socket = (SSLSocket)
                        ownContext.getSocketFactory().createSocket(connected, null, connected.getPort(), true)) {
            socket.startHandshake();
            isPeerTrusted = true;
            // In TLS 1.3 the server checks the client's certificate after the client's handshake has returned.
            // The server (Pekko's Artery transport) sends no data, so the read times out if it accepts the certificate.
            return socket.getInputStream().read() < 0 ? Optional.of(REJECTED_BY_PEER) : Optional.empty();
        } catch (SSLException e) {
            if (isPeerTrusted) {
                return Optional.of(REJECTED_BY_PEER);
            }
            Optional<String> untrustedCa = explainUntrustedCa.apply(e);
            if (untrustedCa.isPresent()) {
                return untrustedCa;
            }
            return e.getCause() instanceof CertificateException
                    ? Optional.of(
                            "its certificate has expired or was issued by a CA that is not in banyan.security.trusted here ("
                                    + NodeTls.rootCauseMessage(e) + ")")
                    : Optional.empty();
        } catch (SocketException e) {
            // The server resets the connection if this node's certificate is valid, but revoked or restricted to the
            // edge role.
            return isPeerTrusted ? Optional.of(REJECTED_BY_PEER) : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
