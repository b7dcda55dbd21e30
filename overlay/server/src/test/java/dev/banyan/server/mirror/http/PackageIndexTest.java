package dev.banyan.server.mirror.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PackageIndexTest extends HttpMirrorFixture {
    private static final String PIP = "application/vnd.pypi.simple.v1+json, text/html; q=0.01";
    private static final String NPM = "application/vnd.npm.install-v1+json";

    private static String expand(String text) {
        return text.replace("ORIGIN", origin.uri("").toString())
                .replace("FILES", files.uri("").toString())
                .replace("MIRROR", "http://127.0.0.1:" + port)
                .replace("SECOND", "http://127.0.0.1:" + filesPort);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            <a href="../../f.whl#sha256=00">ä</a>            | <a href="MIRROR/f.whl#sha256=00">ä</a>
            <A data-requires-python=">=3" HREF='/repo/ä'>    | <A data-requires-python=">=3" HREF="MIRROR/%C3%A4">
            <a title="a href=b" href=ORIGIN/repo/f>          | <a title="a href=b" href="MIRROR/f">
            <a href="FILES/1&#43;cpu?a=1&amp;b=2">           | <a href="SECOND/1+cpu?a=1&amp;b=2">
            <a href="/repo-other/f">                         | <a href="ORIGIN/repo-other/f">
            <a href="https://other.test/repo/f">             | <a href="https://other.test/repo/f">
            <a href="git+ssh://other.test/f"><a href="#top"> | <a href="git+ssh://other.test/f"><a href="#top">
            <base href="FILES/d/"><a href="f">               | <base href="FILES/d/"><a href="SECOND/d/f">
            <!-- > <base href="/x/"> --><a href="f">         | <!-- > <base href="/x/"> --><a href="MIRROR/whl/demo/f">
            """)
    void linksOfConfiguredOriginsLeadToTheMirror(String page, String expected) throws Exception {
        serve("/whl/demo/", expand(page), "Content-Type", "text/html");

        assertThat(send("GET", "/whl/demo/", "Accept", PIP).body()).isEqualTo(expand(expected));
    }

    @Test
    void linksAreRelativeToTheTargetOfARedirect() throws Exception {
        serve("/moved/", "<a href=f>", "Content-Type", "text/html");
        origin.answer("/repo/simple/old/", exchange -> {
            exchange.getResponseHeaders().set("Location", "/repo/moved/");
            exchange.sendResponseHeaders(302, -1);
        });

        assertThat(send("GET", "/simple/old/").body()).isEqualTo(expand("<a href=\"MIRROR/moved/f\">"));
    }

    @Test
    void rewritesOnlyTheFileLinksOfAJsonIndex() throws Exception {
        String page = "{\"url\":\"FILES/a\",\"n\":1.10,\"files\":[{\"url\":\"LINK/f\"}]}";
        serve(
                "/simple/json/",
                expand(page.replace("LINK", "FILES")),
                "Content-Type",
                "application/vnd.pypi.simple.v1+json");

        assertThat(send("GET", "/simple/json/", "Accept", PIP).body())
                .isEqualTo(expand(page.replace("LINK", "SECOND")));
    }

    @Test
    void rewritesCompressedNpmMetadataAlsoDuringAnOutage() throws Exception {
        String page =
                "{\"versions\":{\"1.0\":{\"scripts\":{\"tarball\":\"x\"},\"dist\":{\"tarball\":\"LINK/f.tgz\"}}}}";
        origin.answer("/repo/@a/b", exchange -> {
            exchange.getResponseHeaders().set("Content-Type", NPM);
            exchange.getResponseHeaders().set("Content-Encoding", "gzip");
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(gzip(expand(page.replace("LINK", "ORIGIN/repo"))));
        });
        String expected = expand(page.replace("LINK", "MIRROR"));

        assertThat(send("GET", "/@a%2fb", "Accept", NPM, "Accept-Encoding", "gzip")
                        .body())
                .isEqualTo(expected);
        fail("/@a/b", 503);
        assertThat(send("GET", "/@a%2fb", "Accept", NPM).body()).isEqualTo(expected);
    }

    @Test
    void onlyARewrittenCopyOfTheClientIsConfirmed() throws Exception {
        serve("/tagged", "<a href=f>", "Content-Type", "text/html");
        HttpResponse<String> file = send("GET", "/tagged");
        assertThat(file.body()).isEqualTo("<a href=f>");

        HttpResponse<String> index = send(
                "GET",
                "/tagged",
                "Accept",
                PIP,
                "If-None-Match",
                file.headers().firstValue("ETag").orElseThrow());
        assertThat(index.statusCode()).isEqualTo(200);
        assertThat(send(
                                "GET",
                                "/tagged",
                                "Accept",
                                PIP,
                                "If-None-Match",
                                index.headers().firstValue("ETag").orElseThrow())
                        .statusCode())
                .isEqualTo(304);
    }

    @Test
    void abortsAnIncompleteIndex() {
        serve("/cut", "{\"versions\":{", "Content-Type", NPM);

        assertThatThrownBy(() -> send("GET", "/cut", "Accept", NPM)).isInstanceOf(IOException.class);
    }

    @ParameterizedTest
    @CsvSource({
        "npm/11.1.0 node/v22, https://registry.npmjs.org/a.tgz, true",
        "npm/11.1.0 node/v22, https://registry.test/a.tgz, false",
        "npm/6.14.0 node/v14, https://registry.npmjs.org/a.tgz, false",
        "yarn/1.22.0 npm/? node/v22, https://registry.npmjs.org/a.tgz, false"
    })
    void npmKeepsThePublicRegistrysLinksForItsLockFile(String agent, String link, boolean isKept) {
        assertThat(PackageIndex.isRewrittenByClient(agent, link)).isEqualTo(isKept);
    }

    @Test
    @Tag("long")
    void fullNpmMetadataReplacesTheAbbreviatedFormDuringAnOutageUnlessThatWasDenied() throws Exception {
        String either = NPM + "; q=1.0, application/json; q=0.8, */*";
        serve("/full", "{}", "Content-Type", "application/json");
        send("GET", "/full", "Accept", "application/json", "User-Agent", "npm/11.0.0");
        fail("/full", 503);
        assertThat(send("GET", "/full", "Accept", either).body()).isEqualTo("{}");

        fail("/full", 403);
        send("GET", "/full", "Accept", either);
        fail("/full", 503);
        assertThat(send("GET", "/full", "Accept", either).statusCode()).isEqualTo(503);
    }
}
