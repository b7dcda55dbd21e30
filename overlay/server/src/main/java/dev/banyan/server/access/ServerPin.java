package dev.banyan.server.access;

import dev.banyan.overlay.net.security.CertificateNames;
import dev.banyan.overlay.net.security.Certificates;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The certificate pin in an access token, which identifies the servers to which a client may reveal the token.
 *
 * <p>With a node name, the server's chain must lead to a pinned key and its certificate must name that node. Other
 * members of the cluster therefore cannot pose as the node, and the pin survives certificate renewals. The host name is
 * irrelevant.
 *
 * <p>Without a node name, the operator has supplied the certificate. It must be valid for the dialled host. Its chain
 * must lead to a pinned key or, because public CAs change their chains, to a CA that the client already trusts.
 *
 * @param keyIds the hashes of the pinned public keys; see {@link Certificates#keyId}
 * @param node the node name; empty if there is none
 */
public record ServerPin(List<String> keyIds, String node) {
    public ServerPin {
        keyIds = List.copyOf(keyIds);
    }

    /**
     * Returns a client context that performs all checks, including that of the name, during the handshake.
     * Sockets and engines must be given the server's host name, which is checked if the pin has no node name.
     *
     * @param authorities the CAs to trust, besides those of the JVM, if the pin has no node name
     */
    public SSLContext clientContext(List<X509Certificate> authorities) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {new Verifier(this, authorities)}, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM does not support TLS", e);
        }
    }

    /** Adds the pin to the path validation of the JDK. */
    private static final class Verifier extends X509ExtendedTrustManager {
        private final ServerPin pin;
        private final List<X509Certificate> authorities;

        Verifier(ServerPin pin, List<X509Certificate> authorities) {
            this.pin = pin;
            this.authorities = List.copyOf(authorities);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            if (pin.node.isEmpty() && socket instanceof SSLSocket tls) {
                tls.setSSLParameters(withHostCheck(tls.getSSLParameters()));
                trustManagerFor(chain).checkServerTrusted(chain, type, socket);
            } else {
                checkServerTrusted(chain, type);
            }
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            if (pin.node.isEmpty()) {
                engine.setSSLParameters(withHostCheck(engine.getSSLParameters()));
                trustManagerFor(chain).checkServerTrusted(chain, type, engine);
            } else {
                checkServerTrusted(chain, type);
            }
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
            trustManagerFor(chain).checkServerTrusted(chain, type);
            if (pin.node.isEmpty() || !CertificateNames.of(chain[0]).contains(pin.node)) {
                throw new CertificateException("the server is not the node '" + pin.node + "' that issued the token");
            }
        }

        private static SSLParameters withHostCheck(SSLParameters parameters) {
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            return parameters;
        }

        private X509ExtendedTrustManager trustManagerFor(X509Certificate[] chain) throws CertificateException {
            List<X509Certificate> anchors = new ArrayList<>();
            for (X509Certificate certificate : chain) {
                if (pin.keyIds.contains(Certificates.keyId(certificate.getPublicKey()))) {
                    anchors.add(certificate);
                }
            }
            if (pin.node.isEmpty()) {
                anchors.addAll(authorities);
                anchors.addAll(List.of(Certificates.trustManager(null).getAcceptedIssuers()));
            }
            if (anchors.isEmpty()) {
                throw new CertificateException("the server's certificate does not match the token; a proxy may be"
                        + " intercepting TLS, or the node has another CA now and the token must be replaced");
            }
            return Certificates.trustManager(anchors);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
            throw new CertificateException("this context is for clients");
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            checkClientTrusted(chain, type);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            checkClientTrusted(chain, type);
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
