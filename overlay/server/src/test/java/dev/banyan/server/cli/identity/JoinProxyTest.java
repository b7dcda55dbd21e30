package dev.banyan.server.cli.identity;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.FreePorts;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.group.enrol.Enrolment;
import dev.banyan.overlay.group.enrol.IssuerLocation;
import dev.banyan.overlay.group.enrol.JoinToken;
import dev.banyan.overlay.group.enrol.RouteSearch;
import dev.banyan.overlay.net.link.DataAddress;
import dev.banyan.overlay.net.proxy.MockProxy;
import dev.banyan.overlay.net.proxy.ProxySettings;
import dev.banyan.server.cli.ExitCode;
import dev.banyan.tree.config.Section;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Joining one running issuer through a proxy. */
@Tag("long")
class JoinProxyTest {
    private static final String LOGIN = "ann:hunter2@";
    private static final String BASIC = "YW5uOmh1bnRlcjI=";

    @TempDir
    static Path directory;

    private static TokenCluster cluster;
    private static IssuerLocation issuer;
    private static int port;

    @BeforeAll
    static void startIssuer() throws IOException {
        cluster = new TokenCluster(directory).init();
        issuer = JoinToken.parse(cluster.token()).issuer();
        port = DataAddress.parse(issuer.addresses().get(0)).getPort();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static TokenCluster.Run join(String token, String name, String proxy) throws IOException {
        return cluster.joinIn(name, token, "--name", name, "--address", "127.0.0.1", "--proxy", proxy);
    }

    private static ProxySettings routeOf(String name, String... overrides) {
        return ProxySettings.from(Section.at(cluster.settings(name, overrides).config(), "banyan.link"));
    }

    private static ProxySettings through(MockProxy proxy) {
        return ProxySettings.of(proxy.address(), List.of());
    }

    private static IssuerLocation issuerAt(int otherPort) {
        return new IssuerLocation(List.of("127.0.0.1:" + otherPort), issuer.keyId());
    }

    @Test
    void theNodeAndDoctorUseTheProxyThatJoinHasRecorded() throws IOException {
        try (MockProxy proxy = MockProxy.to(port, BASIC)) {
            TokenCluster.Run joined = join(cluster.token("--uses", "1"), "branch", LOGIN + proxy.address())
                    .succeeds();

            assertThat(joined.out()).contains("route:    through the proxy http://" + proxy.address());
            assertThat(proxy.requests()).hasSize(1);
            assertThat(joined + Files.readString(cluster.config("branch"))).doesNotContain("hunter2");
            assertThat(Files.getPosixFilePermissions(
                            cluster.identity("branch").path().resolve("proxy.conf")))
                    .isEqualTo(PosixFilePermissions.fromString("rw-------"));

            assertThat(cluster.at("branch", "doctor").toString()).doesNotContain("hunter2", "cannot");
            assertThat(proxy.requests()).as("the issuer and the seed").hasSize(3);

            cluster.member("branch", "main");
            assertThat(proxy.requests()).hasSizeGreaterThan(3);
            cluster.stop("branch");
        }
    }

    @Test
    void aWrongPasswordFailsWithoutARetry() throws IOException {
        try (MockProxy proxy = MockProxy.to(port, BASIC)) {
            join(cluster.token(), "denied", "ann:wrong@" + proxy.address()).fails("rejected the user and password");

            assertThat(proxy.requests()).hasSize(1);
        }
    }

    @Test
    void anUnsupportedProxyIsAUsageError() throws IOException {
        TokenCluster.Run run = join(cluster.token(), "socks", "socks5://" + LOGIN + "127.0.0.1:1");

        assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains("--proxy must be an http:// proxy").doesNotContain("hunter2");
    }

    @Test
    void aRepeatedJoinChangesTheRouteOnlyToOneThatIsAskedForAndWorks() throws IOException {
        String token = cluster.token();
        try (MockProxy proxy = MockProxy.to(port);
                MockProxy refusing = MockProxy.responding("HTTP/1.1 403 Forbidden\r\n\r\n")) {
            assertThat(cluster.join(token, "moved").succeeds().out()).contains("route:    direct");
            join(token, "moved", proxy.address()).succeeds();
            join(token, "moved", refusing.address()).fails("allow CONNECT");
            cluster.join(token, "moved").succeeds();
            assertThat(routeOf("moved")).isEqualTo(through(proxy));
            assertThat(routeOf("moved", "banyan.link.proxy=none")).isEqualTo(ProxySettings.DIRECT);

            join(token, "moved", "none").succeeds();

            assertThat(routeOf("moved")).isEqualTo(ProxySettings.DIRECT);
        }
    }

    @Test
    void aNodeThatHasJoinedIgnoresTheEnvironment() throws IOException {
        cluster.join(cluster.token(), "settled").succeeds();
        try (MockProxy proxy = MockProxy.to(port)) {
            JoinRoute routes = new JoinRoute(
                    Section.at(OverlaySettings.load().config(), "banyan.link"),
                    Optional.empty(),
                    Map.of("https_proxy", proxy.address()),
                    note -> {});

            assertThat(routes.choose(
                            cluster.identity("settled"),
                            new IssuerLocation(List.of("hub.invalid:443"), issuer.keyId()),
                            Duration.ZERO))
                    .isEqualTo(ProxySettings.DIRECT);
            assertThat(proxy.requests()).isEmpty();
        }
    }

    @Test
    void aNodeJoinsThroughItsConfiguredProxyAtItsFirstStart() throws IOException {
        try (MockProxy proxy = MockProxy.to(port, BASIC)) {
            OverlaySettings settings = OverlaySettings.load()
                    .withName("embedded")
                    .withJoinToken(cluster.token())
                    .with(
                            "banyan.state-directory",
                            cluster.directory("embedded").resolve("state"))
                    .with("banyan.link.proxy", LOGIN + proxy.address());

            Enrolment.prepare(settings.config(), Map.of());

            assertThat(cluster.identity("embedded").hasCertificate()).isTrue();
            assertThat(proxy.requests()).hasSize(1);
        }
    }

    @Test
    void theSearchPrefersTheDirectRoute() throws IOException {
        try (MockProxy proxy = MockProxy.to(port)) {
            assertThat(new RouteSearch(issuer, List.of(ProxySettings.DIRECT, through(proxy))).run(SOON, why -> {}))
                    .isEqualTo(ProxySettings.DIRECT);
            assertThat(proxy.requests()).isEmpty();
        }
    }

    @Test
    void aSilentDirectRouteLeavesTimeForTheProxy() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                MockProxy proxy = MockProxy.to(port)) {
            RouteSearch search =
                    new RouteSearch(issuerAt(silent.getLocalPort()), List.of(ProxySettings.DIRECT, through(proxy)));

            assertThat(search.run(Duration.ofSeconds(9), why -> {})).isEqualTo(through(proxy));
        }
    }

    @Test
    void aFailedSearchNamesEveryRouteAndAsksARefusingProxyOnce() throws IOException {
        try (MockProxy proxy = MockProxy.to(port, BASIC)) {
            RouteSearch search =
                    new RouteSearch(issuerAt(FreePorts.next()), List.of(ProxySettings.DIRECT, through(proxy)));

            assertThatThrownBy(() -> search.run(Duration.ofMillis(500), why -> {}))
                    .hasMessageContainingAll("firewalls allow this port", "requires authentication");
            assertThat(proxy.requests()).hasSize(1);
        }
    }

    @Test
    void aHubBehindAnotherPortNamesThatPortInTokensAndSeeds() throws IOException {
        int inner = FreePorts.next();
        try (TokenCluster hub = new TokenCluster(directory.resolve("hub"));
                MockProxy proxy = MockProxy.to(inner)) {
            Files.createDirectories(hub.directory("issuer"));
            Files.writeString(
                    hub.config("issuer"),
                    "banyan { link { port = " + inner + ", advertised-port = 443 }, control.port = " + FreePorts.next()
                            + " }");
            hub.init();
            assertThat(hub.identity("issuer").enrolmentSettings().getStringList("edge-seeds"))
                    .containsExactly("127.0.0.1:443");

            hub.joinIn("shop", hub.token(), "--name", "shop", "--address", "127.0.0.1", "--proxy", proxy.address())
                    .succeeds();
            hub.member("shop", "main");

            assertThat(hub.settings("shop").config().getStringList("banyan.edge-seeds"))
                    .containsExactly("127.0.0.1:443");
            assertThat(proxy.requests()).allMatch(request -> request.startsWith("CONNECT 127.0.0.1:443 "));
        }
    }
}
