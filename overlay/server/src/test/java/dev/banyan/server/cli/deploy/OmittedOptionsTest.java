package dev.banyan.server.cli.deploy;

import static dev.banyan.server.cli.deploy.DeployCluster.json;
import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.DeploymentStatus;
import dev.banyan.overlay.Group;
import dev.banyan.server.cli.identity.TokenCluster.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Commands that omit an option or are repeated, on nodes with default settings. Each test has a name of its own. */
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class OmittedOptionsTest {
    private static final String TEST = "test-1";
    private static final String LIVE = "live-1";

    @TempDir
    static Path root;

    private static DeployCluster cluster;
    private static Group test;

    @BeforeAll
    static void start() throws IOException {
        cluster = new DeployCluster(root);
        test = cluster.add(TEST, "banyan.labels.stage=test");
        cluster.add(LIVE, "banyan.labels.stage=live");
        cluster.awaitMembers(DeployCluster.ISSUER, 3);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static Run run(String command, Path build, String... options) {
        return cluster.run(Stream.concat(Stream.of(command, build.toString(), "--timeout", "2m"), Stream.of(options))
                .toArray(String[]::new));
    }

    private static Run deploy(String name, String version, String... options) throws IOException {
        return run(
                "deploy",
                cluster.build(name, version),
                Stream.concat(Stream.of("--min-healthy", "0s"), Stream.of(options))
                        .toArray(String[]::new));
    }

    private static Run send(String name, String version, String... options) throws IOException {
        return run("send", cluster.build(name, version), options);
    }

    private static void assertRuns(String member, String name, String version) {
        assertThat(cluster.received(member, name + "/version")).hasContent(version);
    }

    /** The retention that the member has stored with its current version. */
    private static String metadata(String name) throws IOException {
        return Files.readString(cluster.received(TEST, name).toRealPath().resolveSibling("about"))
                .replace(" ", "");
    }

    @Test
    void aDeploymentWithoutASelectorGoesToTheSameMembers() throws IOException {
        deploy("where", "1", "--where", "stage=test").succeeds();

        assertThat(deploy("where", "experiment").succeeds().err()).contains("--where stage=test");

        assertRuns(TEST, "where", "experiment");
        List.of(LIVE, DeployCluster.ISSUER)
                .forEach(member -> assertThat(cluster.received(member, "where")).doesNotExist());
    }

    @Test
    void aNameThatAlternatesBetweenStagesNeedsItsSelector() throws IOException {
        deploy("stages", "1", "--where", "stage=test").succeeds();
        deploy("stages", "1", "--where", "stage=live").succeeds();

        deploy("stages", "experiment").fails("went to different members (stage=test, then stage=live)");

        assertRuns(LIVE, "stages", "1");
    }

    @Test
    void aNameWhoseEnvironmentWasRemovedDoesNotGoToAllMembers() throws IOException {
        deploy("ended", "1", "--where", "stage=test", "--environment", "test").succeeds();
        cluster.run("deployment", "remove", "ended").succeeds();

        deploy("ended", "experiment").fails("select its members with --where");
    }

    @Test
    void aBrokenBuildWithoutWavesReachesOnlyTheCanary() throws IOException {
        deploy("canary", "1", "--where", "role=web", "--canary", "1", "--batch", "1")
                .succeeds();

        run("deploy", cluster.build("canary", "sick", "check", "exit 1"), "--health-timeout", "0s")
                .fails("rolled back");

        assertThat(List.of(TEST, LIVE))
                .filteredOn(member -> cluster.hookRuns(member, "canary").contains("sick"))
                .hasSize(1);
    }

    @Test
    void aRetriedRollbackOfADeploymentChangesNothing() throws IOException {
        for (String version : List.of("1", "2", "3")) {
            deploy("retried", version, "--where", "stage=test").succeeds();
        }
        cluster.run("rollback", "retried").succeeds();

        cluster.run("rollback", "retried", "--yes").fails("--version-id");

        assertRuns(TEST, "retried", "2");
    }

    @Test
    void aRetriedRollbackOfASentDirectoryChangesNothing() throws IOException {
        for (String version : List.of("1", "2", "3")) {
            send("resent", version).succeeds();
        }
        cluster.run("rollback", "resent").succeeds();

        cluster.run("rollback", "resent").fails("--version-id");

        assertRuns(TEST, "resent", "2");
    }

    @Test
    void aRollbackDoesNotSpreadAVersionThatWasSentToOtherMembers() throws IOException {
        send("partial", "1").succeeds();
        send("partial", "experiment", "--where", "stage=test").succeeds();
        send("partial", "worse", "--where", "stage=test").succeeds();

        cluster.run("rollback", "partial").fails("would also switch live-1");
        String experiment = json(cluster.run("rollback", "partial", "--where", "stage=test", "--json")
                        .succeeds())
                .path("rollbackVersion")
                .asText();
        cluster.run("rollback", "partial", "--version-id", experiment).fails("would also switch live-1");

        assertRuns(TEST, "partial", "experiment");
        assertRuns(LIVE, "partial", "1");
    }

    @Test
    void aDeploymentRetainsAsManyVersionsAsTheLastOne() throws IOException {
        deploy("kept", "1", "--where", "stage=test", "--keep-versions", "5").succeeds();

        assertThat(deploy("kept", "2").succeeds().err()).contains("--keep-versions 5");
        assertThat(metadata("kept")).contains("\"keepVersions\":5");

        deploy("kept", "3", "--keep-versions", "1").succeeds();
        assertThat(metadata("kept")).contains("\"keepVersions\":1");
    }

    @Test
    void aSentDirectoryRetainsAsManyVersionsAsTheLastOne() throws IOException {
        send("held", "1", "--keep-versions", "5").succeeds();

        send("held", "2").succeeds();
        assertThat(metadata("held")).contains("\"keepVersions\":5");

        send("held", "3", "--keep-versions", "1").succeeds();
        assertThat(metadata("held")).contains("\"keepVersions\":1");
    }

    @Test
    @Order(Order.DEFAULT + 2) // Loses a member.
    void aVerificationFailsUnlessItCoversEveryTarget() throws IOException {
        deploy("verified", "1", "--where", "role=web").succeeds();
        cluster.run("deployment", "status", "verified", "--verify").succeeds();
        cluster.nodes.stop(LIVE);

        Run verified = cluster.run("deployment", "status", "verified", "--verify", "--json");

        verified.fails("was not verified on live-1 (offline)");
        assertThat(json(verified).path("succeeded").asBoolean(true)).isFalse();
        cluster.run("deployment", "status", "verified", "--verify", "--ignore-offline")
                .succeeds();
    }

    @Test
    void theStatusOfAVerificationThatFindsAModifiedCopyHasNotSucceeded() throws IOException {
        deploy("modified", "1", "--where", "stage=test").succeeds();
        Files.writeString(cluster.received(TEST, "modified/version"), "changed");

        DeploymentStatus status =
                test.deployments().verify("modified").toCompletableFuture().join();

        assertThat(status.count(DeploymentStatus.MemberState.DRIFTED)).isOne();
        assertThat(status.succeeded()).isFalse();
    }

    @Test
    @Order(Order.DEFAULT + 1) // Adds members.
    void aRollbackOrRemovalFailsIfAMemberThatRunsTheDeploymentRefusesIt() throws IOException {
        cluster.addDeployer();
        cluster.add("loyal", "banyan.deploy.from=[issuer]");
        cluster.awaitMembers(DeployCluster.ISSUER, 5);
        cluster.awaitMembers("ci", 5);
        deploy("refused", "1", "--where", "role=web").succeeds();
        deploy("refused", "2").succeeds();

        cluster.nodes.at("ci", "rollback", "refused").fails("is incomplete on loyal");
        cluster.nodes.at("ci", "deployment", "remove", "refused").fails("loyal refused");

        assertRuns("loyal", "refused", "2");
    }
}
