package dev.banyan.server.cli.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.banyan.overlay.engine.bulk.disk.RecursiveDelete;
import dev.banyan.overlay.group.enrol.Declaration;
import dev.banyan.overlay.group.enrol.EnrolResponse;
import dev.banyan.overlay.group.enrol.IdentityDirectory;
import dev.banyan.overlay.group.enrol.IssuerLocation;
import dev.banyan.overlay.group.enrol.JoinToken;
import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.server.cli.Console;
import dev.banyan.server.identity.issuer.IssuerDirectory;
import dev.banyan.server.identity.issuer.TokenEntry;
import dev.banyan.server.identity.kubernetes.KubernetesApi;
import dev.banyan.tree.config.Section;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class PodPreparationTest {
    private static final String ISSUER = "b-core-0";

    @TempDir
    Path directory;

    private final Map<String, ObjectNode> objects = new HashMap<>();
    private final Map<String, JoinToken> presented = new HashMap<>();
    private final KubernetesApi api = new KubernetesApi() {
        @Override
        public ObjectNode get(String path) {
            return objects.getOrDefault(path, JsonNodeFactory.instance.objectNode());
        }

        @Override
        public void replace(String path, ObjectNode object) {
            objects.put(path, object);
        }
    };

    @Test
    @Tag("smoke")
    void aNewPodWaitsForTheIssuerAndThenGetsTheTokenOfItsRole() throws IOException {
        assertThat(prepare("m1")).get().asString().contains("waiting for the pod b-core-0");

        assertThat(prepare(ISSUER)).isEmpty();

        assertThat(issuer().token(token("m1").id()).orElseThrow().terms())
                .isEqualTo(new TokenEntry.Terms(0, false, List.of(), true, List.of(ISSUER), "ns:b"));
        assertThat(issuer().token(token("b-core-1").id()).orElseThrow().terms())
                .isEqualTo(new TokenEntry.Terms(0, true, List.of("b-core-*"), true, List.of(ISSUER), "ns:b-core"));
    }

    @Test
    void aRestartKeepsTheTokensUnlessTheyWereDeleted() throws IOException {
        prepare(ISSUER);
        JoinToken core = token("b-core-1");
        JoinToken edge = token("m1");
        issuer().deleteToken(edge.id());

        prepare(ISSUER);

        assertThat(token("b-core-1")).isEqualTo(core);
        assertThat(issuer().hasToken(token("m1"))).isTrue();
        assertThat(issuer().hasToken(edge)).isFalse();
    }

    @Test
    @Tag("smoke")
    void theUnboundTokenOfAnEarlierReleaseWorksUntilTheIssuerIsUpgraded() throws IOException {
        prepare(ISSUER);
        JoinToken former = token("m1");
        objects.values().forEach(secret -> secret.withObject("/data").remove("bound"));

        assertThat(prepare("m1")).isEmpty();
        assertThat(presented).isEmpty();
        assertThat(JoinToken.read(tokenFile("m1"))).isEqualTo(former);

        prepare(ISSUER);

        assertThat(issuer().hasToken(former)).isFalse();
        assertThat(issuer().hasToken(token("m1"))).isTrue();
    }

    @Test
    void aReinstallationOnTheSameVolumeInvalidatesTheTokensAndKeepsTheIdentities() throws IOException {
        prepare(ISSUER);
        JoinToken former = token("m1");
        enrol("m1", former.issuer());
        objects.clear();

        prepare(ISSUER);

        assertThat(issuer().hasToken(token("m1"))).isTrue();
        assertThat(issuer().hasToken(former)).isFalse();
        assertThat(pod("m1").identity().hasCertificate()).isTrue();
    }

    @Test
    void anIssuerThatHasLostItsVolumeCreatesNoSecondCluster() throws IOException {
        prepare(ISSUER);
        RecursiveDelete.delete(directory.resolve(ISSUER));

        assertThat(prepare(ISSUER)).get().asString().contains("banyan ca restore");
        assertThat(issuer().exists()).isFalse();
    }

    @Test
    void theIdentityOfADeletedClusterIsDiscarded() throws IOException {
        prepare(ISSUER);
        enrol("m1", token("m1").issuer());
        objects.clear();
        RecursiveDelete.delete(directory.resolve(ISSUER));
        prepare(ISSUER);

        assertThat(issuer().hasToken(token("m1"))).isTrue();
        assertThat(pod("m1").identity().hasCertificate()).isFalse();
    }

    @Test
    void theIdentityOfAHostsOwnNodeIsKept() throws IOException {
        prepare(ISSUER);
        enrol("m1", token("m1").issuer());
        Files.createFile(directory.resolve("m1/node.conf"));
        objects.clear();
        RecursiveDelete.delete(directory.resolve(ISSUER));
        prepare(ISSUER);

        assertThat(prepare("m1")).get().asString().contains("edge.hostPath");
        assertThat(pod("m1").identity().hasCertificate()).isTrue();
    }

    @Test
    void anIdentitySurvivesAMoveOfTheIssuer() throws IOException {
        prepare(ISSUER);
        enrol("m1", new IssuerLocation(token("m1").issuer().addresses(), "ab".repeat(32)));

        assertThat(prepare("m1")).isEmpty();
        assertThat(pod("m1").identity().hasCertificate()).isTrue();
    }

    @Test
    void aMemberWaitsForAnEmptySecretOnlyWhileTheIssuerIsDown() throws IOException {
        prepare(ISSUER);
        objects.clear();
        try (ServerSocket running = new ServerSocket(0, 1, InetAddress.getAllByName("127.0.0.1")[0])) {
            enrol("b-core-1", issuer().locationAt(List.of("127.0.0.1:" + running.getLocalPort())));

            assertThat(prepare("b-core-1")).isEmpty();
        }
        assertThat(prepare("b-core-1")).isPresent();
    }

    @Test
    void anInstallationWithManualSecretsGetsNoFurtherTokens() throws IOException {
        prepare(ISSUER);
        Files.writeString(pod(ISSUER).operatorToken(), "manual");
        objects.clear();

        prepare(ISSUER);

        assertThat(issuer().tokens()).isEmpty();
        assertThat(prepare("m1")).get().asString().contains("your token Secret");
        Files.writeString(pod("m1").operatorToken(), "manual");
        assertThat(prepare("m1")).isEmpty();
        assertThat(tokenFile("m1")).hasContent("manual");
    }

    @Test
    @Tag("smoke")
    void aSecretOfFormat1IsReadAndANewerOneIsRefused() throws IOException {
        prepare(ISSUER);
        JoinToken token = token("m1");
        ObjectNode secret = JsonNodeFactory.instance.objectNode();
        ObjectNode data = secret.putObject("data")
                .put("format", "MQ==")
                .put("ca", "YWJjZA==")
                .put("token", Base64.getEncoder().encodeToString(token.text().getBytes(StandardCharsets.UTF_8)));
        objects.put("/api/v1/namespaces/ns/secrets/stored", secret);

        assertThat(JoinSecret.read(api, "ns", "stored").caKeyId()).contains("abcd");
        assertThat(JoinSecret.read(api, "ns", "stored").token()).contains(token);

        data.put("format", "Mg==");
        assertThatThrownBy(() -> JoinSecret.read(api, "ns", "stored")).hasMessageContaining("newer format");
    }

    private Pod pod(String name) throws IOException {
        Path home = Files.createDirectories(directory.resolve(name));
        Path config = Files.writeString(
                home.resolve("mounted.conf"),
                "banyan { name = %s, state-directory = \"%s/state\", link { host = 127.0.0.1, port = 7360 } }"
                        .formatted(name, home));
        return new Pod(
                config,
                home.resolve("state"),
                name,
                name.contains("core"),
                "shop",
                "ns",
                "m1",
                "",
                new Pod.Workload("b-core", "b-core", false),
                new Pod.Workload("b-edge", "b", false),
                home.resolve("operator-token"),
                home,
                false);
    }

    private Optional<String> prepare(String name) throws IOException {
        return PodCommand.prepare(pod(name), api, Console.silent(), token -> {
            presented.put(name, token);
            return Optional.empty();
        });
    }

    private IssuerDirectory issuer() throws IOException {
        return IssuerDirectory.in(pod(ISSUER).state());
    }

    private JoinToken token(String name) throws IOException {
        assertThat(prepare(name)).isEmpty();
        return presented.remove(name);
    }

    private Path tokenFile(String name) throws IOException {
        return Path.of(NodeConfig.readWithoutJoinState(pod(name).output().resolve("pod.conf"))
                .getString("banyan.join.token-file"));
    }

    private void enrol(String name, IssuerLocation location) throws IOException {
        IdentityDirectory identity = pod(name).identity();
        Declaration declaration = Declaration.of(
                "", Section.at(NodeConfig.readWithoutJoinState(pod(name).config()), "banyan"));
        Instant now = Instant.now();
        identity.store(
                name,
                new EnrolResponse.Granted(
                        issuer().issueToSelf(
                                        name,
                                        identity.loadOrCreateKeys().getPublic(),
                                        declaration,
                                        Duration.ofDays(1),
                                        now),
                        List.of(issuer().ca().read().certificate()),
                        "shop",
                        List.of(),
                        location.addresses(),
                        now,
                        List.of()),
                location,
                declaration);
    }
}
