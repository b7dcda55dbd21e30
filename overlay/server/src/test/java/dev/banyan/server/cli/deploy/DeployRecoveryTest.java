package dev.banyan.server.cli.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.Group;
import dev.banyan.overlay.group.enrol.IdentityDirectory;
import dev.banyan.server.cli.identity.TokenCluster;
import dev.banyan.server.cli.identity.TokenCluster.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Deployments while nodes stop and start. */
@Tag("long")
class DeployRecoveryTest {
    private static final List<String> WEB = List.of("web-1", "web-2", "web-3", "web-4");

    @TempDir
    Path root;

    private static void awaitHookRuns(DeployCluster cluster, String member, String... versions) {
        await(member + " has run " + List.of(versions))
                .until(() -> cluster.hookRuns(member, "shop").equals(List.of(versions)));
    }

    private static void addAll(DeployCluster cluster, String... overrides) throws IOException {
        cluster.addDeployer();
        for (String member : WEB) {
            cluster.add(member, overrides);
        }
        cluster.awaitMembers("ci", 6);
    }

    @Test
    void returningAndNewMembersConvergeAfterTheDeployerIsGone() throws IOException {
        try (DeployCluster cluster = new DeployCluster(root)) {
            addAll(cluster);
            convergeWithoutTheDeployer(cluster, () -> {});
        }
    }

    @Test
    void aMemberThatHasJustStartedIsVerified() throws IOException {
        try (DeployCluster cluster = new DeployCluster(root)) {
            String member = DeployCluster.ISSUER;
            cluster.nodes.stop(member);
            cluster.nodes.start(member, "banyan.labels.role=web");
            cluster.awaitMembers(member, 1);
            cluster.deploy(cluster.build("shop", "1")).succeeds();
            cluster.nodes.stop(member);
            Files.writeString(cluster.received(member, "shop/version"), "X\n");
            cluster.nodes.start(member, "banyan.labels.role=web");
            cluster.awaitMembers(member, 1);

            Run verified = cluster.run("deployment", "status", "shop", "--verify");

            verified.fails("shop is not intact on issuer");
            assertThat(verified.out()).containsPattern("drifted +1: issuer");
        }
    }

    @Test
    void theyAlsoConvergeAfterTheDeployersCertificateHasExpired() throws IOException {
        try (DeployCluster cluster = new DeployCluster(root, "--certificate-lifetime", "20s")) {
            addAll(cluster);
            convergeWithoutTheDeployer(
                    cluster,
                    () -> await().until(() -> cluster.nodes
                            .identity("ci")
                            .certificate()
                            .getNotAfter()
                            .toInstant()
                            .isBefore(Instant.now())));
        }
    }

    @Test
    @Tag("extended")
    void aNewMemberConvergesAfterTheCaHasBeenReplaced() throws IOException {
        try (DeployCluster cluster = new DeployCluster(root, "--certificate-lifetime", "20s")) {
            cluster.deploy(cluster.build("shop", "1"), "--min-reachable", "0", "--detach")
                    .succeeds();
            Path next = root.resolve("ca2");
            TokenCluster.run("ca", "init", "--directory", next.toString()).succeeds();
            IdentityDirectory identity = cluster.nodes.identity(DeployCluster.ISSUER);
            Path trusted = identity.path().resolve("trusted.pem");
            String authority = Files.readString(next.resolve("ca.pem"));
            Files.writeString(trusted, authority, StandardOpenOption.APPEND);
            cluster.run("reload").succeeds();
            for (String file : List.of("ca.key", "ca.pem")) {
                Files.write(
                        identity.path().resolveSibling("issuer").resolve(file), Files.readAllBytes(next.resolve(file)));
            }
            cluster.run("reload").succeeds();
            X509Certificate before = identity.certificate();
            await().until(() -> !identity.certificate().equals(before));
            Files.writeString(trusted, authority);
            cluster.run("reload").succeeds();

            cluster.nodes.join(cluster.nodes.token(), "web-1").succeeds();
            cluster.start("web-1");

            awaitHookRuns(cluster, "web-1", "1");
        }
    }

