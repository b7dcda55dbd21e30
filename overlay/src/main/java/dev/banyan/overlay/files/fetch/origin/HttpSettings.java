package dev.banyan.overlay.files.fetch.origin;

import dev.banyan.overlay.base.platform.Programs;
import dev.banyan.overlay.files.fetch.origin.core.RangeRules;
import dev.banyan.overlay.files.fetch.origin.core.SharingRules;
import dev.banyan.overlay.files.fetch.origin.core.SignatureParameters;
import dev.banyan.overlay.net.proxy.HostPatterns;
import dev.banyan.overlay.net.proxy.ProxyUrls;
import dev.banyan.tree.config.Section;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The settings of {@code banyan.origin} for connections to origins.
 *
 * @param caFile PEM file of additional CA certificates, from {@code ca-file} or else {@code SSL_CERT_FILE}
 * @param caDirectories directories of additional CA certificates, from {@code SSL_CERT_DIR}
 * @param firstByteTimeout longest wait for response headers, and for the first byte of a body
 * @param linkLocalHosts hosts that are allowed although their addresses are link-local; lower case
 * @param privateRedirectHosts private hosts to which public servers may redirect
 */
public record HttpSettings(
        ProxyRules proxies,
        Optional<Path> caFile,
        List<Path> caDirectories,
        Duration firstByteTimeout,
        Set<String> linkLocalHosts,
        HostPatterns privateRedirectHosts,
        SharingRules sharing,
        RangeRules ranges) {

    /** Reads and checks the section; the environment supplies the proxy and CA variables. */
    public static HttpSettings from(Section section, Map<String, String> environment) {
        String proxy = section.optionalText("proxy").strip();
        if (!proxy.isEmpty() && !proxy.equals(ProxyRules.NONE)) {
            try {
                ProxyUrls.parse(proxy);
            } catch (IllegalArgumentException e) {
                throw section.invalid(
                        "proxy",
                        "must be a proxy such as \"http://proxy:3128\" or \"socks5://proxy:1080\", or \"none\"; "
                                + e.getMessage());
            }
        }
        return new HttpSettings(
                new ProxyRules(proxy, section.texts("no-proxy"), environment),
                section.optionalPath("ca-file")
                        .or(() -> Optional.ofNullable(environment.get("SSL_CERT_FILE"))
                                .filter(file -> !file.isBlank())
                                .map(Path::of)
                                // The variable is set for other programs too, and often names a deleted file.
                                .filter(Files::exists)),
                Programs.directories(environment.getOrDefault("SSL_CERT_DIR", "")).stream()
                        .filter(directory -> !directory.toString().isBlank())
                        .toList(),
                section.durationBetween(Duration.ofMillis(1), Duration.ofDays(1), "first-byte-timeout"),
                section.texts("link-local-hosts").stream()
                        .map(host -> host.toLowerCase(Locale.ROOT))
                        .collect(Collectors.toUnmodifiableSet()),
                new HostPatterns(section.texts("private-redirect-hosts")),
                new SharingRules(SignatureParameters.parse(section.texts("signature-parameters"))),
                new RangeRules(
                        section.intBetween(1, RangeRules.CONNECTIONS_MAX, "connections", 8),
                        section.flag("parallel-with-credentials", false),
                        section.bytesBetween(1 << 20, Long.MAX_VALUE, "parallel-threshold", 256 << 20)));
    }
}
