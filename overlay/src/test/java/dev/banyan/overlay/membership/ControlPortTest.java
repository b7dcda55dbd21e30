package dev.banyan.overlay.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.FreePorts;
import dev.banyan.overlay.membership.core.PortState;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Test;

class ControlPortTest {
    @Test
    void tellsASilentListenerFromAClosedPort() throws IOException {
        int port = FreePorts.next();
        assertThat(ControlPort.state("localhost:" + port)).isEqualTo(PortState.CLOSED);
        try (ServerSocket listener = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            assertThat(ControlPort.state("localhost:" + listener.getLocalPort()))
                    .isEqualTo(PortState.OPEN);
        }
    }
}
