package dev.banyan.overlay.files.fetch.origin;

import dev.banyan.overlay.files.fetch.origin.OriginException.Kind;
import dev.banyan.overlay.net.url.HttpUrl;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Chooses the proxy or the addresses for a request, and guards against server-side request forgery.
 *
 * <p>Unless the settings allow it, no request goes to a link-local or cloud metadata address, and a public server
 * cannot redirect to a private address. The connection uses the addresses that were checked, so a second DNS lookup
 * cannot change them. A proxy resolves host names itself, so with a proxy only IP addresses and {@code localhost} are
 * checked.
 */
public record Routes(Resolver resolver, HttpSettings settings) {
    /** Metadata services outside the link-local ranges: AWS and Google Cloud over IPv6, and Alibaba Cloud. */
    private static final List<String> METADATA_ADDRESSES =
            List.of("fd00:ec2:0:0:0:0:0:254", "fd20:ce:0:0:0:0:0:254", "100.100.100.200");

    @FunctionalInterface
    public interface Resolver {
        Resolver SYSTEM = host -> List.of(InetAddress.getAllByName(host));

        List<InetAddress> addresses(String host) throws UnknownHostException;
    }

    /**
     * The proxy and addresses through which a server is reached.
     *
     * @param addresses those of the proxy if there is one, else of the server; tried in order
     * @param isPrivate whether the server is known to have private addresses only
     */
    public record Route(Optional<HttpUrl> proxy, List<InetAddress> addresses, boolean isPrivate) {
        Optional<HttpUrl> httpProxy() {
            return socksProxy().isPresent() ? Optional.empty() : proxy;
        }

        Optional<HttpUrl> socksProxy() {
            return proxy.filter(url -> url.scheme().equals(SocksSocket.SCHEME));
        }
    }

    Route routeForClientUrl(HttpUrl url) throws OriginException {
        return checkedRoute(url, true);
    }

    /** The route to a URL that the server behind {@code from} named, in a redirect or an authentication challenge. */
    Route routeForServerNamedUrl(HttpUrl url, Route from) throws OriginException {
        return checkedRoute(
                url, from.isPrivate() || settings.privateRedirectHosts().matches(url));
    }

    private Route checkedRoute(HttpUrl url, boolean mayBePrivate) throws OriginException {
        Optional<HttpUrl> proxy = settings.proxies().proxyFor(url);
        List<InetAddress> addresses = proxy.isPresent() ? addressesWithoutDns(url) : resolve(url, "the host ");
        boolean mayBeLinkLocal = settings.linkLocalHosts().contains(url.host())
                || settings.linkLocalHosts().contains(url.bareHost());
        if (!mayBeLinkLocal && addresses.stream().anyMatch(Routes::isLinkLocalOrMetadata)) {
            throw OriginException.permanent(
                    url.host() + " has a link-local or cloud metadata address, where clouds serve machine credentials;"
                            + " to allow it, add it to banyan.origin.link-local-hosts");
        }
        if (!mayBePrivate && addresses.stream().anyMatch(Routes::isPrivate)) {
            throw OriginException.permanent(
                    "a public server redirects to " + url.host() + ", which has a private address; to allow it, add it"
                            + " to banyan.origin.private-redirect-hosts");
        }
        boolean isPrivate = !addresses.isEmpty() && addresses.stream().allMatch(Routes::isPrivate);
        return new Route(proxy, proxy.isPresent() ? resolve(proxy.get(), "the proxy ") : addresses, isPrivate);
    }

    /** Returns the addresses known without DNS. Behind a proxy, a DNS lookup often fails after a long timeout. */
    private List<InetAddress> addressesWithoutDns(HttpUrl url) throws OriginException {
        if (url.hasLiteralHost()) {
            return resolve(url, "the host ");
        }
        return ProxyRules.isLoopback(url) ? List.of(InetAddress.getLoopbackAddress()) : List.of();
    }

    private List<InetAddress> resolve(HttpUrl url, String errorPrefix) throws OriginException {
        try {
            return (url.hasLiteralHost() ? Resolver.SYSTEM : resolver).addresses(url.bareHost());
        } catch (UnknownHostException e) {
            throw new OriginException(
                    Kind.UNREACHABLE,
                    errorPrefix + url.host()
                            + " cannot be resolved; check the URL, this machine's DNS and banyan.origin.proxy",
                    e);
        }
    }

    /** The IPv4 address that a NAT64 gateway would connect to (64:ff9b::/96); any other address unchanged. */
    private static InetAddress unwrapNat64(InetAddress address) {
        byte[] bytes = address.getAddress();
        if (!address.getHostAddress().startsWith("64:ff9b:0:0:0:0:")) {
            return address;
        }
        try {
            return InetAddress.getByAddress(Arrays.copyOfRange(bytes, bytes.length - Integer.BYTES, bytes.length));
        } catch (UnknownHostException e) {
            throw new IllegalStateException("four bytes are an address", e);
        }
    }

    private static boolean isLinkLocalOrMetadata(InetAddress original) {
        InetAddress address = unwrapNat64(original);
        return address.isLinkLocalAddress() || METADATA_ADDRESSES.contains(address.getHostAddress());
    }

    static boolean isPrivate(InetAddress original) {
        InetAddress address = unwrapNat64(original);
        int firstByte = address.getAddress()[0] & 0xff;
        int secondByte = address.getAddress()[1] & 0xff;
        // Ranges that InetAddress does not classify: unique local (fc00::/7), "this network" (0.0.0.0/8),
        // carrier-grade NAT (100.64.0.0/10) and, below, local NAT64 (64:ff9b:1::/48).
        boolean isReserved = address instanceof Inet6Address
                ? (firstByte & 0xfe) == 0xfc
                : firstByte == 0 || (firstByte == 100 && secondByte >> 6 == 1);
        return isReserved
                || address.getHostAddress().startsWith("64:ff9b:1:")
                || address.isLoopbackAddress()
                || address.isSiteLocalAddress()
                || address.isAnyLocalAddress()
                || address.isLinkLocalAddress();
    }
}