    private void convergeWithoutTheDeployer(DeployCluster cluster, Runnable afterItStops) throws IOException {
        cluster.deployAt("ci", cluster.build("shop", "1")).succeeds();
        cluster.nodes.stop("web-4");
        // The hook changes a modification time, and the shared path moves a file, in every copy that remains.
        Path build = cluster.build("shop", "2", "hook", "touch $BANYAN_PATH/version", "logs/README", "logs");
        Run deployed = cluster.deployAt("ci", build, "--batch", "2", "--shared", "logs")
                .succeeds();
        assertThat(deployed.err()).contains("offline, and catching up later: web-4");
        cluster.nodes.stop("ci");
        afterItStops.run();
        WEB.subList(0, 3).forEach(cluster.nodes::stop);
        cluster.nodes.stop(DeployCluster.ISSUER);

        cluster.nodes.start(DeployCluster.ISSUER);
        cluster.start("web-4");
        await().until(() -> cluster.status("shop").at("/counts/WAITING").asInt() == 1);
        WEB.subList(0, 3).forEach(cluster::start);
        cluster.add("web-5");

        await().until(() -> cluster.status("shop").at("/counts/CURRENT").asInt() == 5);
        WEB.forEach(member -> assertThat(cluster.hookRuns(member, "shop")).containsExactly("1", "2"));
        assertThat(cluster.hookRuns("web-5", "shop")).containsExactly("2");
        assertThat(cluster.received("web-5", "shop/logs/README")).hasContent("logs");
    }

    @Test
    void anotherHolderTakesOverFromOneThatCrashesWhileItSuppliesTheVersion() throws IOException {
        try (DeployCluster cluster = new DeployCluster(root)) {
            // The root neither has nor needs the version, and would offer a send for 10 minutes.
            cluster.nodes.stop(DeployCluster.ISSUER);
            cluster.nodes.start(DeployCluster.ISSUER, "banyan.tree.root-preference=50");
            cluster.addDeployer();
            cluster.add("web-1", "banyan.bulk.source-limit=2mbit");
            cluster.awaitMembers("ci", 3);
            Path build = cluster.build("shop", "1");
            byte[] data = new byte[4 << 20];
            new Random(1).nextBytes(data);
            Files.write(build.resolve("data"), data);
            cluster.deployAt("ci", build).succeeds();
            cluster.nodes.stop("ci");

            Group recipient = cluster.add("web-2");
            await().until(() -> recipient.transfers().stream()
                    .anyMatch(transfer -> transfer.source().equals("web-1") && transfer.verifiedBytes() > 300_000));
            cluster.nodes.stop("web-1");
            cluster.nodes.start("ci");

            awaitHookRuns(cluster, "web-2", "1");
            assertThat(cluster.received("web-2", "shop/data")).hasBinaryContent(data);
            assertThat(recipient.transfers())
                    .anyMatch(transfer -> transfer.source().equals("ci") && transfer.resumedBytes() > 0);
        }
    }

    @Test
    void aRolloutPausesWhileTooFewRespondAndAnInterruptedHookRunsAgain() throws IOException {
        try (DeployCluster cluster = new DeployCluster(root)) {
            addAll(cluster);
            cluster.deploy(cluster.build("shop", "1")).succeeds();
            WEB.subList(1, 4).forEach(cluster.nodes::stop);
            Path gate = root.resolve("gate");
            cluster.deploy(
                            cluster.build(
                                    "shop",
                                    "2",
                                    "hook",
                                    "while [ ! -e " + gate + " ] && [ -d " + root + " ]; do sleep 0.1; done"),
                            "--canary",
                            "1",
                            "--detach")
                    .succeeds();
            await().until(() -> cluster.status("shop").path("reason").asText().contains("fewer than 50 %"));
            assertThat(cluster.hookRuns("web-1", "shop")).containsExactly("1");

            cluster.start("web-2");
            awaitHookRuns(cluster, "web-1", "1", "2");
            cluster.nodes.stop("web-1");
            cluster.start("web-1");
            awaitHookRuns(cluster, "web-1", "1", "2", "2");
            Files.createFile(gate);

            awaitHookRuns(cluster, "web-2", "1", "2");
            await().until(() -> cluster.status("shop").path("succeeded").asBoolean());
        }
    }
}
