package dev.banyan.overlay.net.link;

import dev.banyan.tree.config.Section;

/**
 * The listening and advertised addresses of a node's port, as set in {@code banyan.link} or {@code banyan.control}.
 *
 * @param host the address or host name to listen on; may be a wildcard only if {@code advertisedHost} is set separately
 * @param port the port to listen on; 0 for any free port
 * @param advertisedHost the address or host name at which peers reach the node; never a wildcard
 * @param advertisedPort the port at which peers reach the node; 0 for the bound port
 */
public record ListenSettings(String host, int port, String advertisedHost, int advertisedPort) {
    private static final int PORT_MAX = 65_535;

    /** Reads {@code host}, {@code port}, {@code advertised-host} and {@code advertised-port} of a section. */
    public static ListenSettings from(Section section) {
        String host = host(section, "host", section.text("host"));
        String advertised = section.optionalText("advertised-host");
        if (!advertised.isEmpty()) {
            advertised = host(section, "advertised-host", advertised);
            refuseWildcard(section, "advertised-host", advertised, "");
        } else {
            refuseWildcard(
                    section,
                    "host",
                    host,
                    "; to listen on all addresses, also set advertised-host to an address that other nodes can reach");
        }
        return new ListenSettings(
                host,
                section.intBetween(0, PORT_MAX, "port"),
                advertised.isEmpty() ? host : advertised,
                section.intBetween(0, PORT_MAX, "advertised-port"));
    }

    private static String host(Section section, String key, String text) {
        try {
            return Hosts.parse(text);
        } catch (IllegalArgumentException e) {
            throw section.invalid(key, "must be an IP address or a host name, was '" + text + "'");
        }
    }

    private static void refuseWildcard(Section section, String key, String host, String advice) {
        if (Hosts.isWildcard(host)) {
            throw section.invalid(key, "must be an address that other nodes can reach, was '" + host + "'" + advice);
        }
    }

    /** Returns the {@code host:port} that is advertised to peers. */
    public String advertisedAddress(int boundPort) {
        return Hosts.withPort(advertisedHost, advertisedPort == 0 ? boundPort : advertisedPort);
    }

    /** Returns the configured {@code host:port} to listen on. */
    public String listenAddress() {
        return Hosts.withPort(host, port);
    }
}
