package dev.banyan.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.base.platform.UnixAttributes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class SocketOwnersTest {
    @Test
    void findsTheUserOfAnOpenSocketButNotOfAClosedOne(@TempDir Path own) throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            InetSocketAddress remote = (InetSocketAddress) server.getLocalSocketAddress();
            InetSocketAddress local;
            try (Socket client = new Socket(remote.getAddress(), remote.getPort())) {
                local = (InetSocketAddress) client.getLocalSocketAddress();

                assertThat(SocketOwners.uid(local, remote)).hasValue(UnixAttributes.uid(own));
            }
            assertThat(SocketOwners.uid(local, remote)).isEmpty();
        }
    }
}
