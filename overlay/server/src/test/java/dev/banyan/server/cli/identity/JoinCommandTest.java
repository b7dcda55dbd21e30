package dev.banyan.server.cli.identity;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.typesafe.config.ConfigFactory;
import dev.banyan.overlay.Group;
import dev.banyan.overlay.NodeRole;
import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.group.enrol.Declaration;
import dev.banyan.overlay.group.enrol.EnrolRequest;
import dev.banyan.overlay.group.enrol.Enrolment;
import dev.banyan.overlay.group.enrol.IdentityDirectory;
import dev.banyan.overlay.group.enrol.IssuerClient;
import dev.banyan.overlay.group.enrol.JoinToken;
import dev.banyan.overlay.net.proxy.ProxySettings;
import dev.banyan.overlay.net.security.Certificates;
import dev.banyan.overlay.net.security.NodeTls;
import dev.banyan.overlay.node.Nodes;
import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.server.identity.issuer.IssuerDirectory;
import dev.banyan.tree.config.Section;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Joining one running issuer. */
@Tag("long")
class JoinCommandTest {
    @TempDir
    static Path directory;

    private static TokenCluster cluster;

    @BeforeAll
    static void startIssuer() throws IOException {
        cluster = new TokenCluster(directory).init();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static int uses(String token) throws IOException {
        IssuerDirectory issuer = IssuerDirectory.in(cluster.directory("issuer").resolve("state"));
        return issuer.uses(issuer.token(JoinToken.parse(token).id()).orElseThrow());
    }

    @Test
    @Tag("smoke")
    void aJoinedNodeReceivesASignedFile() throws IOException {
        String token = cluster.token();
        assertThat(cluster.join(token, "web").succeeds().out())
                .contains("role:     edge", "node --config " + cluster.config("web"));
        cluster.member("web", "main");
        await().atMost(SOON).until(() -> cluster.at("issuer", "tree").out().contains("web"));
        Path file = Files.writeString(directory.resolve("hello"), "hello");

        cluster.at("issuer", "send", file.toString(), "--to", "web").succeeds();

        assertThat(cluster.directory("web").resolve("received/hello")).hasContent("hello");
        // Running nodes replace their temporary files during the scan.
        await().atMost(SOON)
                .ignoreExceptionsMatching(
                        e -> e instanceof NoSuchFileException || e.getCause() instanceof NoSuchFileException)
                .until(() -> {
                    assertNoFileContains(JoinToken.parse(token).secret());
                    return true;
                });
    }

    private static void assertNoFileContains(String secret) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            assertThat(files.filter(Files::isRegularFile)
                            .filter(one -> !one.endsWith("lock") && !one.endsWith("lock.jvm")))
                    .allSatisfy(one -> assertThat(Files.readString(one, StandardCharsets.ISO_8859_1))
                            .doesNotContain(secret));
        }
    }

    @Test
    void aRepeatedOrInterruptedJoinKeepsItsKeyAndCostsOneUse() throws IOException {
        String token = cluster.token("--uses", "1");
        cluster.join(token, "again").succeeds();
        String config = Files.readString(cluster.config("again"));
        X509Certificate first = cluster.identity("again").certificate();

        assertThat(cluster.join(token, "again").succeeds().out()).startsWith("already joined");
        assertThat(cluster.identity("again").certificate()).isEqualTo(first);
        Files.delete(cluster.identity("again").files().certificate());
        cluster.join(token, "again").succeeds();

        assertThat(cluster.identity("again").certificate().getPublicKey()).isEqualTo(first.getPublicKey());
        assertThat(cluster.config("again")).hasContent(config);
        assertThat(uses(token)).isEqualTo(1);
        cluster.join(token, "renamed", "again").fails("already has the identity again");
        cluster.join(token, "second").fails("has been used 1 time, which is its limit");
        TokenCluster.run("init", "--directory", cluster.directory("again").toString())
                .fails("is never replaced");
        assertThat(TokenCluster.run(
                                "init",
                                "--directory",
                                cluster.directory("issuer").toString())
                        .succeeds()
                        .out())
                .startsWith("already initialised");
    }

    @Test
    void theIssuersOwnAddressIsRefusedWithoutUsingTheToken() throws IOException {
        String token = cluster.token();
        String address = JoinToken.parse(token).issuer().addresses().getFirst();

        TokenCluster.Run join = cluster.joinIn("twin", token, "--address", address);

        assertThat(join.err()).contains("--address " + address + " belongs to the issuer");
        assertThat(cluster.identity("twin").hasCertificate()).isFalse();
        assertThat(uses(token)).isZero();
    }

    @Test
    void aNewIdentityUpdatesTheConfigurationOfTheFormerOne() throws IOException {
        cluster.join(cluster.token(), "former").succeeds();
        Files.move(cluster.identity("former").path(), directory.resolve("former-identity"));

        assertThat(cluster.join(cluster.token("--core"), "successor", "former")
                        .succeeds()
                        .out())
                .contains("name:     successor", "role:     core");
        NodeConfig.checkStandalone(cluster.settings("former"));
    }

    @Test
    void aTokenDoesNotChangeTheRoleOfAnExistingKey() throws IOException {
        cluster.join(cluster.token("--core"), "pillar").succeeds();
        Files.delete(cluster.identity("pillar").files().certificate());

        cluster.join(cluster.token(), "pillar").fails("pillar is a core node");
        cluster.join(cluster.token("--core"), "pillar").succeeds();
    }

    @ParameterizedTest
    @ValueSource(strings = {"45s", "2m", "90m", "36h", "30d"})
    void initWritesALifetimeThatTheNodeAccepts(String lifetime) {
        Path home = directory.resolve("lifetime-" + lifetime);
        TokenCluster.run(
                        "init",
                        "--directory",
                        home.toString(),
                        "--address",
                        "127.0.0.1",
                        "--certificate-lifetime",
                        lifetime)
                .succeeds();

        assertThat(NodeConfig.readWithoutJoinState(home.resolve("node.conf"))
                        .getDuration("banyan.issuer.certificate-lifetime"))
                .isEqualTo(ConfigFactory.parseString("value = " + lifetime).getDuration("value"));
    }

    @Test
    void rootDoesNotWriteThroughTheSymbolicLinkOfAnotherUser() throws IOException {
        assumeTrue("root".equals(System.getProperty("user.name")));
        Path home = Files.createDirectory(directory.resolve("linked"));
        Path link = Files.createSymbolicLink(home.resolve("node.conf"), directory.resolve("profile"));
        Files.setAttribute(link, "unix:uid", 65534, LinkOption.NOFOLLOW_LINKS);

        TokenCluster.run("init", "--directory", home.toString(), "--address", "127.0.0.1")
                .fails("is a symbolic link");
        assertThat(directory.resolve("profile")).doesNotExist();
    }

    @Test
    void expiredDeletedAndTruncatedTokensAreRefusedWithTheReason() throws IOException {
        cluster.join(cluster.token("--ttl", "1ms"), "late").fails("expired at");
        String deleted = cluster.token();
        cluster.at("issuer", "token", "remove", JoinToken.parse(deleted).id()).succeeds();
        cluster.join(deleted, "late").fails("unknown or has been deleted");
        cluster.join(deleted.substring(0, deleted.length() - 1), "late").fails("truncated or altered");
        TokenCluster.run("jion", deleted).fails("jion");
        TokenCluster.run("join", "--token=" + deleted).fails("--token");

        assertThat(cluster.identity("late").hasCertificate()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"%s\n", "%s\r\n", "\uFEFF \"%s\" ", "“%s”", "./banyan join %s", "banyan join %s --name web-1\n"})
    void aTokenFileMayContainWhatWasCopiedWithTheToken(String form) throws IOException {
        String token = cluster.token();
        String wrapped = token.substring(0, 60) + "\n" + token.substring(60);
        for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16)) {
            assertThat(JoinToken.read(Files.writeString(directory.resolve("token"), form.formatted(wrapped), charset))
                            .text())
                    .isEqualTo(token);
        }
    }

    @Test
    void aTakenNameNeedsAReplacingTokenWhichRevokesTheOldKey() throws IOException {
        cluster.join(cluster.token(), "Db-1").succeeds();
        cluster.join(cluster.token(), "db-1", "new-db").fails("belongs to another machine");
        cluster.join(cluster.token("--replace", "--core"), "issuer", "impostor").fails("belongs to the issuer");

        cluster.join(cluster.token("--replace"), "db-1", "new-db").succeeds();

        cluster.member("new-db", "main");
        cluster.join(cluster.token(), "Db-1").fails("key has been revoked");
        assertThat(cluster.at("issuer", "revocation", "list").succeeds().out()).containsPattern("db-1 .* replaced");
    }

    @Test
    void aNameThatMayStartHooksOnAnyNodeIsReserved() throws IOException {
        cluster.join(cluster.token(), "hooked").succeeds();
        cluster.embed("hooked", "banyan.receive.hook-from=[build-1]");
        IssuerDirectory issuer = IssuerDirectory.in(cluster.directory("issuer").resolve("state"));
        await().until(() ->
                issuer.node("hooked").orElseThrow().declaration().senders().contains("build-1"));

        cluster.join(cluster.token(), "build-1").fails("has permissions on hooked");
        cluster.join(cluster.token("--name", "build-1"), "build-1").succeeds();
    }

    @Test
    void theNamesAndPatternsOfTopicPermissionsAreReservedExceptForTheTokenThatUsesThem() throws IOException {
        String fleet = cluster.token("--uses", "3");
        cluster.join(fleet, "till-1").succeeds();
        cluster.join(cluster.token(), "lister").succeeds();
        cluster.embed(
                "lister",
                "banyan.topic.from={\"config.>\" = [\"ci-*\"], \"sales.>\" = [\"till-*\"], \"chat\" = [\"*\"]}",
                "banyan.topic.stores={\"config.>\" = [vault]}");
        IssuerDirectory issuer = IssuerDirectory.in(cluster.directory("issuer").resolve("state"));
        await().untilAsserted(() -> assertThat(
                        issuer.node("lister").orElseThrow().declaration().senders())
                .containsExactly("ci-*", "issuer", "till-*", "vault"));

        cluster.join(fleet, "vault").fails("has permissions on lister");
        cluster.join(fleet, "ci-1").fails("banyan token create --name 'ci-*'");
        cluster.join(cluster.token("--name", "c*"), "ci-1").fails("have permissions on lister");
        cluster.join(cluster.token("--name", "ci-eu-*"), "ci-eu-1").succeeds();
        cluster.join(fleet, "till-2").succeeds();
    }

    @Test
    void aRepeatedInitWithAnotherAddressNamesTheSettingsToEdit() {
        String home = directory.resolve("readdressed").toString();
        TokenCluster.run("init", "--directory", home, "--address", "127.0.0.1:7360")
                .succeeds();

        TokenCluster.run("init", "--directory", home, "--address", "127.0.0.1:7380")
                .fails("each advertised-host, and a core node's own entry in seed-nodes");
    }

    @Test
    void aMemberThatPosesAsTheIssuerLearnsNoSecret() throws IOException {
        cluster.join(cluster.token(), "poser").succeeds();
        String token = cluster.token("--address", cluster.embed("poser").dataAddress());

        cluster.join(token, "victim").fails("no secret was sent");
        assertThat(uses(token)).isZero();
    }

    @Test
    void guessingTheSecretOfATokenIsRateLimitedAndDelaysNoOtherToken() throws IOException {
        JoinToken real = JoinToken.parse(cluster.token());
        KeyPair keys = Certificates.newKeyPair();
        byte[] guess = EnrolRequest.join(
                        new JoinToken(real.id(), "00".repeat(16), real.issuer()),
                        "guesser",
                        keys.getPublic(),
                        new Declaration("", List.of()))
                .encode(keys.getPrivate(), Optional.empty());

        await().pollInterval(Duration.ofMillis(1))
                .untilAsserted(() -> assertThatThrownBy(() -> new IssuerClient(real.issuer()).request(guess))
                        .hasMessageContaining("too many requests"));
        cluster.join(cluster.token(), "bystander").succeeds();
    }

    @Test
    void anEdgeCertificateCannotJoinTheCore() throws Exception {
        cluster.join(cluster.token(), "upstart").succeeds();
        assertThatThrownBy(() -> cluster.embed("upstart", "banyan.role=core")).hasMessageContaining("must be edge");
        cluster.join(cluster.token("--core"), "peer").succeeds();
        int controlPort = cluster.settings("issuer").config().getInt("banyan.control.port");

        assertThat(distrust("upstart", controlPort))
                .hasValueSatisfying(reason -> assertThat(reason).contains("rejects"));
        assertThat(distrust("peer", controlPort)).isEmpty();
    }

    private static Optional<String> distrust(String name, int controlPort) throws IOException {
        try (NodeTls tls = NodeTls.of(Section.at(cluster.settings(name).config(), "banyan.security"), name)
                .orElseThrow()) {
            Socket socket = new Socket(InetAddress.getLoopbackAddress(), controlPort);
            socket.setSoTimeout(name.equals("peer") ? 1000 : (int) SOON.toMillis());
            return tls.probeTrustFailure(socket);
        }
    }

    @Test
    void anEmbeddedNodeJoinsWithATokenAndNeedsItOnlyOnce() {
        OverlaySettings settings =
                Nodes.settings("embedded").with("banyan.state-directory", directory.resolve("embedded"));
        OverlaySettings withToken = settings.withJoinToken(cluster.token());
        assertThat(withToken.toString()).doesNotContain("banyan1.");
        for (OverlaySettings start :
                List.of(withToken, settings.with("banyan.join.token-file", directory.resolve("gone")))) {
            try (Overlay node = Overlay.start(start)) {
                Group group = node.join("main").toCompletableFuture().join();
                await().until(() -> group.roles().containsKey("issuer"));
                assertThat(group.roles()).containsEntry("embedded", NodeRole.EDGE);
            }
        }
    }

    @Test
    void twoHundredMachinesJoinAtOnceAndTheNextIsRefused() throws Exception {
        String token = cluster.token("--uses", "200");
        ExecutorService machines = Executors.newFixedThreadPool(200);
        try {
            List<Callable<Boolean>> joins = IntStream.range(0, 200)
                    .<Callable<Boolean>>mapToObj(i -> () -> {
                        cluster.identity("fleet-" + i)
                                .join(
                                        JoinToken.parse(token),
                                        ProxySettings.DIRECT,
                                        "fleet-" + i,
                                        new Declaration("", List.of()),
                                        SOON,
                                        note -> {});
                        return cluster.identity("fleet-" + i).hasCertificate();
                    })
                    .toList();
            for (Future<Boolean> join : machines.invokeAll(joins)) {
                assertThat(join.get()).isTrue();
            }
        } finally {
            machines.shutdownNow();
        }

        assertThat(uses(token)).isEqualTo(200);
        cluster.join(token, "one-more").fails("has been used 200 times");
    }

    /** Rewrites a node's files as if it had joined at an address that the machine has since lost. */
    private static void loseAddress(String name) throws IOException {
        String lost = "198.51.100.7";
        Files.writeString(
                cluster.config(name),
                Files.readString(cluster.config(name)).replace("\"127.0.0.1\"", '"' + lost + '"'));
        IdentityDirectory identity = cluster.identity(name);
        identity.storeAddress(new IdentityDirectory.Address(
                lost, identity.address().orElseThrow().detected()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"edge", "core"})
    void aDetectedAddressIsDetectedAgainWhenTheNodeStarts(String role) throws IOException {
        String name = "leased-" + role;
        cluster.joinIn(name, role.equals("core") ? cluster.token("--core") : cluster.token(), "--name", name)
                .succeeds();
        loseAddress(name);

        cluster.start(name);

        await().until(() -> cluster.at("issuer", "member", "list").out().contains(name));
        cluster.stop(name);
    }

    @Test
    void aChosenAddressThatIsGoneIsReportedAndCanBeReplaced() throws IOException {
        String token = cluster.token();
        cluster.join(token, "fixed").succeeds();
        loseAddress("fixed");

        assertThatThrownBy(() -> cluster.embed("fixed")).hasMessageContaining("does not have the address 198.51.100.7");
        cluster.joinIn("fixed", token).fails("does not have the address 198.51.100.7");
        assertThat(cluster.join(token, "fixed").succeeds().out()).contains("address:  127.0.0.1");
    }

    @Test
    void theAddressOfAnEarlierReleaseIsDetectedFromARepeatedJoinOn() throws IOException {
        String token = cluster.token();
        cluster.joinIn("upgraded", token, "--name", "upgraded").succeeds();
        loseAddress("upgraded");
        Files.delete(cluster.identity("upgraded").path().resolve("address.conf"));
        assertThat(cluster.settings("upgraded").config().getString("banyan.link.host"))
                .isEqualTo("198.51.100.7");

        assertThat(cluster.joinIn("upgraded", token).succeeds().out())
                .contains("already joined", "address:  127.0.0.1");

        loseAddress("upgraded");
        assertThat(cluster.settings("upgraded").config().getString("banyan.link.host"))
                .isEqualTo("127.0.0.1");
    }

    @Test
    void aResetMachineJoinsAtItsNextStartWithTheCurrentSeeds() throws IOException {
        String token = cluster.token();
        cluster.join(token, "image").succeeds();
        Path config = cluster.config("image");
        Files.writeString(config, "banyan.edge-seeds = [\"127.0.0.1:1\"]", StandardOpenOption.APPEND);
        TokenCluster.run("node", "reset", "--config", config.toString()).succeeds();

        OverlaySettings settings = cluster.settings("image").withName("copy").withJoinToken(token);

        assertThat(Enrolment.prepare(settings.config(), Map.of()).getStringList("banyan.edge-seeds"))
                .containsAll(JoinToken.parse(token).issuer().addresses());
    }
}
