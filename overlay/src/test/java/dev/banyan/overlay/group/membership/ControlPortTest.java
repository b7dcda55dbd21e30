package dev.banyan.overlay.group.membership;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.banyan.overlay.FreePorts;
import dev.banyan.overlay.group.membership.core.PortState;
import dev.banyan.overlay.net.security.NodeTls;
import dev.banyan.overlay.net.security.TestAuthority;
import io.netty.handler.ssl.JdkSslContext;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class ControlPortTest {
    @TempDir
    Path directory;

    @Test
    void tellsASilentListenerFromAClosedPort() throws IOException {
        int port = FreePorts.next();
        assertThat(ControlPort.checkPort("localhost:" + port)).isEqualTo(PortState.REFUSED);
        try (ServerSocket listener = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            assertThat(ControlPort.checkPort("localhost:" + listener.getLocalPort()))
                    .isEqualTo(PortState.OPEN);
        }
    }

    @Test
    void aTlsServerAcceptsTheClientHelloOfTheProbe() throws Exception {
        try (NodeTls other = new TestAuthority(directory, "ours").tls("b", "jdk");
                ServerSocket listener = ((JdkSslContext) NodeTls.serverOnly(other.signer()))
                        .context()
                        .getServerSocketFactory()
                        .createServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            FutureTask<Optional<String>> probe =
                    new FutureTask<>(() -> ControlPort.tlsMismatch("localhost:" + listener.getLocalPort(), false));
            new Thread(probe).start();

            try (SSLSocket socket = (SSLSocket) listener.accept()) {
                // The handshake fails because the probe hangs up, and not because of what it has sent.
                assertThat(catchThrowable(socket::startHandshake))
                        .hasMessageFindingMatch("terminated the handshake|reset|Broken pipe");
            }
            assertThat(probe.get()).hasValueSatisfying(text -> assertThat(text).contains("uses TLS and this node"));
        }
    }

    @Test
    void aNodeThatStopsDuringTheProbeHasNotRejectedTheCertificate() throws Exception {
        assertThat(distrustOfANodeThatStopsAfter(1)).isEmpty();
    }

    @Test
    void aNodeThatClosesEachConnectionAfterTheHandshakeRejectsTheCertificate() throws Exception {
        assertThat(distrustOfANodeThatStopsAfter(2))
                .hasValueSatisfying(reason -> assertThat(reason).contains("rejects this node's certificate"));
    }

    /** The node closes each connection as soon as its handshake is complete. */
    private Optional<String> distrustOfANodeThatStopsAfter(int handshakes) throws Exception {
        TestAuthority authority = new TestAuthority(directory, "ours");
        try (NodeTls own = authority.tls("a", "jdk");
                NodeTls other = authority.tls("b", "jdk");
                ServerSocket listener = ((JdkSslContext) NodeTls.serverOnly(other.signer()))
                        .context()
                        .getServerSocketFactory()
                        .createServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            FutureTask<Boolean> node = new FutureTask<>(() -> {
                for (int i = 1; i <= handshakes; i++) {
                    try (SSLSocket socket = (SSLSocket) listener.accept()) {
                        socket.startHandshake();
                        if (i == handshakes) {
                            listener.close();
                        }
                    }
                }
                return true;
            });
            new Thread(node).start();
            Optional<String> distrust =
                    ControlPort.certificateRejection("localhost:" + listener.getLocalPort(), own::probeTrustFailure);
            assertThat(node).succeedsWithin(SOON);
            return distrust;
        }
    }
}
