package dev.banyan.overlay.files.fetch.origin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.net.url.HttpUrl;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Names come from a table, and nothing here connects to anything. */
class RoutesTest {
    private static final Map<String, List<String>> HOSTS = Map.of(
            "public.test", List.of("198.51.100.7"),
            "two.test", List.of("198.51.100.7", "2001:db8::7"),
            "private.test", List.of("10.0.0.7"),
            "mixed.test", List.of("198.51.100.7", "10.0.0.7"),
            "unique.test", List.of("fd00::7"),
            "carrier.test", List.of("100.64.0.7"),
            "metadata.test", List.of("169.254.10.7"),
            "listed.test", List.of("169.254.10.8"),
            "proxy.test", List.of("10.0.0.1"));
    private static final Map<String, String> PROXY = Map.of("HTTPS_PROXY", "proxy.test:3128");

    private final List<String> lookups = new ArrayList<>();

    private List<InetAddress> resolve(String host) throws UnknownHostException {
        lookups.add(host);
        if (!HOSTS.containsKey(host)) {
            throw new UnknownHostException(host);
        }
        List<InetAddress> addresses = new ArrayList<>();
        for (String literal : HOSTS.get(host)) {
            addresses.add(InetAddress.getByName(literal));
        }
        return addresses;
    }

    private Routes routes(String section, Map<String, String> environment) {
        return new Routes(this::resolve, TestSettings.http(section, environment));
    }

    private static HttpUrl url(String host) {
        return HttpUrl.parse("https://" + host + "/");
    }

