package dev.banyan.overlay.net.url;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HttpUrlTest {
    @ParameterizedTest
    @CsvSource(delimiterString = " -> ", textBlock = """
            HTTP://Host -> http://host/
            https://host:443/a#part -> https://host/a
            http://my_files:81/my file|1.bin -> http://my_files:81/my%20file%7C1.bin
            http://host/größe?q=a b&list[]=1 -> http://host/gr%C3%B6%C3%9Fe?q=a%20b&list[]=1
            http://host/100%/a%2Fb+c[1] -> http://host/100%25/a%2Fb+c%5B1%5D
            http://bücher.test/ -> http://xn--bcher-kva.test/
            http://[2001:DB8::1]:8080/a -> http://[2001:db8::1]:8080/a
            http://me@corp.test:p@ss@host/ -> http://me%40corp.test:p%40ss@host/
            http://127.1/ -> http://127.0.0.1/
            http://0x7f000001/ -> http://127.0.0.1/
            http://0177.0.0.1/ -> http://127.0.0.1/
            """)
    void acceptsWhatCurlAccepts(String typed, String normalized) {
        HttpUrl url = HttpUrl.parse(typed);
        assertThat(url.toUri()).hasToString(normalized);
        assertThat(HttpUrl.of(url.toUri())).isEqualTo(url);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = " -> ", textBlock = """
            ?x=1 -> http://host/a/b?x=1
            #part -> http://host/a/b?q
            c d -> http://host/a/c%20d
            ../../../c|d -> http://host/c%7Cd
            ./ -> http://host/a/
            /ö -> http://host/%C3%B6
            //other:81 -> http://other:81/
            HTTPS://other/x//y?s=a%2Fb -> https://other/x//y?s=a%2Fb
            """)
    void resolvesRedirectsWithoutInheritingTheLogin(String location, String target) {
        String header = new String(location.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
        assertThat(HttpUrl.parse("http://me:pw@host/a/b?q").resolve(header).toUri())
                .hasToString(target);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ftp://me:secret@host/file?sig=secret",
                "me:secret@host/file",
                "host/file?token=secret",
                "http://me:secret/x@host/file",
                "http://me:secret?secret@host/file",
                "http://host:70000/?secret",
                "https://a b/?secret",
                "http://1.2.3.400/?secret",
                "http:///file?secret"
            })
    void rejectsOtherTextWithoutShowingItsSecrets(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> HttpUrl.parse(text))
                .withMessageContaining("is not a valid URL")
                .withMessageNotContaining("secret");
    }

    @Test
    void printsNoSecrets() {
        assertThat(HttpUrl.parse("https://me:secret@host:8443/a?sig=secret")).hasToString("https://host:8443/a");
    }

    @ParameterizedTest
    @CsvSource({
        "https://host, https://HOST:443/x, true",
        "http://host, https://host, true",
        "https://host, http://host, false",
        "http://host:81, https://host, false",
        "https://host, https://host:8443, false",
        "https://host, https://cdn.host, false"
    })
    void sharesCredentialsOnlyWithTheSameServer(String from, String to, boolean shares) {
        assertThat(HttpUrl.parse(from).sharesCredentialsWith(HttpUrl.parse(to))).isEqualTo(shares);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "/",
                "//a",
                "/a b[1]?q=[ ]?#x?y ",
                "/a#b?c",
                "/a? ",
                "/ü@x",
                ".org/a",
                ":81/a",
                "@other/a",
                "?q"
            })
    void aSiblingIsParsedLikeAnyOtherUrl(String rest) {
        String text = "http://example" + rest;

        assertThat(HttpUrl.parse("http://user:secret@example/first?token").parseLikelySameServer(text))
                .isEqualTo(HttpUrl.parse(text));
    }
}
