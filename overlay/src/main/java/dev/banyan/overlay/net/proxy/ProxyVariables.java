package dev.banyan.overlay.net.proxy;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Reads the proxy variables of the environment for CLI commands. A running node never uses them for links. */
public final class ProxyVariables {
    private static final List<String> NAMES =
            List.of("https_proxy", "HTTPS_PROXY", "all_proxy", "ALL_PROXY", "http_proxy");

    /** The targets that never use a proxy, because a proxy on another machine cannot reach this machine's loopback interface. */
    private static final HostPatterns LOOPBACK = new HostPatterns(List.of("localhost", "127.0.0.0/8", "::1"));

    private ProxyVariables() {}

    /**
     * Returns the distinct proxies that apply to at least one of the targets, in order of precedence.
     *
     * @param noProxy patterns in addition to those of {@code no_proxy}
     * @param onSkipped receives a message for each variable whose value is not the URL of an HTTP proxy
     */
    public static List<ProxySettings> read(
            Map<String, String> environment,
            List<String> noProxy,
            List<InetSocketAddress> targets,
            Consumer<String> onSkipped) {
        List<InetSocketAddress> remote = targets.stream()
                .filter(target -> !LOOPBACK.matches(ProxySettings.url(target)))
                .toList();
        List<String> patterns = Stream.concat(noProxy.stream(), ProxyUrls.variable(environment, "no_proxy").stream())
                .toList();
        List<ProxySettings> found = new ArrayList<>();
        for (String name : NAMES) {
            String url = environment.getOrDefault(name, "");
            if (url.isBlank() || remote.isEmpty()) {
                continue;
            }
            try {
                ProxySettings settings = ProxySettings.of(url, patterns);
                if (remote.stream().anyMatch(target -> settings.proxyFor(target).isPresent())) {
                    found.add(settings);
                }
            } catch (IllegalArgumentException e) {
                onSkipped.accept("ignoring " + name + ", which " + e.getMessage());
            }
        }
        return found.stream().distinct().toList();
    }
}
