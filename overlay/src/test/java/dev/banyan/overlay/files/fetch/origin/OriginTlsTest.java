package dev.banyan.overlay.files.fetch.origin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.banyan.overlay.FetchOptions;
import dev.banyan.tree.config.Section;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server on loopback with a certificate of a private CA. */
@Tag("long")
class OriginTlsTest {
    private static X509Bundle authority;
    private static HttpsServer server;

    @TempDir
    Path directory;

    @BeforeAll
    static void start() throws Exception {
        authority = authority();
        X509Bundle certificate = new CertificateBuilder()
                .ecp256()
                .subject("CN=files")
                .addSanDnsName("files.test")
                .buildIssuedBy(authority);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(certificate.toKeyManagerFactory().getKeyManagers(), null, null);
        server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(context));
        server.createContext("/", exchange -> exchange.sendResponseHeaders(204, -1));
        server.start();
    }

    private static X509Bundle authority() throws Exception {
        return new CertificateBuilder()
                .ecp256()
                .subject("CN=company")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
    }

    @AfterAll
    static void stop() {
        server.stop(0);
    }

    private static OriginClient origin(String section, Map<String, String> environment) {
        return TestSettings.origin(section, environment, host -> List.of(InetAddress.getLoopbackAddress()));
    }

    private static int status(OriginClient origin, String host) throws OriginException {
        String url = "https://" + host + ":" + server.getAddress().getPort();
        try (OriginResponse answer = origin.sendToUri(OriginClient.requireUri(url), FetchOptions.defaults(), "GET")) {
            return answer.status();
        }
    }

    @Test
    void anUntrustedCertificateNamesTheSettingAndIsNoOutage() {
        try (OriginClient origin =
                origin("", Map.of("SSL_CERT_FILE", directory.resolve("gone.pem").toString()))) {
            assertThatThrownBy(() -> status(origin, "files.test"))
                    .hasMessageContainingAll("is not trusted", "banyan.origin.ca-file")
                    .isInstanceOfSatisfying(
                            OriginException.class, e -> assertThat(e.isOutage()).isFalse());
        }
    }

    @Test
    void aPrivateCaIsTrustedOnlyForTheNamesInTheCertificate() throws Exception {
        String bundle = "\uFEFF# company\r\n" + authority.getCertificatePEM();
        Path file = Files.writeString(directory.resolve("ca.pem"), bundle, StandardCharsets.UTF_16LE);
        try (OriginClient origin = origin("", Map.of("SSL_CERT_FILE", file.toString()))) {
            assertThat(status(origin, "files.test")).isEqualTo(204);
            assertThatThrownBy(() -> status(origin, "other.test")).hasMessageContaining("not valid for that name");
        }
    }

    @Test
    void theCaFileIsReadAgainWhenItChanges() throws Exception {
        Path file = directory.resolve("ca.pem");
        try (OriginClient origin = origin("ca-file = \"" + file + "\"", Map.of())) {
            assertThatThrownBy(() -> status(origin, "files.test")).hasMessageContaining("cannot read CA certificates");
            Files.setLastModifiedTime(
                    Files.writeString(file, authority().getCertificatePEM()), FileTime.fromMillis(1000));
            assertThatThrownBy(() -> status(origin, "files.test")).hasMessageContaining("is not trusted");
            Files.writeString(file, authority.getCertificatePEM());
            assertThat(status(origin, "files.test")).isEqualTo(204);
        }
    }

    @Test
    void theCertificateIsCheckedThroughASocksProxy() throws Exception {
        Path file = Files.writeString(directory.resolve("ca.pem"), authority.getCertificatePEM());
        try (SocksProxy proxy = new SocksProxy(server.getAddress().getPort(), "");
                OriginClient origin = origin(
                        "", Map.of("SSL_CERT_FILE", file.toString(), "https_proxy", "socks5://" + proxy.authority()))) {
            assertThat(status(origin, "files.test")).isEqualTo(204);
            assertThatThrownBy(() -> status(origin, "other.test")).hasMessageContaining("not valid for that name");
            assertThat(proxy.hosts).containsExactly("files.test", "other.test");
        }
    }

    @Test
    void theCertificatesOfOneServerApplyToNoOtherAndCountAsCredentials() throws Exception {
        X509Bundle own = new CertificateBuilder()
                .ecp256()
                .subject("CN=own")
                .addSanIpAddress("127.0.0.1")
                .addSanDnsName("localhost")
                .buildIssuedBy(authority);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(own.toKeyManagerFactory().getKeyManagers(), new TrustManager[] {authority.toTrustManager()}, null);
        HttpsServer mutual = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        mutual.setHttpsConfigurator(new HttpsConfigurator(context) {
            @Override
            public void configure(HttpsParameters parameters) {
                SSLParameters tls = context.getDefaultSSLParameters();
                tls.setNeedClientAuth(true);
                parameters.setSSLParameters(tls);
            }
        });
        mutual.createContext("/", exchange -> {
            exchange.getResponseHeaders().set("Connection", "close");
            exchange.sendResponseHeaders(204, -1);
        });
        mutual.start();
        int port = mutual.getAddress().getPort();
        Path folder = Files.createDirectory(directory.resolve("127.0.0.1:" + port));
        Files.writeString(folder.resolve("ca.crt"), authority.getCertificatePEM());
        Files.createSymbolicLink(folder.resolve("invisible.crt"), directory.resolve("gone"));
        Files.writeString(folder.resolve("me.cert"), own.getCertificatePEM());
        Files.writeString(folder.resolve("me.key"), own.getPrivateKeyPEM());
        Config config = ConfigFactory.parseMap(Map.of("certificates-directory", directory.toString(), "proxy", "none"))
                .atPath("banyan.origin")
                .withFallback(ConfigFactory.defaultReference());
        try (OriginClient origin =
                OriginClient.of(OriginSettings.from(Section.at(config, "banyan.origin"), Optional.empty()))) {
            for (String session : List.of("new", "resumed")) {
                try (OriginResponse answer = origin.sendToUri(
                        OriginClient.requireUri("https://127.0.0.1:" + port), FetchOptions.defaults(), "GET")) {
                    assertThat(answer.headers("Cache-Control"))
                            .as(session)
                            .containsExactly("private", TlsFiles.CLIENT_CERTIFICATE_DIRECTIVE);
                }
            }
            assertThatThrownBy(() -> origin.sendToUri(
                            OriginClient.requireUri("https://localhost:" + port), FetchOptions.defaults(), "GET"))
                    .hasMessageContaining("is not trusted");
        } finally {
            mutual.stop(0);
        }
    }

    @Test
    void theCertificatesOfAnOriginDoNotApplyToItsProxy() throws Exception {
        Files.writeString(directory.resolve("ca.crt"), authority.getCertificatePEM());
        HttpSettings settings = TestSettings.http(
                "proxy = \"https://files.test:" + server.getAddress().getPort() + "\"", Map.of());
        TlsFiles.Source files = url -> url.host().equals("origin.test") ? TlsFiles.findIn(directory) : TlsFiles.NONE;

        try (OriginClient origin = new OriginClient(
                new ApacheTransport(settings, files),
                new Routes(host -> List.of(InetAddress.getLoopbackAddress()), settings),
                settings,
                host -> Optional.empty())) {
            assertThatThrownBy(() -> status(origin, "origin.test")).hasMessageContaining("is not trusted");
        }
    }
}
