package dev.banyan.overlay.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.net.link.ListenSettings;
import java.net.InetAddress;
import java.net.UnknownHostException;
import org.junit.jupiter.api.Test;

/** Which hosts to listen on are a trap; no name is looked up. */
class ExposureTest {
    private static final byte[] DEBIAN = {127, 0, 1, 1};
    private static final byte[] LAN = {10, 0, 0, 7};

    private static String warning(String host, String advertisedHost, byte[] address) throws UnknownHostException {
        ListenSettings listen = new ListenSettings(host, 7350, advertisedHost, 0);
        return Exposure.loopbackWarning("banyan.control.host", listen, InetAddress.getByAddress(host, address))
                .orElse("");
    }

    @Test
    void aHostNameThatMeansLoopbackIsNamedWithItsAddressAndTheNextStep() throws UnknownHostException {
        assertThat(warning("berlin", "berlin", DEBIAN))
                .contains(
                        "banyan.control.host is berlin, which is 127.0.1.1",
                        "set banyan.control.host to this machine's network address");
    }

    @Test
    void loopbackThatIsMeantIsNoTrap() throws UnknownHostException {
        assertThat(warning("localhost", "localhost", DEBIAN)).isEmpty();
        assertThat(warning("ip6-loopback", "ip6-loopback", DEBIAN)).isEmpty();
        assertThat(warning("127.0.1.1", "127.0.1.1", DEBIAN)).isEmpty();
        assertThat(warning("berlin", "relay.example", DEBIAN)).as("a forwarder").isEmpty();
        assertThat(warning("berlin", "berlin", LAN)).isEmpty();
    }
}
