package dev.banyan.server.admin.routes;

import java.net.InetAddress;
import java.util.Locale;
import org.apache.pekko.http.javadsl.model.Host;

/**
 * Blocks DNS rebinding: decides which {@code Host} values a request without a token may have. A web page can make its
 * own name resolve to a loopback address, but the browser still sends that name. The port in {@code Host} is ignored,
 * because it may belong to a tunnel.
 */
final class HostRule {
    private final String configuredHost;
    private final InetAddress boundAddress;

    /**
     * @param configuredHost the value of {@code banyan.admin.host}
     * @param boundAddress the address to which that host resolves
     */
    HostRule(String configuredHost, InetAddress boundAddress) {
        this.configuredHost = configuredHost.toLowerCase(Locale.ROOT);
        this.boundAddress = boundAddress;
    }

    boolean allows(Host host) {
        if (host.isIPv4() || host.isIPv6()) {
            return allows(host.getInetAddresses().iterator().next());
        }
        String name = host.address().toLowerCase(Locale.ROOT);
        return !name.isEmpty() && (name.equals("localhost") || name.equals(configuredHost));
    }

    /**
     * Whether other machines can reach the port. If so, health probes are served whatever their {@code Host},
     * because anyone could send them to the IP address instead.
     */
    boolean isOpenToNetwork() {
        return !boundAddress.isLoopbackAddress();
    }

    /** DNS rebinding needs a name, so a port bound to all addresses can safely accept any IP address as Host. */
    private boolean allows(InetAddress address) {
        return address.isLoopbackAddress() || address.equals(boundAddress) || boundAddress.isAnyLocalAddress();
    }
}
