package dev.banyan.server.access;

import dev.banyan.overlay.net.security.CertificateChain;
import dev.banyan.overlay.net.security.CertificateNames;
import dev.banyan.overlay.net.security.Certificates;
import dev.banyan.overlay.net.security.Signer;
import dev.banyan.server.identity.ca.CertificateAuthority;
import java.io.IOException;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The certificates of the remote port at one moment. Immutable.
 *
 * <p>If the operator supplies a certificate, all clients get it. Otherwise, if the port is advertised under the node's
 * name, a client that asks for that name (SNI) gets the node's certificate. That certificate cannot list further host
 * names, because the cluster would accept each as a node name. All other clients therefore get a certificate for the
 * advertised addresses, from a CA that only this port uses.
 */
public final class RemoteCertificates {
    private static final Duration LIFETIME = Duration.ofDays(30);

    private final Signer defaultSigner;
    private final Optional<Signer> nodeSigner;
    private final ServerPin pin;

    private RemoteCertificates(Signer defaultSigner, Optional<Signer> nodeSigner, String node) {
        this.defaultSigner = defaultSigner;
        this.nodeSigner = nodeSigner;
        this.pin = new ServerPin(
                authorities().stream()
                        .map(authority -> Certificates.keyId(authority.getPublicKey()))
                        .toList(),
                node);
    }

    /** A node's name, its key and certificates, and the CAs that it trusts. */
    public record NodeIdentity(String name, Signer signer, List<X509Certificate> trusted) {}

    /** Reads or creates the certificates. Blocks. The message of a failure names the file. */
    public static RemoteCertificates load(RemoteSettings settings, AccessDirectory directory, NodeIdentity node)
            throws IOException {
        if (settings.supplied().isPresent()) {
            return new RemoteCertificates(settings.supplied().get().read(), Optional.empty(), "");
        }
        CertificateAuthority authority = directory.authority(node.name());
        KeyPair keys = Certificates.newKeyPair();
        Instant now = Instant.now();
        X509Certificate issued = authority.issueForHosts(
                node.name(),
                settings.hosts(),
                keys.getPublic(),
                CertificateAuthority.validFrom(now, LIFETIME, List.of()),
                now.plus(LIFETIME));
        boolean isNodeNameAdvertised = settings.hosts().stream()
                .anyMatch(CertificateNames.of(node.signer().certificate())::contains);
        return new RemoteCertificates(
                new Signer(keys.getPrivate(), List.of(issued, authority.certificate())),
                isNodeNameAdvertised ? Optional.of(withAuthority(node)) : Optional.empty(),
                node.name());
    }

    /** Adds the CA to the node's chain. The server must send the CA, as an access token has only the CA's key hash. */
    private static Signer withAuthority(NodeIdentity node) {
        List<X509Certificate> all = new ArrayList<>(node.signer().chain());
        all.addAll(node.trusted());
        return new Signer(
                node.signer().key(),
                CertificateChain.of(node.signer().key(), all).orElseThrow());
    }

    /** Returns the key and chain for the host name that a client asked for; {@code host} is empty without SNI. */
    Signer forHost(String host) {
        return nodeSigner
                .filter(own -> CertificateNames.of(own.certificate()).contains(host))
                .orElse(defaultSigner);
    }

    /** Returns the last certificate of each chain, which standard clients must trust. */
    public List<X509Certificate> authorities() {
        return Stream.concat(Stream.of(defaultSigner), nodeSigner.stream())
                .map(signer -> signer.chain().getLast())
                .toList();
    }

    /** Returns the key hashes and node name that new access tokens contain, and by which clients verify this server. */
    public ServerPin pin() {
        return pin;
    }
}
