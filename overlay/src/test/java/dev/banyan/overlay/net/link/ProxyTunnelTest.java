package dev.banyan.overlay.net.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.FreePorts;
import dev.banyan.overlay.net.link.TestLinks.Node;
import dev.banyan.overlay.net.link.TestLinks.Recorder;
import dev.banyan.overlay.net.link.frame.LinkKind;
import dev.banyan.overlay.net.link.frame.LinkReason;
import dev.banyan.overlay.net.proxy.MockProxy;
import dev.banyan.overlay.net.security.TestAuthority;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProxyTunnelTest {
    private static final LinkKind TREE = new LinkKind.Tree(17);

    @TempDir
    Path directory;

    private static String via(String address) {
        return "handshake-timeout = 1h, " + TestLinks.NO_PINGS + ", proxy = \"ann:hunter2@" + address + "\"\n";
    }

    private static Recorder dial(Node from, String address) {
        Recorder recorder = new Recorder();
        from.service.dial(DataAddress.parse(address), TestLinks.id("b"), "g", TREE, recorder);
        return recorder;
    }

    private static void assertFails(Recorder dialled, String proxy, String cause) {
        assertThat(dialled.end().reason()).isEqualTo(LinkReason.CONNECT_FAILED);
        assertThat(dialled.end().processGone()).isFalse();
        assertThat(dialled.end().cause())
                .contains("the proxy http://" + proxy, cause)
                .doesNotContain("hunter2");
    }

    @ParameterizedTest
    @CsvSource({"auto, auto, hub.invalid:443", "nio, jdk, [::1]:7360"})
    void carriesTlsToATargetThatOnlyTheProxyReaches(String transport, String library, String target) throws Exception {
        TestAuthority authority = new TestAuthority(directory, "ours");
        try (Node b = new Node("b", "handshake-timeout = 1h, " + TestLinks.NO_PINGS, authority.tls("b", library));
                MockProxy proxy = MockProxy.to(b.service.boundAddress().getPort(), "YW5uOmh1bnRlcjI=");
                Node a =
                        new Node("a", via(proxy.address()) + "transport = " + transport, authority.tls("a", library))) {
            Recorder dialled = dial(a, target);
            await().until(() -> !dialled.events.isEmpty());

            dialled.link().send(24, Unpooled.wrappedBuffer(new byte[100_000]));

            await().until(() -> !b.accepted.payloads.isEmpty());
            assertThat(b.accepted.payloads.get(0)).hasSize(100_000);
            assertThat(proxy.requests())
                    .singleElement()
                    .asString()
                    .startsWith("CONNECT " + target + " HTTP/1.1\r\nHost: " + target + "\r\n");
        }
    }

    @Test
    void dialsAListedHostDirectly() throws IOException {
        try (Node b = new Node("b", "");
                MockProxy proxy = MockProxy.responding("");
                Node a = new Node("a", via(proxy.address()) + "no-proxy = [\"127.0.0.0/8\"]")) {
            Recorder dialled = a.dial(b, TREE);

            await().until(() -> dialled.link != null);
            assertThat(proxy.requests()).isEmpty();
        }
    }

    static Stream<Arguments> failures() {
        return Stream.of(
                Arguments.of("rejected the user and password", "HTTP/1.1 407 hunter2 is wrong\r\n"),
                Arguments.of("allow CONNECT", "HTTP/1.1 403 Forbidden\r\n\r\n"),
                Arguments.of("cannot reach hub.invalid:443", "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 503\r\n\r\n"),
                Arguments.of("does not respond in HTTP", "SSH-2.0"),
                Arguments.of("does not respond in HTTP", "HTTP/1.1 OK\r\n"),
                Arguments.of("bytes of response headers", "HTTP/1.1 200 OK\r\n" + "A: b\r\n".repeat(3000)));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("failures")
    void aFailureOfTheProxyEndsTheDialAndFreesItsConnection(String cause, String response) throws IOException {
        try (MockProxy proxy = MockProxy.responding(response);
                Node a = new Node("a", via(proxy.address()) + "max-connections = 1")) {
            Recorder first = dial(a, "hub.invalid:443");
            assertFails(first, proxy.address(), cause);

            assertFails(dial(a, "hub.invalid:443"), proxy.address(), cause);
            assertThat(first.ends).hasSize(1);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"auto", "nio"})
    void aProxyThatIsDownDoesNotMeanThatThePeerIsGone(String transport) throws IOException {
        String address = "127.0.0.1:" + FreePorts.next();
        try (Node a = new Node("a", via(address) + "transport = " + transport)) {
            assertFails(dial(a, "hub.invalid:443"), address, "cannot be reached");
        }
    }

    @Test
    void aSilentProxyTimesOut() throws IOException {
        try (MockProxy proxy = MockProxy.responding("HTTP/1.1 200 OK\r\n");
                Node a = new Node("a", via(proxy.address()) + "handshake-timeout = 500ms")) {
            assertFails(dial(a, "hub.invalid:443"), proxy.address(), "; check");
        }
    }

    @Test
    void aProxyThatClosesTheConnectionEndsTheDial() throws Exception {
        try (MockProxy proxy = MockProxy.responding("");
                Node a = new Node("a", via(proxy.address()), new TestAuthority(directory, "ours").tls("a", "auto"))) {
            Recorder dialled = dial(a, "hub.invalid:443");
            await().until(() -> !proxy.requests().isEmpty());

            proxy.disconnect();

            assertFails(dialled, proxy.address(), "closed the connection");
        }
    }

    @Test
    void aNodeStopsWithoutWaitingForTheProxy() throws IOException {
        try (MockProxy proxy = MockProxy.responding("");
                Node a = new Node("a", via(proxy.address()) + "closeTimeout = 1h")) {
            Recorder dialled = dial(a, "hub.invalid:443");
            await().until(() -> !proxy.requests().isEmpty());

            a.service.close();

            assertThat(dialled.ends).singleElement().asString().contains("this node has stopped");
        }
    }

    @Test
    void aRestartOfTheProxyDoesNotMeanThatThePeerIsGone() throws IOException {
        try (Node b = new Node("b", TestLinks.NO_PINGS);
                MockProxy proxy = MockProxy.to(b.service.boundAddress().getPort());
                Node a = new Node("a", via(proxy.address()))) {
            Recorder dialled = dial(a, "hub.invalid:443");
            await().until(() -> dialled.link != null);

            proxy.disconnect();

            assertThat(dialled.end().reason()).isEqualTo(LinkReason.CONNECTION_LOST);
            assertThat(dialled.end().processGone()).isFalse();
        }
    }

    @Test
    void theByteCountsOfASocketExcludeTheConnectExchange() {
        ByteBuffer struct = ByteBuffer.allocate(TcpInfo.BYTES).order(ByteOrder.nativeOrder());
        struct.putLong(200, 1060).putLong(120, 1061).putLong(128, 540);

        TcpInfo info = new TcpInfo(struct, new ProxyTunnel.Opened("hub", 60, 40));

        assertThat(info.sentBytes()).isEqualTo(1000);
        assertThat(info.ackedBytes()).isEqualTo(1001);
        assertThat(info.receivedBytes()).isEqualTo(500);
    }
}
