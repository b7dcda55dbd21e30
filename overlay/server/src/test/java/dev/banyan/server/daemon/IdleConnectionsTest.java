package dev.banyan.server.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.net.admission.PendingConnections;
import dev.banyan.overlay.net.link.DataAddress;
import dev.banyan.overlay.net.security.TestAuthority;
import dev.banyan.overlay.node.Nodes;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Connections that never finish a handshake are bounded in number and time, and keep no peer out. */
@Tag("long")
class IdleConnectionsTest {
    private static final int FLOOD = 2 * PendingConnections.LIMIT;

    private final List<SocketChannel> sockets = new ArrayList<>();

    @TempDir
    Path directory;

    @AfterEach
    void closeSockets() throws IOException {
        for (SocketChannel socket : sockets) {
            socket.close();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPeerJoinsWhileTheyFillThePorts(boolean tls) throws Exception {
        TestAuthority authority = new TestAuthority(directory, "ours");
        try (Nodes nodes = new Nodes(directory)) {
            nodes.start("a", with(tls ? authority.issue("a") : Map.of()));
            flood(nodes.node("a").controlAddress(), FLOOD, new byte[0]);
            flood(nodes.node("a").dataAddress(), FLOOD, new byte[0]);
            await().until(() -> openCount() == 2 * PendingConnections.LIMIT);

            nodes.start("b", with(tls ? authority.issue("b") : Map.of()));

            assertThat(nodes.party("main").parents()).containsEntry("b", "a");
        }
    }

    @Test
    void theControlPortClosesThemInTime() throws Exception {
        Map<String, Object> security = new TestAuthority(directory, "ours").issue("a");
        try (Nodes nodes = new Nodes(directory)) {
            nodes.start("a", settings -> with(security).apply(settings).with("banyan.link.handshake-timeout", "100ms"));
            flood(nodes.node("a").controlAddress(), 2, new byte[0]);
            flood(nodes.node("a").controlAddress(), 2, new byte[] {0x16, 3, 3});

            await().until(() -> openCount() == 0);
        }
    }

    @Test
    void theAdminPortClosesThemAndKeepsAnAuthenticatedConnection() throws Exception {
        OverlaySettings settings = Nodes.settings("a").with("banyan.state-directory", directory);
        try (StandaloneNode node = StandaloneNode.start(settings)) {
            String address =
                    Files.readString(directory.resolve("admin.address")).strip();
            String request = "GET /v1/limits HTTP/1.1\r\nHost: web-1\r\nAuthorization: Bearer "
                    + Files.readString(directory.resolve("admin.token")).strip() + "\r\n\r\n";
            flood(address, 1, request.getBytes(StandardCharsets.US_ASCII));
            SocketChannel known = sockets.get(0);
            await().until(() -> known.read(ByteBuffer.allocate(1)) > 0);

            flood(address, FLOOD, "GET /health HT".getBytes(StandardCharsets.US_ASCII));

            await().until(() -> openCount() == PendingConnections.LIMIT + 1);
            assertThat(isOpen(known)).isTrue();
            assertThat(URI.create("http://" + address + "/health")
                            .toURL()
                            .openConnection()
                            .getHeaderField(0))
                    .startsWith("HTTP/1.1 ");
        }
    }

    @Test
    void theReadOnlyTokenCannotOccupyAllAdminConnections() throws Exception {
        String token = "0123456789abcdef".repeat(4);
        Path tokenFile = Files.writeString(Files.createTempFile(directory, "read", ".token"), token);
        OverlaySettings settings = Nodes.settings("a")
                .with("banyan.state-directory", directory)
                .with("banyan.admin.read-token-file", tokenFile)
                .with("banyan.admin.subscriber-limit", 1)
                // No connection may become free by its idle timeout.
                .with("banyan.admin.request-timeout", "10m");
        int quota = 2 + 256;
        try (StandaloneNode node = StandaloneNode.start(settings)) {
            String address =
                    Files.readString(directory.resolve("admin.address")).strip();
            String request = "GET /v1/status HTTP/1.1\r\nHost: web-1\r\nAuthorization: Bearer " + token + "\r\n\r\n";

            for (int i = 0; i < quota + FLOOD; i++) {
                flood(address, 1, request.getBytes(StandardCharsets.US_ASCII));
                SocketChannel latest = sockets.get(i);
                await().pollInterval(Duration.ofMillis(1)).until(() -> latest.read(ByteBuffer.allocate(1)) > 0);
            }

            await().until(() -> openCount() == quota + PendingConnections.LIMIT);
            assertThat(sockets.subList(0, quota)).allMatch(IdleConnectionsTest::isOpen);
        }
    }

    private static UnaryOperator<OverlaySettings> with(Map<String, Object> security) {
        return settings -> Nodes.secured(settings, security);
    }

    private void flood(String address, int count, byte[] firstBytes) throws IOException {
        InetSocketAddress port = DataAddress.parse(address);
        for (int i = 0; i < count; i++) {
            SocketChannel socket = SocketChannel.open(new InetSocketAddress(port.getHostString(), port.getPort()));
            sockets.add(socket);
            socket.write(ByteBuffer.wrap(firstBytes));
            socket.configureBlocking(false);
        }
    }

    private long openCount() {
        return sockets.stream().filter(IdleConnectionsTest::isOpen).count();
    }

    private static boolean isOpen(SocketChannel socket) {
        try {
            return socket.read(ByteBuffer.allocate(1024)) >= 0;
        } catch (IOException reset) {
            return false;
        }
    }
}