    @Test
    void aClientMayRequestAnyServerExceptLinkLocalOnes() throws Exception {
        Routes routes = routes("link-local-hosts = [listed.test]", Map.of());
        assertThat(routes.routeForClientUrl(url("public.test")).isPrivate()).isFalse();
        for (String host : List.of("private.test", "unique.test", "listed.test")) {
            assertThat(routes.routeForClientUrl(url(host)).isPrivate()).as(host).isTrue();
        }
        assertThatThrownBy(() -> routes.routeForClientUrl(url("metadata.test")))
                .hasMessageContaining("banyan.origin.link-local-hosts");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "private.test",
                "mixed.test",
                "unique.test",
                "carrier.test",
                "127.1",
                "[::ffff:10.0.0.7]",
                "[64:ff9b::a00:7]",
                "[64:ff9b:1::a00:7]"
            })
    void aPublicServerRedirectsToAPrivateOneOnlyIfThatIsAllowed(String host) throws Exception {
        Routes strict = routes("", Map.of());
        Routes.Route from = strict.routeForClientUrl(url("public.test"));
        assertThatThrownBy(() -> strict.routeForServerNamedUrl(url(host), from))
                .hasMessageContaining("banyan.origin.private-redirect-hosts");
        assertThat(routes("private-redirect-hosts = [\"" + url(host).host() + "\"]", Map.of())
                        .routeForServerNamedUrl(url(host), from)
                        .addresses())
                .isNotEmpty();
    }

    @Test
    void aPrivateServerRedirectsAnywhereExceptToLinkLocalAddresses() throws Exception {
        Routes routes = routes("private-redirect-hosts = [\"*\"]", Map.of());
        Routes.Route from = routes.routeForClientUrl(url("private.test"));
        assertThat(routes.routeForServerNamedUrl(url("unique.test"), from).isPrivate())
                .isTrue();
        assertThat(routes.routeForServerNamedUrl(url("public.test"), from).isPrivate())
                .isFalse();
        assertThatThrownBy(() -> routes.routeForServerNamedUrl(url("metadata.test"), from))
                .hasMessageContaining("link-local");
    }

    @Test
    void theProxyResolvesNamesButAddressesStayGuarded() throws Exception {
        Routes routes = routes("", PROXY);
        Routes.Route route = routes.routeForClientUrl(url("outside.test"));
        assertThat(route.proxy()).get().hasToString("http://proxy.test:3128/");
        assertThat(lookups).containsExactly("proxy.test");
        for (String host : List.of("169.254.10.7", "2851998215", "0xa9.0xfe.2567")) {
            assertThatThrownBy(() -> routes.routeForClientUrl(url(host)))
                    .as(host)
                    .hasMessageContaining("link-local");
        }
        assertThatThrownBy(() -> routes.routeForServerNamedUrl(url("10.0.0.7"), route))
                .hasMessageContaining("private address");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            corp.test              | a.corp.test      | false
            .corp.test             | corp.test        | false
            x.test, *.CORP.test    | a.corp.test      | false
            corp.test              | mycorp.test      | true
            corp.test:8443         | corp.test        | true
            corp.test:8443         | corp.test:8443   | false
            10.0.0.0/8             | 10.1.2.3         | false
            10.0.0.0/16            | 10.1.2.3         | true
            2.3                    | 10.1.2.3         | true
            fd00::/8               | [fd00::7]        | false
            *                      | corp.test        | false
            x.test                 | localhost        | false
            """)
    void noProxyNamesTheHostsThatAreReachedDirectly(String noProxy, String host, boolean proxied) throws Exception {
        ProxyRules rules = new ProxyRules("", List.of(), Map.of("https_proxy", "proxy.test:1", "no_proxy", noProxy));
        assertThat(rules.proxyFor(url(host)).isPresent()).isEqualTo(proxied);
    }

    @Test
    void theSettingOverridesTheEnvironment() throws Exception {
        assertThat(routes("proxy = none", PROXY)
                        .routeForClientUrl(url("public.test"))
                        .proxy())
                .isEmpty();
        assertThat(routes("proxy = \"http://private.test:1\"", PROXY)
                        .routeForClientUrl(url("public.test"))
                        .proxy())
                .get()
                .hasToString("http://private.test:1/");
    }

    @Test
    void anUnusableProxyIsReportedWithoutItsPassword() {
        assertThatThrownBy(() -> routes("proxy = \"socks4://me:secret@proxy.test\"", Map.of()))
                .hasMessageContaining("banyan.origin.proxy")
                .hasMessageNotContaining("secret");
        Routes routes = routes("", Map.of("https_proxy", "socks4://me:secret@proxy.test"));
        assertThatThrownBy(() -> routes.routeForClientUrl(url("public.test")))
                .hasMessageContaining("https_proxy")
                .hasMessageNotContaining("secret");
    }

    @Test
    void aMalformedProxyIsReportedUnderTheVariableThatNamesIt() {
        ProxyRules rules = new ProxyRules("", List.of(), Map.of("all_proxy", "http://proxy.test:port"));
        assertThatThrownBy(() -> rules.proxyFor(url("public.test"))).hasMessageContaining("variable all_proxy");
    }

    @Test
    void everyCheckedAddressIsTriedAndTheNameIsNotResolvedAgain() {
        List<String> attempts = new ArrayList<>();
        HttpSettings settings = TestSettings.http("", Map.of());
        ApacheTransport neverConnects = new ApacheTransport(settings, server -> TlsFiles.NONE, () -> new Socket() {
            @Override
            public void connect(SocketAddress endpoint, int timeout) throws IOException {
                attempts.add(((InetSocketAddress) endpoint).getAddress().getHostAddress());
                throw new ConnectException("Connection refused");
            }
        });
        try (OriginClient origin = new OriginClient(
                neverConnects, new Routes(this::resolve, settings), settings, host -> Optional.empty())) {
            for (String host : List.of("two.test", "metadata.test")) {
                assertThatThrownBy(() -> origin.sendToUri(URI.create("http://" + host), FetchOptions.defaults(), "GET"))
                        .isInstanceOf(OriginException.class);
            }
        }
        assertThat(attempts).containsExactly("198.51.100.7", "2001:db8:0:0:0:0:0:7");
        assertThat(lookups).containsExactly("two.test", "metadata.test");
    }
}
