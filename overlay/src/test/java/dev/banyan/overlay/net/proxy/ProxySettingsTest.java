package dev.banyan.overlay.net.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.net.link.DataAddress;
import dev.banyan.overlay.net.link.TestLinks;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProxySettingsTest {
    private final List<String> notes = new ArrayList<>();

    private static ProxySettings configured(String url) {
        return TestLinks.settings("proxy = \"" + url + "\"").proxy();
    }

    @ParameterizedTest
    @CsvSource({
        "proxy:3128, http://proxy:3128, ''",
        "HTTP://Proxy:3128/, http://proxy:3128, ''",
        "http://proxy, http://proxy:80, ''",
        "http://[fd00::1]:8080, http://[fd00::1]:8080, ''",
        "corp%5Cann:p%40ss%25@proxy:3128, http://proxy:3128, corp\\ann:p@ss%",
        "http://ann:a/b#c@d@proxy:3128/, http://proxy:3128, ann:a/b#c@d"
    })
    void acceptsTheUsualFormsOfAUrl(String url, String shown, String credentials) {
        HttpProxy proxy = configured(url).proxy().orElseThrow();

        assertThat(proxy).hasToString(shown).isEqualTo(HttpProxy.parse(proxy.urlWithPassword()));
        assertThat(proxy.url().credentials().orElse("")).isEqualTo(credentials);
    }

    @Test
    void connectsDirectlyUnlessAProxyIsSet() {
        assertThat(List.of(TestLinks.settings("").proxy(), configured(""), configured("none")))
                .containsOnly(ProxySettings.DIRECT);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "https://ann:hunter2@proxy",
                "socks5h://ann:hunter2@proxy",
                "ftp://ann:hunter2@proxy",
                "http://ann:hunter2",
                "ann:hunter2@proxy:99999"
            })
    void rejectsAnUnusableUrlWithoutShowingItsPassword(String url) {
        assertThatThrownBy(() -> configured(url))
                .hasMessageContainingAll("banyan.link.proxy", "http://")
                .hasMessageNotContaining("hunter2")
                .hasNoCause();
    }

    @Test
    void printsNoPassword() {
        assertThat(TestLinks.settings("proxy = \"ann:hunter2@proxy:3128\"").toString())
                .contains("http://proxy:3128")
                .doesNotContain("hunter2");
    }

    @ParameterizedTest
    @CsvSource({
        "192.168.1.77:7360, false",
        "192.168.2.77:7360, true",
        "[fd00::7]:7360, false",
        "[fd01::7]:7360, true",
        "10.1.2.3:7360, false",
        "Hub.Corp.example:443, false",
        "hub.example:443, true"
    })
    void bypassesTheProxyOnlyForLocalSubnetsAndListedHosts(String target, boolean isProxied) {
        ProxySettings settings = ProxySettings.of("proxy:3128", List.of(".corp.example, 10.0.0.0/8"));

        assertThat(settings.proxyFor(DataAddress.parse(target), List.of("192.168.1.10/24", "fd00:0:0:0:0:0:0:1/64"))
                        .isPresent())
                .isEqualTo(isProxied);
    }

    private List<ProxySettings> read(Map<String, String> environment, String target) {
        return ProxyVariables.read(environment, List.of(), List.of(DataAddress.parse(target)), notes::add);
    }

    @Test
    void readsEachHttpProxyOfTheEnvironmentOnceAndInOrder() {
        Map<String, String> environment = Map.of(
                "http_proxy", "b:2",
                "https_proxy", "a:1",
                "HTTPS_PROXY", "http://a:1/",
                "all_proxy", "socks5://ann:hunter2@c:3");

        assertThat(read(environment, "hub.example:443"))
                .map(route -> route.proxy().orElseThrow().toString())
                .containsExactly("http://a:1", "http://b:2");
        assertThat(notes)
                .singleElement()
                .asString()
                .contains("ignoring all_proxy", "SOCKS")
                .doesNotContain("hunter2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"hub.example:443", "127.0.0.2:7360", "localhost:7360"})
    void ignoresTheEnvironmentForLoopbackAndNoProxy(String target) {
        assertThat(read(Map.of("https_proxy", "a:1", "NO_PROXY", "other,.example"), target))
                .isEmpty();
    }
}
