package dev.banyan.server.cli.identity;

import dev.banyan.overlay.group.enrol.IdentityDirectory;
import dev.banyan.overlay.group.enrol.IssuerLocation;
import dev.banyan.overlay.group.enrol.RouteSearch;
import dev.banyan.overlay.net.link.DataAddress;
import dev.banyan.overlay.net.proxy.ProxySettings;
import dev.banyan.overlay.net.proxy.ProxyVariables;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.tree.config.Durations;
import dev.banyan.tree.config.Section;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Chooses a direct or proxied route to the certificate issuer, and stores it for the joined node. Blocking. */
final class JoinRoute {
    /** The description of the route without a proxy. */
    static final String DIRECT_DESCRIPTION = "direct";

    private final Section linkConfig;
    private final Optional<ProxySettings> proxyOption;
    private final Map<String, String> environment;
    private final Consumer<String> notes;

    /**
     * @param linkConfig the section {@code banyan.link} of the existing configuration
     * @param proxyUrl the value of {@code --proxy}
     * @throws CommandFailedException if the URL is malformed, or contradicts the configuration
     */
    JoinRoute(Section linkConfig, Optional<String> proxyUrl, Map<String, String> environment, Consumer<String> notes) {
        this.linkConfig = linkConfig;
        this.environment = environment;
        this.notes = notes;
        try {
            this.proxyOption = proxyUrl.map(text -> ProxySettings.of(text, noProxy()));
        } catch (IllegalArgumentException e) {
            throw CommandFailedException.usage("--proxy " + e.getMessage());
        }
        if (ProxySettings.isConfigured(linkConfig)
                && proxyOption
                        .filter(requested -> !requested.equals(ProxySettings.from(linkConfig)))
                        .isPresent()) {
            throw CommandFailedException.usage(
                    "--proxy differs from banyan.link.proxy in the node's configuration; omit the option, or remove that setting");
        }
    }

    private List<String> noProxy() {
        return linkConfig.texts("no-proxy", List.of());
    }

    /**
     * Returns the route. Contacts the issuer only if several routes are possible, or if {@code --proxy} changes a joined node's route.
     *
     * @throws IOException if no route reaches the issuer within the timeout
     */
    ProxySettings choose(IdentityDirectory identity, IssuerLocation issuer, Duration timeout) throws IOException {
        if (ProxySettings.isConfigured(linkConfig)) {
            return ProxySettings.from(linkConfig);
        }
        if (identity.hasCertificate()) {
            // Do not search again: scripts repeat the command, and a brief outage must not move the node to a proxy.
            ProxySettings stored = identity.proxy(noProxy());
            return proxyOption.isEmpty() || proxyOption.get().proxy().equals(stored.proxy())
                    ? stored
                    : findWorkingRoute(issuer, List.of(replaceProxy(stored, proxyOption.get())), timeout);
        }
        if (proxyOption.isPresent()) {
            return proxyOption.get();
        }
        List<ProxySettings> routes = new ArrayList<>(List.of(ProxySettings.DIRECT));
        routes.addAll(ProxyVariables.read(environment, noProxy(), addresses(issuer), notes));
        return routes.size() == 1 ? ProxySettings.DIRECT : findWorkingRoute(issuer, routes, timeout);
    }

    /** Returns the requested proxy. If it replaces a stored proxy, the stored no-proxy list is kept. */
    private static ProxySettings replaceProxy(ProxySettings stored, ProxySettings requested) {
        return stored.proxy().isEmpty() ? requested : new ProxySettings(requested.proxy(), stored.noProxy());
    }

    private ProxySettings findWorkingRoute(IssuerLocation issuer, List<ProxySettings> routes, Duration timeout)
            throws IOException {
        return new RouteSearch(issuer, routes)
                .run(timeout, why -> notes.accept(why + "; retrying for " + Durations.format(timeout)));
    }

    /** Stores the route for the node, unless the configuration sets the proxy. */
    void store(IdentityDirectory identity, ProxySettings route) throws IOException {
        if (!ProxySettings.isConfigured(linkConfig) && !route.equals(identity.proxy(noProxy()))) {
            identity.storeProxy(route, noProxy());
        }
    }

    /** Describes the route without its password. */
    static String describe(ProxySettings route, IssuerLocation issuer) {
        boolean isBypassed = addresses(issuer).stream()
                .allMatch(address -> route.proxyFor(address).isEmpty());
        return route.proxy()
                .map(proxy -> (isBypassed ? "direct to the issuer, otherwise " : "") + "through the proxy " + proxy)
                .orElse(DIRECT_DESCRIPTION);
    }

    private static List<InetSocketAddress> addresses(IssuerLocation issuer) {
        return issuer.addresses().stream().map(DataAddress::parse).toList();
    }
}
