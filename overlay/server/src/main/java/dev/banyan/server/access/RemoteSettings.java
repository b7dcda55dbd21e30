package dev.banyan.server.access;

import dev.banyan.overlay.net.link.DataAddress;
import dev.banyan.overlay.net.link.Hosts;
import dev.banyan.overlay.net.link.ListenSettings;
import dev.banyan.overlay.net.security.SecuritySettings;
import dev.banyan.overlay.net.security.Signer;
import dev.banyan.tree.config.Section;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The settings ({@code banyan.remote}) of an enabled remote port, on which remote clients reach the node.
 *
 * @param host address to listen on
 * @param addresses the 1 to 8 addresses, as {@code host:port}, at which clients reach the port
 * @param supplied the operator's certificate, if any; the port then presents no other
 * @param uploadBytesMax the size limit of one upload
 */
public record RemoteSettings(
        String host, int port, List<String> addresses, Optional<CertificateFiles> supplied, long uploadBytesMax) {
    private static final long UPLOAD_LIMIT_BYTES_DEFAULT = 16L << 30;
    private static final long UPLOAD_LIMIT_BYTES_MAX = 256L << 30;
    private static final int ADDRESSES_MAX = 8;

    /** The PEM files of a certificate that the operator supplies. Both paths may name the same file. */
    public record CertificateFiles(Path certificate, Path key) {
        Signer read() throws IOException {
            return Signer.read(key, certificate);
        }
    }

    /** Reads the settings below the section {@code banyan}; empty if the port is disabled. */
    public static Optional<RemoteSettings> from(Section banyan) {
        Section remote = banyan.section("remote");
        int port = remote.intBetween(0, 65_535, "port", 0);
        if (port == 0) {
            return Optional.empty();
        }
        ListenSettings link = ListenSettings.from(banyan.section("link"));
        String configuredHost = remote.has("host") ? remote.optionalText("host") : "";
        String host = configuredHost.isEmpty() ? link.host() : host(remote, configuredHost);
        String advertised = configuredHost.isEmpty() || Hosts.isWildcard(host) ? link.advertisedHost() : host;
        List<String> addresses = remote.texts("addresses", List.of());
        if (addresses.size() > ADDRESSES_MAX) {
            throw remote.invalid("addresses", "must be at most " + ADDRESSES_MAX + " addresses, was " + addresses);
        }
        return Optional.of(new RemoteSettings(
                host,
                port,
                addresses.isEmpty()
                        ? List.of(Hosts.withPort(advertised, port))
                        : addresses.stream()
                                .map(address -> parseAddress(remote, address, port))
                                .toList(),
                supplied(remote),
                remote.bytesBetween(1, UPLOAD_LIMIT_BYTES_MAX, "upload-limit", UPLOAD_LIMIT_BYTES_DEFAULT)));
    }

    /** Throws a {@code ConfigException} if the node has no certificate, or if the supplied one is unusable. */
    public void requireCertificates(Section banyan) {
        if (SecuritySettings.from(banyan.section("security")).credentials().isEmpty()) {
            throw banyan.section("remote")
                    .invalid(
                            "port",
                            "needs a node with a certificate, because grants mean nothing in a cluster that anyone can"
                                    + " join; set the node up with 'banyan init' or 'banyan join', or set banyan.security");
        }
        try {
            if (supplied.isPresent()) {
                supplied.get().read();
            }
        } catch (IOException e) {
            throw banyan.section("remote").invalid("certificate", String.valueOf(e.getMessage()));
        }
    }

    private static String host(Section remote, String text) {
        try {
            return Hosts.parse(text);
        } catch (IllegalArgumentException e) {
            throw remote.invalid("host", "must be an IP address or a host name, was '" + text + "'");
        }
    }

    private static String parseAddress(Section remote, String text, int port) {
        try {
            boolean hasPort = text.matches("(\\[.*]|[^:]*):[^:]*");
            String address = hasPort ? DataAddress.normalized(text) : Hosts.withPort(Hosts.parse(text), port);
            if (!Hosts.isWildcard(DataAddress.parse(address).getHostString())) {
                return address;
            }
        } catch (IllegalArgumentException e) {
            // Reported below.
        }
        throw remote.invalid("addresses", "must be addresses such as \"deploy.example.com:7443\", was '" + text + "'");
    }

    private static Optional<CertificateFiles> supplied(Section remote) {
        Optional<Path> certificate = remote.optionalPath("certificate", "");
        Optional<Path> key = remote.optionalPath("key", "");
        if (certificate.isPresent() != key.isPresent()) {
            throw remote.invalid(
                    certificate.isPresent() ? "key" : "certificate",
                    "must be a PEM file if either certificate or key is set, was ''; set both, or neither");
        }
        return certificate.map(file -> new CertificateFiles(file, key.orElseThrow()));
    }

    /** Returns the distinct host names and IP addresses of {@link #addresses}. */
    public List<String> hosts() {
        return addresses.stream()
                .map(address -> DataAddress.parse(address).getHostString())
                .distinct()
                .toList();
    }
}
