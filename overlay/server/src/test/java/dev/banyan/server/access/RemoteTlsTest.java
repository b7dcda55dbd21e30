package dev.banyan.server.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.net.security.Certificates;
import dev.banyan.overlay.net.security.SecretFiles;
import dev.banyan.overlay.net.security.Signer;
import dev.banyan.server.access.RemoteCertificates.NodeIdentity;
import dev.banyan.server.identity.ca.CertificateAuthority;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RemoteTlsTest {
    private static final String NODE = "deployer.example.com";
    private static final String ALIAS = "deploy.example.com";
    private static final CertificateAuthority CLUSTER = authority();
    private static final RemoteSettings OWN = settings(Optional.empty());

    @TempDir
    Path root;

    private static RemoteSettings settings(Optional<RemoteSettings.CertificateFiles> supplied) {
        return new RemoteSettings(
                "0.0.0.0",
                7443,
                List.of(NODE + ":7443", ALIAS + ":443", "192.0.2.1:7443", "[2001:db8::1]:7443"),
                supplied,
                1 << 20);
    }

    private static CertificateAuthority authority() {
        return CertificateAuthority.create("test", Duration.ofDays(2), Instant.now());
    }

    private static Signer issue(CertificateAuthority authority, String name) throws IOException {
        KeyPair keys = Certificates.newKeyPair();
        return new Signer(
                keys.getPrivate(),
                authority.issue(
                        new CertificateAuthority.Subject(name, keys.getPublic(), false),
                        Instant.now().minusSeconds(60),
                        Instant.now().plus(Duration.ofDays(1))));
    }

    private static NodeIdentity member(String name) throws IOException {
        return new NodeIdentity(name, issue(CLUSTER, name), List.of(CLUSTER.certificate()));
    }

    private AccessDirectory directory(String node) {
        return AccessDirectory.in(root.resolve(node));
    }

    private RemoteTls server(RemoteSettings settings, NodeIdentity node) throws IOException {
        return new RemoteTls(settings, directory(node.name()), () -> node);
    }

    private RemoteCertificates certificates(RemoteSettings settings) throws IOException {
        return RemoteCertificates.load(settings, directory(NODE), member(NODE));
    }

    private RemoteSettings supplying(Signer signer) throws IOException {
        Path file = root.resolve("supplied.pem");
        SecretFiles.write(SecretFiles.Content.of(file, signer));
        return settings(Optional.of(new RemoteSettings.CertificateFiles(file, file)));
    }

    /** Returns the certificate that the client has accepted. */
    private static X509Certificate handshake(SSLContext context, String host, RemoteTls tls) throws SSLException {
        SSLEngine client = context.createSSLEngine(host, 7443);
        client.setUseClientMode(true);
        if (host.endsWith(".com")) {
            SSLParameters parameters = client.getSSLParameters();
            parameters.setServerNames(List.of(new SNIHostName(host)));
            client.setSSLParameters(parameters);
        }
        SSLEngine server = tls.newEngine();
        ByteBuffer up = ByteBuffer.allocate(1 << 16);
        ByteBuffer down = ByteBuffer.allocate(1 << 16);
        client.beginHandshake();
        for (int round = 0; round < 50 && client.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING; round++) {
            step(client, down, up);
            step(server, up, down);
        }
        return (X509Certificate) client.getSession().getPeerCertificates()[0];
    }

    private static void step(SSLEngine engine, ByteBuffer in, ByteBuffer out) throws SSLException {
        engine.unwrap(in.flip(), ByteBuffer.allocate(1 << 16));
        in.compact();
        Optional.ofNullable(engine.getDelegatedTask()).ifPresent(Runnable::run);
        engine.wrap(ByteBuffer.allocate(0), out);
    }

    @Test
    void aClientThatVerifiesHostNamesAcceptsEveryAdvertisedAddress() throws IOException {
        NodeIdentity node = member(NODE);
        RemoteTls server = server(OWN, node);
        SSLContext standard =
                new ServerPin(List.of(), "").clientContext(certificates(OWN).authorities());

        assertThat(handshake(standard, NODE, server)).isEqualTo(node.signer().certificate());
        for (String host : List.of(ALIAS, "192.0.2.1", "2001:db8::1")) {
            assertThat(handshake(standard, host, server))
                    .isNotEqualTo(node.signer().certificate());
        }
        assertThatThrownBy(() -> handshake(standard, "other.example.com", server))
                .isInstanceOf(SSLException.class);
    }

    @Test
    void aPinSurvivesTheRenewalOfTheNodesCertificateAndKey() throws IOException {
        ServerPin pin = certificates(OWN).pin();
        NodeIdentity[] node = {member(NODE)};
        RemoteTls server = new RemoteTls(OWN, directory(NODE), () -> node[0]);

        node[0] = member(NODE);
        server.refresh();

        assertThat(handshake(pin.clientContext(List.of()), NODE, server))
                .isEqualTo(node[0].signer().certificate());
        assertThat(handshake(pin.clientContext(List.of()), "tunnel.example.com", server))
                .isNotNull();
    }

    @Test
    void aPinRefusesAnotherMemberOfTheClusterEvenIfItIsNamedLikeTheHost() throws IOException {
        ServerPin pin = certificates(OWN).pin();
        RemoteTls other = server(OWN, member(ALIAS));

        assertThatThrownBy(() -> handshake(pin.clientContext(List.of()), ALIAS, other))
                .hasMessageContaining("is not the node");
        assertThatThrownBy(() -> handshake(pin.clientContext(List.of()), NODE, other))
                .hasMessageContaining("does not match");
    }

    @Test
    void aSuppliedCertificateMayBeRenewedByAnotherTrustedCa() throws IOException {
        Signer first = issue(authority(), ALIAS);
        RemoteSettings settings = supplying(first);
        ServerPin pin = certificates(settings).pin();
        RemoteTls server = server(settings, member(NODE));
        assertThat(handshake(pin.clientContext(List.of()), ALIAS, server)).isEqualTo(first.certificate());
        assertThatThrownBy(() -> handshake(pin.clientContext(List.of()), NODE, server))
                .isInstanceOf(SSLException.class);

        CertificateAuthority next = authority();
        Signer renewed = issue(next, ALIAS);
        supplying(renewed);
        server.refresh();

        assertThat(handshake(pin.clientContext(List.of(next.certificate())), ALIAS, server))
                .isEqualTo(renewed.certificate());
        assertThatThrownBy(() -> handshake(pin.clientContext(List.of()), ALIAS, server))
                .isInstanceOf(SSLException.class);
    }

    @Test
    void aDamagedRenewalLeavesThePreviousCertificateInUse() throws IOException {
        Signer first = issue(authority(), ALIAS);
        RemoteSettings settings = supplying(first);
        ServerPin pin = certificates(settings).pin();
        RemoteTls server = server(settings, member(NODE));

        Files.writeString(root.resolve("supplied.pem"), "");

        assertThatThrownBy(server::refresh).hasMessageContaining("supplied.pem");
        assertThat(handshake(pin.clientContext(List.of()), ALIAS, server)).isEqualTo(first.certificate());
    }
}
